package conclave.protocol;

import org.jspecify.annotations.Nullable;

/** The seven kinds of znode that a client can create, with ZooKeeper's flags. */
public enum CreateMode {
  PERSISTENT(0, false, false, false, false),
  EPHEMERAL(1, true, false, false, false),
  PERSISTENT_SEQUENTIAL(2, false, true, false, false),
  EPHEMERAL_SEQUENTIAL(3, true, true, false, false),
  CONTAINER(4, false, false, true, false),
  PERSISTENT_WITH_TTL(5, false, false, false, true),
  PERSISTENT_SEQUENTIAL_WITH_TTL(6, false, true, false, true);

  private final int flag;
  private final boolean ephemeral;
  private final boolean sequential;
  private final boolean container;
  private final boolean ttl;

  CreateMode(int flag, boolean ephemeral, boolean sequential, boolean container, boolean ttl) {
    this.flag = flag;
    this.ephemeral = ephemeral;
    this.sequential = sequential;
    this.container = container;
    this.ttl = ttl;
  }

  public int flag() {
    return flag;
  }

  public boolean isEphemeral() {
    return ephemeral;
  }

  public boolean isSequential() {
    return sequential;
  }

  public boolean isContainer() {
    return container;
  }

  public boolean isTtl() {
    return ttl;
  }

  private static final CreateMode[] ALL = values();

  /** The mode with this flag, or null. */
  public static @Nullable CreateMode of(int flag) {
    for (CreateMode mode : ALL) {
      if (mode.flag == flag) {
        return mode;
      }
    }
    return null;
  }
}

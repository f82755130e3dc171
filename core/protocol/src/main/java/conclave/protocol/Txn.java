package conclave.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change of the replicated state, as it is logged and proposed. Applying it has the same result
 * on every server.
 *
 * <p>{@link #type} is the type in the transaction's header; some records are used for two types.
 */
public sealed interface Txn {

  OpCode type();

  /** Writes the record without its header. */
  void write(JuteWriter out);

  /** Changes of a single znode. */
  sealed interface OfPath extends Txn {
    String path();
  }

  /** Creates a znode. The three kinds differ in its {@link EphemeralOwner}. */
  sealed interface CreateNode extends OfPath {
    byte @Nullable [] data();

    List<Acl> acl();

    /** The parent's cversion after this transaction, &minus;1 in old logs that lack it. */
    int parentCVersion();
  }

  /** Creates a persistent or ephemeral znode; the header's client owns an ephemeral. */
  record Create(
      OpCode type,
      String path,
      byte @Nullable [] data,
      List<Acl> acl,
      boolean ephemeral,
      int parentCVersion)
      implements CreateNode {
    @Override
    public void write(JuteWriter out) {
      writeCreate(out, this);
      out.writeBool(ephemeral);
      out.writeInt(parentCVersion);
    }
  }

  record CreateContainer(String path, byte @Nullable [] data, List<Acl> acl, int parentCVersion)
      implements CreateNode {
    @Override
    public OpCode type() {
      return OpCode.CREATE_CONTAINER;
    }

    @Override
    public void write(JuteWriter out) {
      writeCreate(out, this);
      out.writeInt(parentCVersion);
    }
  }

  record CreateTtl(
      String path, byte @Nullable [] data, List<Acl> acl, int parentCVersion, long ttlMs)
      implements CreateNode {
    @Override
    public OpCode type() {
      return OpCode.CREATE_TTL;
    }

    @Override
    public void write(JuteWriter out) {
      writeCreate(out, this);
      out.writeInt(parentCVersion);
      out.writeLong(ttlMs);
    }
  }

  /** delete, or deleteContainer if the server itself deletes a container or TTL znode. */
  record Delete(OpCode type, String path) implements OfPath {
    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
    }
  }

  /**
   * setData, or reconfig, which sets the data of {@code /zookeeper/config}; {@code version} is the
   * new version.
   */
  record SetData(OpCode type, String path, byte @Nullable [] data, int version) implements OfPath {
    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
      out.writeBuffer(data);
      out.writeInt(version);
    }
  }

  /** setACL; {@code version} is the new version of the ACL. */
  record SetAcl(String path, List<Acl> acl, int version) implements OfPath {
    @Override
    public OpCode type() {
      return OpCode.SET_ACL;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
      Acl.writeList(out, acl);
      out.writeInt(version);
    }
  }

  /** check inside a multi; changes nothing. */
  record Check(String path, int version) implements OfPath {
    @Override
    public OpCode type() {
      return OpCode.CHECK;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
      out.writeInt(version);
    }
  }

  /** Transactions that share one zxid. In a refused multi all of them are {@link Error}s. */
  record Multi(List<Txn> txns) implements Txn {
    @Override
    public OpCode type() {
      return OpCode.MULTI;
    }

    /** Whether it changes nothing. ZooKeeper also logs the operations before the failed one. */
    public boolean isRefused() {
      for (Txn part : txns) {
        if (part instanceof Error) {
          return true;
        }
      }
      return false;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeInt(txns.size());
      for (Txn txn : txns) {
        out.writeInt(txn.type().code());
        int lengthAt = out.length();
        out.writeInt(0);
        txn.write(out);
        out.putInt(lengthAt, out.length() - lengthAt - 4);
      }
    }
  }

  /** Creates the session of the header's client. */
  record CreateSession(int timeoutMs) implements Txn {
    @Override
    public OpCode type() {
      return OpCode.CREATE_SESSION;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeInt(timeoutMs);
    }
  }

  /**
   * Ends the session of the header's client.
   *
   * @param paths the ephemerals that are deleted with it; null in logs that don't contain them
   */
  record CloseSession(@Nullable List<String> paths) implements Txn {
    @Override
    public OpCode type() {
      return OpCode.CLOSE_SESSION;
    }

    @Override
    public void write(JuteWriter out) {
      if (paths != null) {
        out.writeVector(paths, JuteWriter::writeString);
      }
    }
  }

  /** A refused request, which uses up a zxid like any other. */
  record Error(ErrorCode error) implements Txn {
    @Override
    public OpCode type() {
      return OpCode.ERROR;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeInt(error.code());
    }
  }

  /** Reads the record of a transaction with this {@code type} in its header. */
  static Txn read(OpCode type, JuteReader in) {
    return switch (type) {
      case CREATE, CREATE2 -> readCreate(type, in);
      case CREATE_CONTAINER ->
          new CreateContainer(in.readString(), in.readBuffer(), Acl.readList(in), in.readInt());
      case CREATE_TTL ->
          new CreateTtl(
              in.readString(), in.readBuffer(), Acl.readList(in), in.readInt(), readTtlMs(in));
      case DELETE, DELETE_CONTAINER -> new Delete(type, in.readString());
      case SET_DATA, RECONFIG -> new SetData(type, in.readString(), in.readBuffer(), in.readInt());
      case SET_ACL -> new SetAcl(in.readString(), Acl.readList(in), in.readInt());
      case CHECK -> new Check(in.readString(), in.readInt());
      case MULTI -> readMulti(in);
      case CREATE_SESSION -> new CreateSession(in.readInt());
      case CLOSE_SESSION ->
          new CloseSession(hasPaths(in) ? in.readVector(JuteReader::readString) : null);
      case ERROR -> new Error(ErrorCode.of(in.readInt()));
      default -> throw new MalformedRecordException("not a transaction type: " + type);
    };
  }

  private static Txn readCreate(OpCode type, JuteReader in) {
    return new Create(
        type,
        in.readString(),
        in.readBuffer(),
        Acl.readList(in),
        in.readBool(),
        // Records of servers before 3.4 end here.
        in.remaining() > 0 ? in.readInt() : -1);
  }

  private static long readTtlMs(JuteReader in) {
    long ttlMs = in.readLong();
    if (ttlMs <= 0 || ttlMs > EphemeralOwner.MAX_TTL_MS) {
      throw new MalformedRecordException("ttlMs=" + ttlMs);
    }
    return ttlMs;
  }

  /**
   * Whether the record has paths. Servers before 3.6 write nothing here, and servers that omit the
   * paths only a digest. That takes 12 bytes, which can't be paths: they would be two empty ones.
   */
  private static boolean hasPaths(JuteReader in) {
    return in.remaining() > 0
        && !(in.remaining() == TxnDigest.LENGTH && in.peekInt() == TxnDigest.VERSION);
  }

  private static Txn readMulti(JuteReader in) {
    return new Multi(
        in.readVector(item -> {
          int code = item.readInt();
          OpCode type = OpCode.of(code);
          byte[] body = item.readBuffer();
          if (type == null
              || type == OpCode.MULTI
              || type == OpCode.CREATE_SESSION
              || type == OpCode.CLOSE_SESSION
              || body == null) {
            throw new MalformedRecordException("not a transaction type inside a multi: " + code);
          }
          return read(type, new JuteReader(body));
        }));
  }

  private static void writeCreate(JuteWriter out, CreateNode create) {
    out.writeString(create.path());
    out.writeBuffer(create.data());
    Acl.writeList(out, create.acl());
  }
}

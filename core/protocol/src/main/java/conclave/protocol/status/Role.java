package conclave.protocol.status;

import java.util.Locale;
import java.util.stream.Stream;

/** How a server serves its clients. */
public enum Role {
  LEADER,
  FOLLOWER,
  OBSERVER,
  STANDALONE,
  READ_ONLY,
  /** It serves no clients. */
  NONE;

  /** Returns the role that {@code srvr} calls so; NONE for any other word. */
  public static Role of(String word) {
    return Stream.of(values()).filter(each -> each.word().equals(word)).findFirst().orElse(NONE);
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public boolean followsLeader() {
    return this == FOLLOWER || this == OBSERVER;
  }
}

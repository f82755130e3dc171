package conclave.etcd.host;

import conclave.etcd.rpc.GrpcStatus;
import conclave.keyspace.UnavailableException;
import java.util.List;

/** A change of the ensemble that a client of etcd asks for. */
public sealed interface MemberChange {
  record Add(List<String> peerUrls, boolean isLearner) implements MemberChange {}

  record Remove(long id) implements MemberChange {}

  record Update(long id, List<String> peerUrls) implements MemberChange {}

  record Promote(long id) implements MemberChange {}

  /** How a change has ended. */
  sealed interface Result {}

  /** The change of this member is committed. */
  record Done(long id) implements Result {}

  /**
   * Nothing has changed, except perhaps after a timeout. Clients compare the texts of the
   * constants, which are etcd's.
   */
  record Refused(int grpcCode, String why) implements Result {
    public static final Refused NOT_FOUND = new Refused(5, "member not found");
    public static final Refused TIMED_OUT =
        new Refused(GrpcStatus.UNAVAILABLE, UnavailableException.Reason.TIMED_OUT.text());
    public static final Refused ID_EXISTS = new Refused("member ID already exist");
    public static final Refused URL_EXISTS = new Refused("Peer URLs already exists");
    public static final Refused BAD_URLS =
        new Refused(GrpcStatus.INVALID_ARGUMENT, "given member URLs are invalid");
    public static final Refused NOT_LEARNER = new Refused("can only promote a learner member");
    public static final Refused NOT_IN_SYNC =
        new Refused("can only promote a learner member which is in sync with leader");
    public static final Refused NO_QUORUM =
        new Refused("re-configuration failed due to not enough started members");

    public Refused(String why) {
      this(GrpcStatus.FAILED_PRECONDITION, why);
    }
  }
}

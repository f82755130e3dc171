package conclave.compat;

import static conclave.compat.Requests.check;
import static conclave.compat.Requests.create;
import static conclave.compat.Requests.delete;
import static conclave.compat.Requests.getChildren;
import static conclave.compat.Requests.getData;
import static conclave.compat.Requests.multi;
import static conclave.compat.Requests.setData;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Requests of all kinds whose error codes don't depend on other clients' requests, so that many
 * clients can send them without waiting for replies.
 */
final class PipelinedRequests {
  /** Its version counts the writes. */
  private static final String COUNTER = "/counter";

  private static final String PARENT = "/parent";
  private static final String READ_ONLY = "/read-only";
  private static final String LIMITED = "/limited";
  private static final String MISSING = "/missing";
  private static final int LIMIT_BYTES = 16;
  private static final byte[] NONE = {};

  private static final int EPHEMERAL_SEQUENTIAL = 3;
  private static final int CONTAINER = 4;
  private static final int SEQUENTIAL_WITH_TTL = 6;
  private static final int RECURSIVE_WATCH = 1;

  private static final int MARSHALLING_ERROR = -5;
  private static final int BAD_ARGUMENTS = -8;
  private static final int NO_NODE = -101;
  private static final int NO_AUTH = -102;
  private static final int BAD_VERSION = -103;
  private static final int NODE_EXISTS = -110;
  private static final int INVALID_ACL = -114;
  private static final int QUOTA_EXCEEDED = -125;

  static final Expected COUNT = ok(setData(COUNTER, NONE, -1));
  static final Expected SYNC = ok(Requests.sync(COUNTER));
  static final Expected READ_COUNTER = ok(getData(COUNTER, false));
  static final Expected CLOSE = ok(Requests.raw(Requests.CLOSE_SESSION, NONE));
  static final Expected CREATE_EPHEMERAL =
      ok(create(PARENT + "/ephemeral", NONE, EPHEMERAL_SEQUENTIAL));
  private static final Expected MULTI_WITH_EPHEMERAL =
      ok(multi(check(PARENT, -1), CREATE_EPHEMERAL.request()));

  /** A request, and the error codes that its reply may have while its session is valid. */
  record Expected(Request request, Set<Integer> errors) {}

  private PipelinedRequests() {}

  /** Creates the znodes that the requests use. */
  static void prepare(Wire wire) throws IOException {
    String quota = "/zookeeper/quota" + LIMITED;
    String limits = "count=-1,bytes=-1=;byteHardLimit=" + LIMIT_BYTES + ";countHardLimit=-1";
    for (String path : List.of(COUNTER, PARENT, LIMITED, quota)) {
      wire.ok(create(path));
    }
    wire.ok(create(Requests.CREATE, READ_ONLY, NONE, Acl.world(Acl.READ), 0));
    wire.ok(create(quota + "/zookeeper_limits", limits.getBytes(UTF_8), 0));
    wire.ok(create(quota + "/zookeeper_stats", "count=0,bytes=0".getBytes(UTF_8), 0));
  }

  /** Returns a request, or a sync and the read that must follow it. */
  static List<Expected> next(Random random) {
    return switch (random.nextInt(6)) {
      case 0 -> List.of(COUNT);
      case 1 -> List.of(SYNC, READ_COUNTER);
      case 2 -> List.of(SYNC);
      case 3 -> List.of(write(random));
      case 4 -> List.of(refusedWrite(random));
      default -> List.of(ok(read(random)));
    };
  }

  /** Whether the request makes a local session global. */
  static boolean isUpgrading(Expected expected) {
    return expected == CREATE_EPHEMERAL || expected == MULTI_WITH_EPHEMERAL;
  }

  private static Expected write(Random random) {
    String path = PARENT + "/" + Long.toHexString(random.nextLong());
    return switch (random.nextInt(7)) {
      case 0 -> CREATE_EPHEMERAL;
      case 1 -> MULTI_WITH_EPHEMERAL;
      case 2 -> ok(multi(create(path), setData(path, NONE, 0), delete(path, 1)));
      case 3 -> ok(Requests.setAcl(PARENT, Acl.OPEN, -1));
      case 4 -> ok(Requests.createTtl(path, NONE, SEQUENTIAL_WITH_TTL, 100));
      case 5 ->
          ok(
              multi(
                  create(Requests.CREATE_CONTAINER, path, NONE, Acl.OPEN, CONTAINER),
                  create(path + "/child"),
                  delete(path + "/child", -1)));
      // ZooKeeper 3.6 enforces no quota, and reports the unknown error as a marshalling error.
      default ->
          new Expected(
              setData(LIMITED, new byte[random.nextInt(2 * LIMIT_BYTES)], -1),
              Set.of(0, QUOTA_EXCEEDED, MARSHALLING_ERROR));
    };
  }

  private static Expected refusedWrite(Random random) {
    return switch (random.nextInt(7)) {
      case 0 -> refused(setData(COUNTER, NONE, Integer.MAX_VALUE), BAD_VERSION);
      case 1 -> refused(delete(MISSING, -1), NO_NODE);
      case 2 -> refused(create(PARENT), NODE_EXISTS);
      case 3 -> refused(setData(READ_ONLY, NONE, -1), NO_AUTH);
      case 4 -> refused(create(Requests.CREATE, MISSING, NONE, List.of(), 0), INVALID_ACL);
      case 5 -> refused(create("relative"), BAD_ARGUMENTS);
      // A multi that fails has its errors in the reply's body.
      default -> ok(multi(setData(COUNTER, NONE, -1), delete(MISSING, -1)));
    };
  }

  private static Request read(Random random) {
    return switch (random.nextInt(5)) {
      case 0 -> getData(COUNTER, true);
      case 1 -> Requests.exists(LIMITED, true);
      case 2 -> getChildren(PARENT, true);
      case 3 -> Requests.addWatch(PARENT, RECURSIVE_WATCH);
      default -> Requests.multiRead(getData(COUNTER, false), getData(MISSING, false));
    };
  }

  private static Expected ok(Request request) {
    return new Expected(request, Set.of(0));
  }

  private static Expected refused(Request request, int error) {
    return new Expected(request, Set.of(error));
  }
}

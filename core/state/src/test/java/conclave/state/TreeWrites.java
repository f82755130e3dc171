package conclave.state;

import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Id;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The kinds of write that make a tree grow or shrink, below {@code /app}. */
enum TreeWrites {
  EMPTY(i -> List.of(create(name(i), 0))),
  KILOBYTE(i -> List.of(create(name(i), 1000))),
  LONG_NAMES(i -> List.of(create(name(i) + "\u20ac".repeat(100), 0))),
  PAIRS(i -> List.of(create(name(i), 0), create(name(i) + "/state", 0))),
  FORMER_PARENTS(
      i -> List.of(create(name(i), 0), create(name(i) + "/a", 0), delete(name(i) + "/a"))),
  CHAINS(i -> IntStream.range(0, 8).mapToObj(n -> create(name(i) + "/a".repeat(n), 0)).toList()),
  REWRITTEN(i -> List.of(create(name(i), 0), new Request.SetData(name(i), new byte[0], -1))),
  GROWN(i -> List.of(create(name(i), 0), new Request.SetData(name(i), new byte[300], -1))),
  OWN_ACLS(i -> List.of(new Request.Create(OpCode.CREATE, name(i), new byte[0], acl(i, 1), 0, 0))),
  CHANGED_ACLS(i -> List.of(create(name(i), 0), new Request.SetAcl(name(i), acl(i, 3), -1))),
  EPHEMERALS(i -> List.of(create(OpCode.CREATE, name(i), 0, CreateMode.EPHEMERAL))),
  CONTAINERS(i -> List.of(create(OpCode.CREATE_CONTAINER, name(i), 0, CreateMode.CONTAINER))),
  MULTIS(i ->
      List.of(
          create(name(i), 0),
          new Request.Multi(
              IntStream.range(0, 50).mapToObj(n -> create(name(i) + "/" + n, 0)).toList())));

  private final IntFunction<List<Request>> requests;

  TreeWrites(IntFunction<List<Request>> requests) {
    this.requests = requests;
  }

  /** The requests that create the znode with this number, and what is below it. */
  List<Request> requests(int number) {
    return requests.apply(number);
  }

  static String name(int number) {
    return "/app/" + (10_000_000 + number);
  }

  static Request create(String path, int dataBytes) {
    return create(OpCode.CREATE, path, dataBytes, CreateMode.PERSISTENT);
  }

  static Request create(OpCode op, String path, int dataBytes, CreateMode mode) {
    return new Request.Create(op, path, new byte[dataBytes], Acl.OPEN, mode.flag(), 0);
  }

  static Request delete(String path) {
    return new Request.Delete(path, -1);
  }

  /** With strings of its own, as when it is read from a client. */
  private static List<Acl> acl(int number, int entries) {
    return IntStream.range(0, entries)
        .mapToObj(n ->
            new Acl(Acl.ALL, new Id(new String("digest".toCharArray()), "u" + n + ":" + number)))
        .toList();
  }
}

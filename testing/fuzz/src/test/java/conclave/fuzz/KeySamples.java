package conclave.fuzz;

import static conclave.fuzz.Samples.bytes;

import conclave.keyspace.AuthChange;
import conclave.keyspace.Compare;
import conclave.keyspace.KeyRange;
import conclave.keyspace.Keyspace;
import conclave.keyspace.Limits;
import conclave.keyspace.Permission;
import conclave.keyspace.Request;
import java.util.List;

/** The keys, leases and users from which the targets encode their seeds. */
public final class KeySamples {
  private static final KeyRange RANGE = new KeyRange(bytes("a"), bytes("c"));

  /** Each succeeds after those before it. */
  public static final List<Request> WRITES =
      List.of(
          new Request.LeaseGrant(5, 60),
          new Request.Put(bytes("k"), bytes("v"), 5, true, false, false),
          Request.Put.of(bytes("a"), bytes("v")),
          new Request.Compact(3),
          new Request.Txn(
              List.of(Compare.number(bytes("a"), Compare.Target.VERSION, Compare.Result.EQUAL, 1)),
              List.of(new Request.DeleteRange(RANGE, true), Request.Put.of(bytes("d"), bytes(""))),
              List.of(new Request.Txn(List.of(), List.of(Request.Range.of(RANGE)), List.of()))),
          new Request.Advertise(1, 2, "http://h:2379"),
          new Request.ChangeAuth(AuthChange.withSecret(AuthChange.Kind.ADD_USER, "u", bytes("p"))),
          new Request.ChangeAuth(AuthChange.of(AuthChange.Kind.ADD_ROLE, "", "r")),
          new Request.As(
              "u", new Request.ChangeAuth(AuthChange.of(AuthChange.Kind.GRANT_ROLE, "u", "r"))),
          new Request.ChangeAuth(
              AuthChange.of(
                  AuthChange.Kind.GRANT_PERMISSION,
                  "r",
                  new Permission(Permission.Type.READ, RANGE))));

  public static final Keyspace KEYSPACE = fill();

  private KeySamples() {}

  private static Keyspace fill() {
    Keyspace keyspace = Keyspace.EMPTY;
    for (Request write : WRITES) {
      keyspace = keyspace.evaluate(write, Limits.DEFAULT, 1000).next();
    }
    return keyspace;
  }
}

package conclave.state;

import conclave.keyspace.Reply;
import conclave.keyspace.Request.Put;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Request;
import conclave.protocol.tenant.TenantLimit;
import conclave.protocol.tenant.TenantSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A state with limited memory, which several applications write to. */
final class SharedState {
  static final long LIMIT = 2_000_000;
  static final long PERCENT = LIMIT / 100;
  static final StateConfig CONFIG =
      StateConfigs.withLimits(
          StateConfig.DEFAULT,
          new StateLimits(1 << 20, Long.MAX_VALUE, 10, LIMIT / 2, LIMIT, LIMIT));

  /** The branches and the tenants that refusals have named. */
  final List<String> refused = new ArrayList<>();

  final Harness client =
      new Harness(
          new StateMachine(
              CONFIG,
              new Notices() {
                @Override
                public void treeRefused(
                    long session, String branch, String what, long wouldBe, long limit) {
                  refused.add(branch);
                }

                @Override
                public void tenantRefused(String name, TenantLimit what, long wouldBe, long limit) {
                  refused.add(name + " " + what.key());
                }
              }));

  private int number;

  void ensure(String path) {
    if (client.stat(path) == null) {
      ensure(Paths.parent(path));
      client.create(path);
    }
  }

  ErrorCode define(String name, String... lines) {
    String path = TenantSpec.PARENT + "/" + name;
    byte[] data = Harness.bytes(String.join("\n", lines));
    ensure(TenantSpec.PARENT);
    TenantSpec.parse(name, data).paths().stream()
        .filter(each -> TenantSpec.problemOfTop(each) == null)
        .forEach(this::ensure);
    return client.error(
        client.stat(path) == null
            ? new Request.Create(OpCode.CREATE, path, data, Acl.OPEN, 0, 0)
            : new Request.SetData(path, data, -1));
  }

  Request item(String parent) {
    return TreeWrites.create(parent + "/n" + (100_000 + number++), 900);
  }

  /** Creates a znode that takes about 1,000 bytes. */
  boolean add(String parent) {
    return client.error(item(parent)) == ErrorCode.OK;
  }

  /** Adds so many percent of the limit; returns whether all of it was accepted. */
  boolean grow(String parent, double percent) {
    ensure(parent);
    return IntStream.range(0, (int) (percent * PERCENT / 1000)).allMatch(_ -> add(parent));
  }

  /** Adds to some parents in turn, until each has been refused once. */
  void fill(int count, IntFunction<String> parentOf, IntConsumer beforeWrite) {
    List<Integer> growing = new ArrayList<>(IntStream.range(0, count).boxed().toList());
    growing.forEach(i -> ensure(parentOf.apply(i)));
    while (!growing.isEmpty()) {
      growing.removeIf(i -> {
        beforeWrite.accept(i);
        return !add(parentOf.apply(i));
      });
    }
  }

  void fill(int count, IntFunction<String> parentOf) {
    fill(count, parentOf, _ -> {});
  }

  void fill(String... parents) {
    fill(parents.length, i -> parents[i]);
  }

  Reply execute(conclave.keyspace.Request request) {
    ReplicatedKeys.Prepared prepared = prepare(request);
    client.apply(prepared.txn());
    return prepared.reply();
  }

  ReplicatedKeys.Prepared prepare(conclave.keyspace.Request request) {
    ReplicatedKeys keys = client.state.keys();
    return keys.prepare(request, keys.limits(), client.caller, ++client.zxid, 0);
  }

  Put key(String prefix) {
    return Put.of(Harness.bytes(prefix + (100_000 + number++)), new byte[880]);
  }

  /** Creates a key that takes about 1,000 bytes. */
  boolean put(String prefix) {
    return !(execute(key(prefix)) instanceof Reply.Refused);
  }

  boolean growKeys(String prefix, double percent) {
    return IntStream.range(0, (int) (percent * PERCENT / 1000)).allMatch(_ -> put(prefix));
  }

  boolean hasAlarm() {
    return client.state.keys().keyspace().hasSpaceAlarm();
  }
}

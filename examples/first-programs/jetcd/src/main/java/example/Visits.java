package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.util.List;

public final class Visits {
  public static void main(String[] arguments) throws Exception {
    try (Client client = Client.builder().endpoints(arguments[0].split(",")).build()) {
      // For work that takes longer than the lease's 30 seconds, also call keepAlive.
      long lease = client.getLeaseClient().grant(30).get().getID();
      try {
        ByteSequence lock = client.getLockClient().lock(text("locks/visits"), lease).get().getKey();
        KV keys = client.getKVClient();
        List<KeyValue> found = keys.get(text("visits")).get().getKvs();
        int visits = found.isEmpty() ? 1 : Integer.parseInt(found.get(0).getValue().toString()) + 1;
        boolean isWritten =
            keys.txn()
                .If(new Cmp(lock, Cmp.Op.GREATER, CmpTarget.version(0)))
                .Then(Op.put(text("visits"), text(Integer.toString(visits)), PutOption.DEFAULT))
                .commit()
                .get()
                .isSucceeded();
        System.out.println(isWritten ? "visit " + visits : "the lock was lost");
      } finally {
        client.getLeaseClient().revoke(lease).get(); // releases the lock
      }
    }
  }

  private static ByteSequence text(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}

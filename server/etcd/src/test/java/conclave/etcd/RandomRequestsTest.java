package conclave.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import conclave.etcd.host.EtcdOptions;
import conclave.keyspace.Keyspace;
import conclave.keyspace.RandomRequests;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares Conclave with etcd, answer by answer. */
@Tag("full")
class RandomRequestsTest {
  private static final int REQUESTS = Integer.getInteger("conclave.etcd.requests", 500);

  @Test
  void answersAndEventsAreThoseOfEtcd(@TempDir Path directory) throws Exception {
    assertTrue(TestServer.isEtcdInstalled(), "needs etcd 3.4");
    MemoryKeyspace keyspace = new MemoryKeyspace();
    try (TestServer etcd = TestServer.etcd(directory);
        TestServer conclave = TestServer.conclave(keyspace, EtcdOptions.DEFAULT);
        ApiClient etcdClient = new ApiClient(etcd.port());
        ApiClient conclaveClient = new ApiClient(conclave.port())) {
      KeyspaceClient expected = new KeyspaceClient(etcdClient);
      KeyspaceClient actual = new KeyspaceClient(conclaveClient);
      long seed = Long.getLong("conclave.etcd.seed", 1);
      RandomRequests random = new RandomRequests(seed);
      for (int i = 0; i < REQUESTS; i++) {
        Request request = random.next(keyspace.applied().revision());
        Reply reply = actual.run(request);
        assertThat(reply)
            .as("seed=%d request=%d %s", seed, i, request)
            .isEqualTo(expected.run(request));
      }
      // The requests may have ended with a compaction that leaves no event to wait for.
      Request put = Request.Put.of(new byte[] {'a'}, new byte[1]);
      assertThat(actual.run(put)).isEqualTo(expected.run(put));
      // etcd 3.4.23 has lost deletions at the compacted revision itself.
      Keyspace last = keyspace.applied();
      long from = last.compactRevision() + 1;
      assertThat(actual.events(from, last.revision()))
          .as("seed=%d", seed)
          .isEqualTo(expected.events(from, last.revision()));
    }
  }
}

package conclave.etcd.watch;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.etcd.MemoryKeyspace;
import conclave.etcd.wire.WatchCreateRequest;
import conclave.keyspace.KeyRange;
import conclave.keyspace.Request;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A hub keeps no keys in memory that the server has released or deleted. */
class WatchHubTest implements WatcherOwner {
  private static final byte[] KEY = {1};

  private final MemoryKeyspace service = new MemoryKeyspace();
  private final WatchHub hub = new WatchHub(service, new EmbeddedChannel().eventLoop());
  private final List<Long> revisions = new ArrayList<>();

  @AfterEach
  void close() {
    service.close();
  }

  @Override
  public void deliver(KeyWatcher watcher, List<TranslatedEvent> events, long nextRevision) {
    events.forEach(event -> revisions.add(event.revision()));
  }

  @Override
  public void suspend(KeyWatcher watcher, long nextRevision) {
    throw new AssertionError("suspended at " + nextRevision);
  }

  private void put() {
    service.executeTogether(Request.Put.of(KEY, KEY));
  }

  @Test
  void watcherMissesNoEventWhileTheServerLoadsAnotherState() {
    hub.open();
    hub.add(new KeyWatcher(this, 0, KeyRange.of(KEY), 2, WatchCreateRequest.getDefaultInstance()));
    put();
    service.release();
    assertThat(hub.update().keyCount()).isZero();

    put();

    assertThat(hub.update().keyCount()).isOne();
    assertThat(revisions).containsExactly(2L, 3L);
  }

  @Test
  void hubWithoutStreamsKeepsNoOldKeyspace() {
    hub.open();
    put();
    hub.close();
    put();

    assertThat(hub.update()).isSameAs(service.applied());
  }
}

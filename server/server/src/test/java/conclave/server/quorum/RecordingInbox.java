package conclave.server.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Notification;
import conclave.protocol.QuorumPacket;
import conclave.replica.PeerListener;
import conclave.state.StoredSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Records events for the test. */
final class RecordingInbox implements Consumer<Consumer<PeerListener>>, PeerListener {
  static final long PATIENCE_MS = 20_000;

  private final BlockingQueue<QuorumInput> inputs = new LinkedBlockingQueue<>();

  volatile long reachedLink;

  /** The packets of the event that is being recorded, and their input. */
  private List<QuorumPacket> packets = List.of();

  private @Nullable QuorumInput withPackets;

  @Override
  public void accept(Consumer<PeerListener> event) {
    packets = new ArrayList<>();
    withPackets = null;
    event.accept(this);
    if (withPackets != null) {
      inputs.add(withPackets);
    }
  }

  @Override
  public void notified(long sid, Notification notification) {
    inputs.add(new QuorumInput.Notified(sid, notification));
  }

  @Override
  public void peerLinkUp(long sid) {
    inputs.add(new QuorumInput.PeerLinkUp(sid));
  }

  @Override
  public void peerLinkDown(long sid) {
    inputs.add(new QuorumInput.PeerLinkDown(sid));
  }

  @Override
  public void learnerConnected(long link) {
    inputs.add(new QuorumInput.LearnerConnected(link));
  }

  @Override
  public void learnerPacket(long link, QuorumPacket packet) {
    packets.add(packet);
    withPackets = new QuorumInput.LearnerPackets(link, packets);
  }

  @Override
  public void learnerProgress(long link, boolean isIncoming) {
    inputs.add(new QuorumInput.LearnerProgress(link, isIncoming));
  }

  @Override
  public void learnerClosed(long link) {
    inputs.add(new QuorumInput.LearnerClosed(link));
  }

  @Override
  public void leaderReached(long link) {
    reachedLink = link;
  }

  @Override
  public void leaderConnected(long link) {
    inputs.add(new QuorumInput.LeaderConnected(link));
  }

  @Override
  public void leaderPacket(long link, QuorumPacket packet) {
    packets.add(packet);
    withPackets = new QuorumInput.LeaderPackets(link, packets);
  }

  @Override
  public void leaderProgress(long link) {
    inputs.add(new QuorumInput.LeaderProgress(link));
  }

  @Override
  public void leaderSnapshot(long link, StoredSnapshot snapshot) {
    try (snapshot) {
      inputs.add(new QuorumInput.LeaderSnapshot(link, snapshot.load()));
    }
  }

  @Override
  public void leaderClosed(long link, String why) {
    inputs.add(new QuorumInput.LeaderClosed(link, why));
  }

  /** Skips reports of progress, which any read that is late enough can cause. */
  QuorumInput next() throws InterruptedException {
    QuorumInput input = take();
    while (isProgress(input)) {
      input = take();
    }
    return input;
  }

  boolean has(Class<? extends QuorumInput> kind) {
    return inputs.stream().anyMatch(kind::isInstance);
  }

  boolean has(QuorumInput input) {
    return inputs.contains(input);
  }

  private static boolean isProgress(QuorumInput input) {
    return input instanceof QuorumInput.LearnerProgress
        || input instanceof QuorumInput.LeaderProgress;
  }

  private QuorumInput take() throws InterruptedException {
    QuorumInput input = inputs.poll(PATIENCE_MS, TimeUnit.MILLISECONDS);
    assertThat(input).as("an input within %d ms", PATIENCE_MS).isNotNull();
    return input;
  }

  /** The next message, which must be of this kind. */
  <T extends QuorumInput> T next(Class<T> kind) throws InterruptedException {
    QuorumInput input = next();
    assertThat(input).isInstanceOf(kind);
    return kind.cast(input);
  }

  /** The next message of this kind; skips others. */
  <T extends QuorumInput> T await(Class<T> kind) throws InterruptedException {
    while (true) {
      QuorumInput input = take();
      if (kind.isInstance(input)) {
        return kind.cast(input);
      }
    }
  }

  void expect(QuorumInput expected) throws InterruptedException {
    assertThat(next()).isEqualTo(expected);
  }

  void expectNothingMore() {
    List<QuorumInput> rest = new ArrayList<>();
    inputs.drainTo(rest);
    rest.removeIf(RecordingInbox::isProgress);
    assertThat(rest).isEmpty();
  }
}

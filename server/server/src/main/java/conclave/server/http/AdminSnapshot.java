package conclave.server.http;

import conclave.http.Page;
import conclave.http.RequestHead;
import conclave.replica.Serving;
import conclave.replica.role.LeaderFigures;
import conclave.server.admin.Counter;
import conclave.server.admin.Recorder;
import conclave.server.admin.ServerView.SnapshotFile;
import conclave.server.config.ServerConfig.AdminServer;
import conclave.server.loop.Clock;
import conclave.server.loop.ReplicaLoop;
import conclave.storage.recovery.Storage;
import conclave.storage.snapshot.Snapshots;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The AdminServer's command {@code snapshot}: writes a snapshot and, unless {@code
 * streaming=false}, sends the file. The file includes the keys of the etcd API, unless {@code
 * keys=false}. {@link AdminAccess} permits it, and its rate is limited.
 *
 * <p>Used only on the thread for snapshots.
 */
public final class AdminSnapshot {
  private static final Logger LOG = LoggerFactory.getLogger(AdminSnapshot.class);
  private static final String COMMAND = "snapshot";
  static final List<String> NAMES = List.of(COMMAND, "snap");

  private final AdminServer settings;
  private final AdminAccess access;
  private final ReplicaLoop replica;
  private final Recorder recorder;
  private final Clock clock;
  private final Storage storage;
  private boolean taken;
  private long takenMs;

  public AdminSnapshot(
      AdminServer settings, AdminAccess access, ReplicaLoop replica, ReplicaLoop.Parts parts) {
    this.settings = settings;
    this.access = access;
    this.replica = replica;
    this.recorder = parts.metrics().newRecorder();
    this.clock = parts.clock();
    this.storage = parts.storage();
  }

  Page show(RequestHead request) {
    Page answer = answer(request);
    access.record(COMMAND, request, answer.status() == 200);
    return answer;
  }

  private Page answer(RequestHead request) {
    if (!settings.snapshotEnabled()) {
      return refused(503, "snapshot is disabled (admin.snapshot.enabled=false)");
    }
    boolean streaming = !"false".equalsIgnoreCase(request.parameters().get("streaming"));
    Page refusal =
        streaming ? access.refusalForAllData(COMMAND, request) : access.refusal(COMMAND, request);
    if (refusal != null) {
      return refusal;
    }
    KeysParameter keys = KeysParameter.of(request.parameters());
    if (keys == KeysParameter.INVALID) {
      return refused(400, KeysParameter.USAGE);
    }
    if (!isInQuorum() && !"true".equalsIgnoreCase(request.parameters().get("stale"))) {
      return refused(
          503,
          "This server has no quorum, so its data may be old or incomplete. Ask another server, or"
              + " add ?stale=true.");
    }
    long nowMs = clock.monotonicMs();
    // In milliseconds, as documented; ZooKeeper treats the interval as microseconds.
    int intervalMs = settings.rateLimiterIntervalMs();
    if (taken && nowMs - takenMs < intervalMs) {
      recorder.count(Counter.SNAPSHOT_RATE_LIMITED_COUNT);
      return refused(
          429,
          "The last snapshot was less than admin.rateLimiterIntervalInMS=%s ago. Try again later."
              .formatted(intervalMs));
    }
    taken = true;
    takenMs = nowMs;
    return take(request, streaming, streaming && keys == KeysParameter.WITH_KEYS);
  }

  private boolean isInQuorum() {
    LeaderFigures leader = replica.leaderFigures();
    return replica.role().serving() == Serving.ALL || leader != null && leader.isEstablished();
  }

  private Page take(RequestHead request, boolean streaming, boolean withKeys) {
    try {
      Path file = replica.takeSnapshot().join();
      // etcd's users may have been enabled meanwhile.
      Page refusal = streaming ? access.refusalForAllData(COMMAND, request) : null;
      if (refusal != null) {
        return refusal;
      }
      FileChannel channel =
          withKeys ? openWithKeys(file) : FileChannel.open(file, StandardOpenOption.READ);
      Map<String, String> headers =
          Map.of(
              "last_zxid",
              "0x" + Long.toHexString(SnapshotFile.zxidOf(file)),
              "snapshot_size",
              Long.toString(channel.size()));
      if (streaming) {
        return Page.file(channel, headers);
      }
      channel.close();
      return AdminSite.answer(200, COMMAND, null).withHeaders(headers);
    } catch (CompletionException | CancellationException | IOException e) {
      LOG.error("The AdminServer's snapshot command failed", e);
      recorder.count(Counter.SNAPSHOT_ERROR_COUNT);
      Throwable cause = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
      return refused(500, "Snapshot failed: " + cause.getMessage());
    }
  }

  private FileChannel openWithKeys(Path snapshot) throws IOException {
    Snapshots snapshots = storage.snapshots();
    Path keys = snapshots.keysOf(snapshot);
    if (keys == null) {
      return FileChannel.open(snapshot, StandardOpenOption.READ);
    }
    // A full disk would stop the server.
    long neededBytes = 2 * (Files.size(snapshot) + Files.size(keys));
    if (snapshot.toFile().getUsableSpace() < neededBytes) {
      throw new IOException("the download needs " + neededBytes + " free bytes in dataDir");
    }
    Path backup = snapshots.writeBackup(snapshot, keys);
    try {
      return FileChannel.open(backup, StandardOpenOption.READ);
    } finally {
      // The content stays until the channel is closed.
      Files.delete(backup);
    }
  }

  private static Page refused(int status, String why) {
    return AdminSite.answer(status, COMMAND, why);
  }
}

package conclave.cli.backup;

import conclave.admin.text.Moment;
import conclave.backup.restore.RestoreSource;
import conclave.backup.restore.RestoreToken;
import conclave.etcd.snapshot.EtcdSnapshotReader;
import conclave.history.GatewayClient;
import conclave.history.HistoryException;
import conclave.history.HistoryException.Kind;
import conclave.keyspace.ImportStep;
import conclave.keyspace.Refusal;
import conclave.keyspace.UnavailableException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** {@code conclave restore --into}: adds a snapshot of etcd to a running ensemble. */
final class EtcdImport {
  /** Small, so that the writes of znodes don't wait for long. */
  private static final int STEP_BYTES = 256 << 10;

  private static final int ATTEMPTS = 5;
  private static final long PAUSE_NANOS = 500_000_000;

  private final GatewayClient client;
  private final Consumer<String> out;

  EtcdImport(GatewayClient client, Consumer<String> out) {
    this.client = client;
    this.out = out;
  }

  void run(Path file, long revisionMargin, boolean isDryRun) throws HistoryException {
    if (Files.isReadable(file) && !EtcdSnapshotReader.recognises(file)) {
      throw new HistoryException(
          Kind.INVALID,
          "--into needs a file of \"etcdctl snapshot save\", which " + file + " is not.");
    }
    RestoreSource.Loaded data = new EtcdSource(file, Long.MAX_VALUE).load(new Moment.Latest());
    long revision = RestoreToken.choose(data, 1, revisionMargin, 0).revision();
    out.accept("Importing " + file);
    data.notes().forEach(note -> out.accept("  " + note));
    out.accept("  New revision: at least " + revision + "; older ones are compacted");
    out.accept(
        isDryRun
            ? "Nothing was written."
            : send(ImportStep.of(data.keys().advancedTo(revision), STEP_BYTES)));
  }

  private String send(List<ImportStep> steps) throws HistoryException {
    try {
      for (ImportStep step : steps) {
        send(step);
      }
      return "Imported. Clients of etcd can connect.";
    } catch (HistoryException e) {
      if (is(e, Refusal.ALREADY_IMPORTED)) {
        return "The ensemble already has exactly these keys.";
      }
      throw new HistoryException(e.kind(), e.text() + advice(e), e);
    }
  }

  private void send(ImportStep step) throws HistoryException {
    for (int attempt = 1; ; attempt++) {
      try {
        client.importStep(step);
        return;
      } catch (HistoryException e) {
        boolean isTransient =
            e.kind() == Kind.UNAVAILABLE
                || e.text().contains(UnavailableException.Reason.TOO_MANY_REQUESTS.text());
        if (!isTransient || attempt == ATTEMPTS) {
          throw e;
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  private static boolean is(HistoryException failure, Refusal refusal) {
    return failure.text().contains(refusal.text());
  }

  private static String advice(HistoryException failure) {
    if (is(failure, Refusal.NO_SPACE)) {
      return " Increase etcdQuotaBackendBytes or the heap, and disarm any alarm.";
    }
    if (is(failure, Refusal.EMPTY_USER)) {
      return " Users are enabled, perhaps by this import. Add --auth digest:root:PASSWORD.";
    }
    if (is(failure, Refusal.REQUEST_TOO_LARGE)) {
      return " Restore a stopped server with --config instead.";
    }
    return failure.kind() == Kind.UNAVAILABLE
        ? " Check that this is etcdClientPort of Conclave 0.3.0 or later, and repeat the command."
        : "";
  }
}

package conclave.replica.role;

import conclave.protocol.LoggedTxn;
import conclave.protocol.Paths;
import conclave.protocol.Request;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.replica.KeyCall;
import conclave.replica.RoleView;
import conclave.replica.Serving;
import conclave.replica.Submission;
import conclave.replica.keys.KeyOrder;
import conclave.replica.tracking.ActivityReports;
import conclave.replica.tracking.ExpiryTimer;
import conclave.state.Caller;
import conclave.state.Create2InMulti;
import conclave.state.StateMachine;
import conclave.state.StoredSnapshot;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** A standalone server. Transactions are committed when they are durable in its own log. */
final class StandaloneRole extends Role {
  private final ArrayDeque<Submission> inFlight = new ArrayDeque<>();
  private final ExpiryTimer expiry;
  private KeyOrder keys;
  private long preparedZxid;
  private long durableZxid;
  private boolean isTermDue;

  StandaloneRole(ReplicaContext context) {
    super(context);
    this.preparedZxid = context.state().lastAppliedZxid();
    this.durableZxid = preparedZxid;
    this.isTermDue = context.state().lineage().exists();
    this.expiry =
        new ExpiryTimer(
            context, context.sessions, this::order, () -> preparedZxid, ActivityReports.COMPLETE);
    this.keys = newKeys();
  }

  @Override
  RoleView view() {
    return new RoleView(RoleView.Kind.STANDALONE, -1, -1, Serving.ALL);
  }

  @Override
  void start() {
    context.sessions.monitorAll(context.state().sessions());
    context.keyCalls.termBegan(0);
    context.host.serve(Serving.ALL);
  }

  @Override
  void close() {
    throw new IllegalStateException("a standalone server has no other role");
  }

  @Override
  void submit(Submission submission) {
    if (context.isReplacingState()) {
      context.sessions.replies.lose(submission);
      return;
    }
    if (!submission.isLogged()) {
      inFlight.addLast(submission);
      submission.orderedBehind(preparedZxid);
      return;
    }
    beginTermIfDue();
    inFlight.addLast(submission);
    Request request = Create2InMulti.withPlainCreates(submission.request());
    LoggedTxn txn =
        context.state().prepare(request, submission.caller(), preparedZxid + 1, context.wallMs());
    preparedZxid = txn.zxid();
    submission.ordered(txn);
    if (txn.txn() instanceof Txn.CloseSession) {
      context.sessions.closing(submission.caller().sessionId(), preparedZxid);
    }
    context.host.append(txn);
  }

  private KeyOrder newKeys() {
    return new KeyOrder(context, context.keyCalls, () -> true, false, this::order);
  }

  @Override
  void submit(KeyCall call) {
    // Everything that was acknowledged is applied.
    keys.submit(call, Runnable::run);
  }

  /** Logs a change of keys. */
  private void order(LongFunction<LoggedTxn> prepare) {
    if (context.isReplacingState()) {
      return;
    }
    beginTermIfDue();
    logOwn(prepare.apply(preparedZxid + 1), Paths.KEYS);
  }

  /**
   * Files with an ensemble id may return to an ensemble, which has used the same zxids for other
   * transactions. Without an id, the log stays the same as ZooKeeper's.
   */
  private void beginTermIfDue() {
    if (isTermDue) {
      isTermDue = false;
      long token = context.host.randomToken();
      LoggedTxn txn = context.state().prepareTerm(token, preparedZxid + 1, context.wallMs());
      logOwn(Objects.requireNonNull(txn), Paths.ZOOKEEPER);
    }
  }

  private void logOwn(LoggedTxn txn, String path) {
    TxnHeader header = txn.header();
    Submission submission =
        new Submission(
            null,
            new Caller(header.clientId(), header.cxid(), List.of()),
            new Request.SetData(path, null, -1),
            0);
    preparedZxid = txn.zxid();
    submission.ordered(txn);
    inFlight.addLast(submission);
    context.host.append(txn);
  }

  /**
   * Starts to replace the state.
   *
   * @return why it is refused, or null
   */
  @Nullable String restore(StoredSnapshot replacement) {
    long zxid = replacement.outline().lastAppliedZxid();
    if (context.isReplacingState()) {
      return "another snapshot is being restored";
    }
    if (zxid <= preparedZxid) {
      return String.format(
          Locale.ROOT,
          "the new zxid=0x%x is not greater than the last one, zxid=0x%x",
          zxid,
          preparedZxid);
    }
    context.host.serve(Serving.NONE);
    inFlight.forEach(context.sessions.replies::lose);

    inFlight.clear();
    context.host.keepFiles(0, "A snapshot is being restored.");
    context.install(replacement);
    return null;
  }

  @Override
  void stateReplaced(boolean succeeded) {
    StateMachine restored = context.state();
    context.sessions.closeAll();
    context.sessions.monitorAll(restored.sessions());
    preparedZxid = restored.lastAppliedZxid();
    durableZxid = preparedZxid;
    // A restore begins a term of its own.
    isTermDue &= !succeeded;
    keys = newKeys();
    context.keyCalls.termBegan(0);
    context.host.serve(Serving.ALL);
  }

  private void order(Caller caller, Request request) {
    submit(new Submission(null, caller, request, 0));
  }

  @Override
  void durable(long zxid) {
    durableZxid = zxid;
  }

  @Override
  boolean isIdle() {
    return inFlight.isEmpty() && !context.isReplacingState();
  }

  @Override
  void tick() {
    expiry.tick();
    keys.tick(0);
  }

  @Override
  long nextWakeMs() {
    return Math.min(expiry.nextWakeMs(), keys.nextWakeMs());
  }

  @Override
  void finish() {
    context.host.flushLog();
    for (Submission head = inFlight.peekFirst();
        head != null && head.zxid() <= durableZxid;
        head = inFlight.peekFirst()) {
      context.commits.add(inFlight.removeFirst());
    }
    context.commits.run();
    context.host.flushClients();
  }

  @Override
  void expireSession(long id) {
    expiry.expire(id);
  }
}

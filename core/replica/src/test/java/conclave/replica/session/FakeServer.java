package conclave.replica.session;

import conclave.protocol.ClientInfo;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.JuteWriter;
import conclave.protocol.Request;
import conclave.replica.Delivery;
import conclave.replica.Serving;
import conclave.replica.Submission;
import conclave.replica.admission.Admission;
import conclave.replica.admission.ConnectionThrottle;
import conclave.replica.admission.RequestThrottle;
import conclave.replica.admission.ServerLimits;
import conclave.state.AuthSchemes;
import conclave.state.Caller;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.state.WatchTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A server whose replica is the test: it answers what was submitted. */
final class FakeServer extends SessionLoop {
  static final int TURN_BYTES = 1000;
  static final int PIECE_BYTES = 400;

  final ArrayDeque<Submission> submitted = new ArrayDeque<>();
  final List<ClientSession> detached = new ArrayList<>();
  final List<ClientSession> sessions = new ArrayList<>();
  final WatchTable watches = new WatchTable();
  private final ArrayDeque<Delivery> deliveries = new ArrayDeque<>();
  final StateMachine state = new StateMachine(StateConfig.DEFAULT);
  SessionSettings settings = settings(1000, Long.MAX_VALUE);
  Admission admission = new Admission(ServerLimits.of(ConnectionThrottle.Settings.OFF), () -> 0);
  Serving serving = Serving.ALL;
  long lastAppliedZxid = 1;
  long nowNanos;
  long answersUntilMs = Long.MAX_VALUE;
  boolean usesSyncLimit;

  /** Runs after a reply was made and before the session looks for events; once. */
  Runnable betweenReadAndReply = () -> {};

  static SessionSettings settings(int outstanding, long clientBytes) {
    return new SessionSettings(
        1000,
        60_000,
        outstanding,
        Long.MAX_VALUE,
        clientBytes,
        TURN_BYTES,
        PIECE_BYTES,
        false,
        false,
        AuthSchemes.DEFAULT,
        RequestThrottle.OFF);
  }

  @Override
  protected SessionSettings settings() {
    return settings;
  }

  @Override
  protected Stream<ClientSession> sessions() {
    return sessions.stream();
  }

  @Override
  protected long nowNanos() {
    return nowNanos;
  }

  @Override
  protected long answersUntilMs() {
    return answersUntilMs;
  }

  @Override
  protected boolean usesSyncLimit() {
    return usesSyncLimit;
  }

  @Override
  protected Serving serving() {
    return serving;
  }

  @Override
  protected long newSessionId() {
    return 7;
  }

  @Override
  protected void submit(Submission submission) {
    submitted.add(submission);
  }

  @Override
  protected void detach(ClientSession session) {
    detached.add(session);
  }

  @Override
  protected void flush() {}

  @Override
  protected void offer(Delivery delivery) {
    deliveries.add(delivery);
  }

  @Override
  protected @Nullable Delivery poll() {
    return deliveries.poll();
  }

  @Override
  protected boolean hasDeliveries() {
    return !deliveries.isEmpty();
  }

  @Override
  protected long lastAppliedZxid() {
    return lastAppliedZxid;
  }

  @Override
  protected ErrorCode reply(int xid, Request request, Caller caller, JuteWriter out) {
    out.writeInt(xid);
    out.writeLong(lastAppliedZxid);
    out.writeInt(0);
    ErrorCode error = state.read(request, caller, out);
    Runnable change = betweenReadAndReply;
    betweenReadAndReply = () -> {};
    change.run();
    return error;
  }

  @Override
  protected <T> T look(Function<StateMachine, T> question) {
    return question.apply(state);
  }

  @Override
  protected WatchTable watches() {
    return watches;
  }

  @Override
  protected Admission admission() {
    return admission;
  }

  @Override
  protected long sessionCount() {
    return state.sessionCount();
  }

  @Override
  protected List<ClientInfo> whoAmI(List<Id> ids) {
    return List.of();
  }

  @Override
  protected void count(SessionFigure figure, long amount) {}
}

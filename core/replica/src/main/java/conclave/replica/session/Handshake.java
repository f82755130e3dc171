package conclave.replica.session;

import conclave.protocol.ConnectRequest;
import conclave.protocol.ConnectResponse;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.Request;
import conclave.protocol.SessionPassword;
import conclave.protocol.security.SessionBinding;
import conclave.replica.Serving;
import conclave.replica.Submission;
import conclave.replica.admission.ClientGate;
import conclave.state.SessionExpiry;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Gives a connection its session: a new one, or the one that the client has from earlier. */
final class Handshake {
  private final ClientSession session;
  private final SessionLoop loop;
  private final ClientLink link;

  private @Nullable ConnectRequest postponed;
  private SessionBinding binding = SessionBinding.NONE;
  private int timeoutMs;
  private long submittedMs;
  private boolean isNew;
  private boolean readOnly;
  private boolean reportsReadOnly;

  Handshake(ClientSession session, SessionLoop loop, ClientLink link) {
    this.session = session;
    this.loop = loop;
    this.link = link;
  }

  /** The negotiated session timeout. */
  int timeoutMs() {
    return timeoutMs;
  }

  void process(JuteReader in) {
    loop.charge(session, SessionLoop.CONNECTION_BYTES);
    ConnectRequest request;
    try {
      request = ConnectRequest.read(in);
    } catch (MalformedRecordException e) {
      link.refuse("a handshake that can't be read: " + e.getMessage());
      return;
    }
    SessionSettings settings = loop.settings();
    timeoutMs =
        Math.max(
            settings.minSessionTimeoutMs(),
            Math.min(request.timeoutMs(), settings.maxSessionTimeoutMs()));
    if (loop.isPaused()) {
      postponed = request;
      session.awaitLeader();
    } else {
      begin(request);
    }
  }

  /** Continues a handshake that has waited for a leader. */
  void proceed() {
    ConnectRequest request = postponed;
    if (request != null && session.isOpen() && !loop.isPaused()) {
      postponed = null;
      begin(request);
    }
  }

  private void begin(ConnectRequest request) {
    long newest = loop.lastAppliedZxid();
    if (request.lastZxidSeen() > newest) {
      // On this server, the client would go back in time.
      link.refuse(
          String.format(
              Locale.ROOT,
              "a client that has seen zxid 0x%x, newer than this server's 0x%x",
              request.lastZxidSeen(),
              newest));
      return;
    }
    Serving serving = loop.serving();
    if (serving == Serving.NONE
        || serving == Serving.READ_ONLY && !Boolean.TRUE.equals(request.readOnly())
        || !passGate(request)) {
      link.closeAfterReplies();
      return;
    }
    String refusal =
        request.sessionId() == 0
            ? loop.admission()
                .admitSession(
                    session.tenant(), loop.sessionCount(), loop.loopCount(), loop.nowNanos())
            : loop.admission().admitRenewal(request.sessionId(), loop.nowNanos());
    if (refusal != null) {
      link.refuse(refusal);
      return;
    }

    loop.count(SessionFigure.CONNECTION_REQUESTS, 1);
    readOnly = serving == Serving.READ_ONLY;
    reportsReadOnly = request.readOnly() != null;

    submittedMs = loop.nowNanos() / 1_000_000;
    binding = link.sessionBinding();
    isNew = request.sessionId() == 0;
    if (isNew) {
      session.connecting(binding.newId(loop.newSessionId(), session.ids()));
      session.requests().submit(0, new Request.CreateSession(timeoutMs), 0, loop.nowNanos());
    } else if (binding.permits(request.sessionId(), request.passwd(), session.ids())) {
      loop.count(SessionFigure.RENEWALS, 1);
      session.connecting(request.sessionId());
      session
          .requests()
          .submit(Submission.renewal(session, session.reader(), timeoutMs, loop.nowNanos()));
    } else {
      respond(false);
    }
  }

  private boolean passGate(ConnectRequest request) {
    ClientGate gate = loop.admission().gate();
    long nowMs = loop.nowNanos() / 1_000_000;
    long id = request.sessionId();
    if (!gate.isClosed(nowMs)) {
      return true;
    }
    if (id == 0) {
      // A client's first identity is its address.
      return Arrays.equals(request.passwd(), ConnectRequest.onlyAttemptPassword())
          || gate.admitNewSession(session.ids().get(0).id(), timeoutMs, nowMs);
    }
    // Another member would end a local session.
    return !gate.wasReleased(id) && loop.look(tree -> tree.sessionTimeoutMs(id) == null)
        || gate.admitRenewal(id, timeoutMs, nowMs);
  }

  /**
   * The replica has created or renewed the session.
   *
   * @param handle null if the session has expired
   */
  void answered(boolean isLost, SessionExpiry.@Nullable Handle handle) {
    if (session.isClosed()) {
      // The first detach came before the replica knew that the session is this connection's.
      loop.detach(session);
    } else if (isLost) {
      link.close();
    } else if (handle != null && loop.mayHaveExpired(submittedMs, timeoutMs)) {
      link.reportClosing("a handshake that has taken longer than its session timeout");
      link.close();
    } else if (session.isHandshaking()) {
      if (handle != null) {
        session.connected(handle);
      }
      respond(handle != null);
      loop.ready(session);
    }
  }

  private void respond(boolean granted) {
    long id = session.sessionId();
    JuteWriter writer = session.beginReply();
    new ConnectResponse(
            0,
            granted ? timeoutMs : 0,
            granted ? id : 0,
            granted ? binding.password(id, session.ids()) : new byte[SessionPassword.LENGTH],
            reportsReadOnly ? readOnly : null)
        .write(writer);
    session.endReply(writer);
    link.greeted(isNew, granted);
    if (!granted) {
      link.closeAfterReplies();
    }
  }
}

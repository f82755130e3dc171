package conclave.compat;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Runs the script of one seed against one server. Several sessions take turns, and some of them end
 * or move to another connection. Only one batch of requests is in flight at a time, so that the
 * result depends only on the seed.
 */
final class DifferentialRun {
  private static final int SESSIONS = 3;

  /** The server closes the connection after UNIMPLEMENTED and AUTHFAILED. */
  private static final Set<Integer> CLOSING = Set.of(-6, -115);

  private final ServerProcess server;
  private final Random random;
  private final RandomRequests requests;
  private final Transcript transcript;
  private final List<Wire> wires = new ArrayList<>();
  private final List<String> lines = new ArrayList<>();
  private final boolean damaging;
  private int sessionCount;

  private DifferentialRun(ServerProcess server, long seed, String root, boolean damaging)
      throws IOException {
    this.server = server;
    this.damaging = damaging;
    this.random = new Random(seed);
    this.requests = new RandomRequests(random, root, seed % 2 == 0);
    try (Wire first = Wire.session(server)) {
      this.transcript = new Transcript(first.ok(Requests.create(root)).zxid());
      first.endSession();
    }
    for (int i = 0; i < SESSIONS; i++) {
      wires.add(open());
    }
  }

  /** Runs the seed's script and returns a transcript. */
  static List<String> run(ServerProcess server, long seed, int steps) throws IOException {
    return run(new DifferentialRun(server, seed, "/seed" + seed, false), steps);
  }

  /** Like {@link #run}, but every other step sends a damaged request. */
  static List<String> runDamaged(ServerProcess server, long seed, int steps) throws IOException {
    return run(new DifferentialRun(server, seed, "/damaged" + seed, true), steps);
  }

  private static List<String> run(DifferentialRun run, int steps) throws IOException {
    try {
      for (int step = 0; step < steps; step++) {
        run.step(step);
      }
      for (Wire wire : run.wires) {
        wire.endSession();
      }
    } finally {
      for (Wire wire : run.wires) {
        wire.close();
      }
    }
    return run.lines;
  }

  private void step(int step) throws IOException {
    int who = random.nextInt(SESSIONS);
    int dice = random.nextInt(100);
    if (dice == 0) {
      end(step, who);
    } else if (dice == 1) {
      resume(step, who);
    } else {
      batch(step, who);
    }
    for (int other = 0; other < SESSIONS; other++) {
      settle(step, other, dice == 0);
    }
  }

  private void end(int step, int who) throws IOException {
    Wire old = wires.get(who);
    Request end = new Request(Requests.CLOSE_SESSION, new byte[0], "closeSession");
    old.send(end);
    record(step, who, end.label(), transcript.reply(end, old.reply()));
    record(step, who, end.label(), old.closedByServer() ? "closed" : "open");
    old.close();
    wires.set(who, open());
  }

  private void resume(int step, int who) throws IOException {
    Wire old = wires.get(who);
    old.close();
    Wire next = Wire.open(server);
    Session session = next.shake(Handshake.resume(old.session()));
    wires.set(who, next);
    record(step, who, "resume", "same session: " + (session.id() == old.session().id()));
  }

  private void batch(int step, int who) throws IOException {
    Wire wire = wires.get(who);
    List<Request> batch = new ArrayList<>();
    int count = random.nextInt(damaging ? 3 : 5);
    for (int i = 0; i < count; i++) {
      batch.add(requests.next(transcript.baseZxid()));
    }
    if (count == 0) {
      batch.add(damaging ? requests.damaged(transcript.baseZxid()) : requests.alone());
    }
    try {
      for (Request request : batch) {
        wire.send(request);
      }
      int answered = 0;
      while (answered < batch.size()) {
        Incoming incoming = wire.next();
        if (incoming instanceof Incoming.Reply reply) {
          Request request = batch.get(answered++);
          record(step, who, request.label(), transcript.reply(request, reply));
          if (count == 0 && CLOSING.contains(reply.err())) {
            // Waits for the server to close the connection, so that the next request isn't answered
            // by chance.
            record(step, who, request.label(), wire.closedByServer() ? "closed" : "open");
            resume(step, who);
          }
        } else {
          record(step, who, "", transcript.event((Incoming.Event) incoming));
        }
      }
    } catch (EOFException | SocketException closed) {
      record(step, who, batch.toString(), "closed");
      resume(step, who);
    }
  }

  /** Waits for pending events. */
  private void settle(int step, int who, boolean unordered) throws IOException {
    Wire wire = wires.get(who);
    List<String> events = new ArrayList<>();
    try {
      wire.send(Requests.exists("/", false));
      while (wire.next() instanceof Incoming.Event event) {
        events.add(transcript.event(event));
      }
    } catch (EOFException | SocketException closed) {
      record(step, who, "", "closed");
      resume(step, who);
    }
    if (unordered) {
      // The ephemerals of a closed session are deleted in no particular order.
      Collections.sort(events);
    }
    events.forEach(event -> record(step, who, "", event));
  }

  private Wire open() throws IOException {
    Wire wire = Wire.session(server);
    transcript.nameSession(wire.session().id(), "S" + sessionCount++);
    return wire;
  }

  private void record(int step, int who, String request, String answer) {
    lines.add("#" + step + " s" + who + " " + request + " → " + answer);
  }
}

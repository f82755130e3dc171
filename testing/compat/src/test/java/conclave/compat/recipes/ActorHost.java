package conclave.compat.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.SessionState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/**
 * Runs one actor's {@code main} after another in a process. A line on standard input names the
 * class, the session timeout and the arguments; the answer is {@code idle} when it has returned.
 * Processes are reused because starting a JVM and loading its classes takes long.
 */
final class ActorHost {
  static final String IDLE = "idle";

  private static final String SESSION_MS = "actor.sessionMs";

  private ActorHost() {}

  public static void main(String[] ignored) throws Exception {
    for (String line = readLine(); !line.isEmpty(); line = readLine()) {
      String[] words = line.split(" ", 3);
      System.setProperty(SESSION_MS, words[1]);
      Class.forName(words[0])
          .getMethod("main", String[].class)
          .invoke(null, (Object) words[2].split(" "));
      System.out.println(IDLE);
      System.out.flush();
    }
    System.exit(0);
  }

  /** The actor's client, which prints {@code session ID} for each new session. */
  static ConclaveClient connect(String servers) {
    ClientOptions options =
        ClientOptions.defaults().withSessionTimeoutMs(Integer.getInteger(SESSION_MS));
    ConclaveClient client = ConclaveClient.connect(servers, options).join();
    client.onSession(event -> {
      if (event.state() == SessionState.CONNECTED) {
        say(event.sessionId());
      }
    });
    say(client.sessionId());
    return client;
  }

  private static void say(long sessionId) {
    System.out.println("session " + sessionId);
    System.out.flush();
  }

  /** Reads one line without buffering more, because the next line is for the actor. */
  private static String readLine() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = System.in.read(); next >= 0 && next != '\n'; next = System.in.read()) {
      line.write(next);
    }
    return line.toString(UTF_8);
  }
}

package conclave.releases;

import static org.awaitility.Awaitility.await;

import conclave.admin.connection.FourLetterWord;
import conclave.server.ConclaveServer;
import conclave.testkit.TestEnsemble;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/** The labels of the four-letter words {@code ensm} and {@code secu}, which commands parse. */
final class AddedWords implements Surface {
  private static final String LEADER_TIMEOUT = "Leader timeout";

  /** Whether these appear depends on the machine or on the moment. */
  private static final Set<String> OCCASIONAL =
      Set.of("Warning", "Disk hangs", "Cut off", LEADER_TIMEOUT);

  @Override
  public String fileName() {
    return "words.txt";
  }

  @Override
  public Facts observe(Set<String> subjects) throws Exception {
    Facts facts = Deployment.observe(AddedWords::describe);
    try (TestEnsemble ensemble = TestEnsemble.start(2, "leaderTimeoutMs=0")) {
      int port = ensemble.server(1).clientPort();
      ask(port, "ensm")
          .lines()
          .filter(line -> line.startsWith(LEADER_TIMEOUT))
          .forEach(line -> facts.add("ensm with leaderTimeoutMs=0", line));
      ensemble.stopMember(2);
      await().atMost(Duration.ofSeconds(60)).until(() -> ask(port, "ensm").contains("Last zxid: "));
      addLabels("ensm without a quorum", port, facts);
    }
    return facts;
  }

  private static Facts describe(Deployment deployment) throws IOException {
    Facts facts = new Facts();
    for (ConclaveServer server : deployment.servers()) {
      addLabels("ensm", server.clientPort(), facts);
      ask(server.clientPort(), "secu").lines().forEach(line -> facts.add("secu", finding(line)));
    }
    return facts;
  }

  /** Adds the labels of the answer to {@code ensm}. */
  static void addLabels(String subject, int port, Facts facts) throws IOException {
    ask(port, "ensm")
        .lines()
        .map(line -> line.split(": ")[0])
        .filter(label -> !OCCASIONAL.contains(label))
        .forEach(label -> facts.add(subject, label));
  }

  /** Omits the fourth and fifth fields, which are sentences. */
  private static String finding(String line) {
    String[] fields = line.split("\t", -1);
    return "level=%s port=%s address=%s gives=%s"
        .formatted(fields[0], fields[1], fields[2].replaceAll("\\S+:\\d+", "HOST:PORT"), fields[5]);
  }

  static String ask(int port, String word) throws IOException {
    return FourLetterWord.ask("127.0.0.1", port, null, word, 30_000);
  }
}

package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.console.Console;
import conclave.testkit.TestEnsemble;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

@Timeout(300)
class ConsoleKeysTest {
  @Test
  @Tag("full")
  void keysComeFromAnotherMemberWhileTheNamedOneIsDown() throws Exception {
    try (TestEnsemble ensemble = TestEnsemble.start(3, "etcdClientPort=0")) {
      long down = ensemble.followers().get(0);
      String url = ensemble.etcdEndpoint(down);
      RawEtcd.at(url).put("a", "kept", 0);
      String[] arguments = {"--port=0", "--admin=off", "--etcd=" + url, ensemble.connectString()};
      ensemble.stopMember(down);
      try (Console console = CommandLine.populateCommand(new ConsoleCommand(), arguments).open()) {
        HttpResponse<String> answer =
            HttpClient.newHttpClient()
                .send(
                    HttpRequest.newBuilder(URI.create(console.url() + "api/v1/key?key=a")).build(),
                    HttpResponse.BodyHandlers.ofString());
        assertThat(answer.body()).contains("\"data\":\"kept\"");
      }
    }
  }
}

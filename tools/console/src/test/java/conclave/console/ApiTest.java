package conclave.console;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.console.web.Fields;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.harness.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The API in front of Conclave. */
class ApiTest implements ZnodeContract, PermissionContract, CoordinationContract, ProgramsContract {
  @AutoClose private static final Fixture FIXTURE = new Fixture();

  @Override
  public Api api() {
    return FIXTURE.api;
  }

  @Test
  void theOverviewHasTheVerdictOfStatus() throws Exception {
    Await.until("a sample", () -> api().get("overview").json().object("status").isTrue("quorum"));
    assertThat(api().get("overview").json().object("status").object("verdict").has("level"))
        .isTrue();
  }

  @Test
  void namesAndKeysHaveANaturalOrderAcrossPages() {
    List<String> names = List.of("n01", "n1", "n2", "n2x", "n10", "n99999999999999999999", "o");
    for (String name : names) {
      api().create("/natural/" + name, "");
      api().post("key?key=natural/" + name, "").ok();
    }
    assertThat(
            ZnodeContract.allPages(
                api(), "children/natural?order=natural&limit=3", "children", "name"))
        .isEqualTo(names);
    assertThat(api().get("children/natural").column("children", "name"))
        .isEqualTo(names.stream().sorted().toList());
    assertThat(
            api().get("keys?prefix=natural/&order=natural&after=n1&limit=3").json().list("names"))
        .isEqualTo(names.subList(2, 5));
  }

  @Test
  void theManualsProxyOutwaitsTheLongestWaitForALock() throws IOException {
    Matcher timeout =
        Pattern.compile("proxy_read_timeout (\\d+)m;")
            .matcher(Files.readString(Path.of("../../docs/operate/console.md")));
    assertThat(timeout.find()).isTrue();
    assertThat(TimeUnit.MINUTES.toMillis(Long.parseLong(timeout.group(1))))
        .isGreaterThan(Limits.WAIT_MS + Limits.REQUEST_MS);
  }

  @Test
  void theServedDocumentNamesEveryProblem() {
    Fields problem =
        api().get("openapi.json").json().object("components").object("schemas").object("Problem");
    assertThat(problem.object("properties").object("code").list("enum"))
        .isEqualTo(Arrays.stream(Kind.values()).map(Kind::code).toList());
  }
}

package conclave.console;

import static conclave.console.Fixture.base64;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.client.Transaction;
import conclave.harness.ChildServer;
import conclave.protocol.CreateMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WindowType;

/** The pages in Chromium, below a proxy's sub-path. */
@Tag("full")
class PagesTest {
  private static final String MARKUP = "<img src=x onerror=alert(1)>";
  private static final String CONFIG =
      """
      {
        "url": "jdbc:postgresql://db1.example.com/billing",
        "pool": {"min": 4, "max": 32, "idleTimeoutMs": 60000},
        "replicas": ["db2.example.com", "db3.example.com"],
        "readOnly": false
      }\
      """;

  @TempDir private static Path home;
  private static ThreeServers ensemble;
  private static Browser browser;
  private static Api api;

  @BeforeAll
  static void start() throws IOException {
    ensemble = new ThreeServers(home);
    browser = new Browser(home.resolve("profile"));
    api = ensemble.api;
  }

  @AfterAll
  static void stop() {
    try (ThreeServers servers = ensemble) {
      browser.close();
    }
  }

  @AfterEach
  void noScriptHasFailed() {
    assertThat(browser.errors()).isEmpty();
  }

  private static Browser open(String view) {
    return browser.open(ensemble.proxy.url() + "#/" + view);
  }

  /** The archive is one member's, which may lag. */
  private static Browser openHistory(String path, String expected) {
    browser.until(
        "the log has the change",
        () -> api.get("history" + path + "?recursive").text().contains(expected));
    return open("history?path=" + path);
  }

  @Test
  void theOverviewContinuesWithoutTheLeaderAndWithoutAQuorum() throws Exception {
    browser.driver.executeCdpCommand("Network.clearBrowserCache", Map.of());
    open("overview").sees("3 of 3", "follower").has("canvas");
    // The answers of the API grow with the age of the console, and so with the order of the tests.
    long bytes =
        (Long)
            browser.driver.executeScript(
                "return performance.getEntries().filter(({name}) => !name.includes('/api/')).reduce((sum, each) => sum + (each.decodedBodySize ?? 0), 0)");
    System.out.println("First page without compression: " + bytes + " bytes");
    assertThat(bytes).isBetween(100_000L, 300_000L);
    List<ChildServer> servers = ensemble.servers;
    ChildServer leader = servers.stream().filter(ChildServer::isLeader).findFirst().orElseThrow();
    ChildServer second = servers.get((servers.indexOf(leader) + 1) % 3);
    leader.kill();
    browser
        .sees("unreachable", "2 of 3", "Leader 127")
        .lacks("Leader " + leader.connectString())
        .inspect("overview-failover");
    second.kill();
    browser.sees("No quorum");
    open("overview")
        .sees("No quorum", "not serving", "Next step", "conclave recover")
        .inspect("overview-no-quorum");
    leader.startAgain();
    second.startAgain();
    browser
        .sees("3 of 3")
        .lacks("unreachable")
        .lacks("not serving")
        .until(
            "the console has reconnected",
            () -> api.get("znodes/?consistency=linearizable").status() == 200);
  }

  @Test
  @Tag("slow")
  void chartsFillUnderLoadInBothThemes() throws Exception {
    try (Traffic steady = new Traffic(ensemble.servers.get(0), "127.0.0.4", 40)) {
      String recent = "overview?afterMs=" + System.currentTimeMillis();
      browser.resize(1280, 1000);
      open("overview").until("some points", () -> api.get(recent).json().list("points").size() > 6);
      try (Traffic burst = new Traffic(ensemble.servers.get(1), "127.0.0.5", 60)) {
        browser.until("more points", () -> api.get(recent).json().list("points").size() > 12);
      }
      browser
          .until("more points", () -> api.get(recent).json().list("points").size() > 18)
          .sees("Znodes: p99 of latency", "Disk: p99 of a sync")
          .inspect("overview")
          .click("Dark")
          .inspect("overview-dark")
          .click("Light")
          .resize(1280, 800);
    }
  }

  @Test
  @Tag("slow")
  void dataIsBrowsedSearchedAndFollowed() throws Exception {
    api.create("/apps/billing/database", CONFIG);
    for (String path :
        List.of(
            "billing/features.yaml",
            "billing/rate-limits",
            "checkout/database",
            "search/shards/0")) {
      api.create("/apps/" + path, "enabled: true\n");
    }
    open("data")
        .click("apps")
        .click("billing")
        .click("database")
        .sees("idleTimeoutMs")
        .has(".ace_variable")
        .inspect("data");
    browser.press(Keys.ARROW_DOWN, Keys.ENTER).sees("enabled: true");
    api.put("znodes/apps/billing/features.yaml", "enabled: live").ok();
    browser.sees("enabled: live").click("Pause").sees("Resume").click("Hex").sees("65 6e 61");
    api.create("/apps/while-paused", "");
    browser.click("Dark").resize(390, 800);
    browser.inspect("data-narrow").click("Light").resize(1280, 800);
    assertThat(browser.text()).doesNotContain("while-paused");
    browser.click("Resume").sees("while-paused");
    browser
        .press("/", "DB3.example", Keys.ENTER)
        .sees("No match")
        .click("Also search values")
        .click("/apps/billing/database")
        .sees("idleTimeoutMs")
        .inspect("search");
  }

  @Test
  void theSecondEditorIsWarnedAndOtherBytesStay() throws Exception {
    api.create("/shared", "\ufeffä=1\r\nb=2 \nc=3\r");
    String secondTab =
        open("data?path=/shared")
            .edit("second")
            .click("Review…")
            .sees("+ ä=1second")
            .driver
            .getWindowHandle();
    browser.driver.switchTo().newWindow(WindowType.TAB);
    open("data?path=/shared").edit("first").click("Review…").confirm("Save").driver.close();
    browser.driver.switchTo().window(secondTab);
    browser
        .click("Save")
        .sees("has changed since you read it")
        .inspect("review")
        .confirm("Cancel")
        .sees("while you were editing", "+ ä=1first")
        .inspect("conflict");
    assertThat(api.data("/shared")).isEqualTo("\ufeffä=1first\r\nb=2 \nc=3\r");
    browser.click("Review…").confirm("Overwrite");
    assertThat(api.data("/shared")).startsWith("\ufeffä=1second\r\n");
  }

  @Test
  @Tag("slow")
  void aSubtreeIsDeletedAndRestoredFromTheHistory() throws Exception {
    api.create("/payments/database", CONFIG);
    api.create("/payments/limits/daily", "5000");
    api.put("znodes/payments/database", CONFIG.replace("32", "64")).ok();
    open("data?path=/payments/limits")
        .click("Delete…")
        .sees("2 znodes")
        .has("dialog .primary:disabled")
        .type("[name=confirmation]", "limits")
        .inspect("delete")
        .confirm("Delete 2 znodes");
    openHistory("/payments", "\"/payments/limits\",\"before\":{")
        .sees("deleted", "2 znodes")
        .inspect("history")
        .click("Undo…")
        .inspect("undo")
        .confirm("Write 2 changes")
        .sees("2 of 2 changes written");
    assertThat(api.data("/payments/limits/daily")).isEqualTo("5000");
  }

  @Test
  @Tag("slow")
  void aLockLeadsToItsHoldersSession() throws Exception {
    Fixture.call(ensemble.etcd, "lease/grant", "ID", "7587869753155523854", "TTL", 600);
    Fixture.call(
        ensemble.etcd,
        "election/campaign",
        "name",
        base64("/patroni/leader"),
        "value",
        base64("postgres-1"),
        "lease",
        "7587869753155523854");
    showsCoordination(api, () -> open("coordination").sees("postgres-1"), "coordination-recipes");
    open("coordination")
        .click("0x" + Long.toHexString(7587869753155523854L))
        .lacks("Services")
        .sees("of 600 s")
        .inspect("lease");
  }

  private static void showsCoordination(Api api, Supplier<Browser> page, String screenshot)
      throws IOException {
    List<Api> workers = List.of(api.inSession(), api.inSession());
    for (int i = 1; i <= 2; i++) {
      workers.get(i - 1).put("elections/elections/scheduler?waitMs=0", "scheduler-" + i).ok();
      workers
          .get(i - 1)
          .put(
              "services/services/billing/" + i,
              Api.json("{'address':'app" + i + ".example.com','port':8443}"))
          .ok();
    }
    api.post("znodes/queues/mail/qn-?parents&mode=persistent-sequential", "").ok();
    workers.get(0).put("locks/locks/invoices", "worker-1").ok();
    var waiting =
        CompletableFuture.runAsync(
            () -> workers.get(1).put("locks/locks/invoices?waitMs=600000", "worker-2").ok());
    page.get()
        .sees("1 waiting")
        .toggle("/locks/invoices")
        .toggle("/elections/scheduler")
        .sees(
            "holder",
            "waiting",
            "worker-2",
            "standby",
            "app2.example.com:8443",
            "/queues/mail",
            "127.0.0.1:")
        .inspect(screenshot)
        .toggle("/elections/scheduler")
        .lacks("standby");
    browser
        .click(workers.get(0).put("session", "").json().text("id"))
        .sees("Connected since", "/locks/invoices/_c_");
    workers.get(0).delete("session").ok();
    waiting.join();
    workers.get(1).delete("session").ok();
  }

  @Test
  @Tag("slow")
  void aSlowedTenantIsShownWithTheReason() throws Exception {
    api.create(
        "/zookeeper/quota/zookeeper/clients/ip:127.0.0.3/zookeeper_limits",
        "operationsPerSecond=50");
    try (Traffic busy = new Traffic(ensemble.servers.get(0), "127.0.0.2", 20);
        Traffic limited = new Traffic(ensemble.servers.get(1), "127.0.0.3", 100)) {
      open("clients")
          .sees("by its limits", "127.0.0.2:")
          .inspect("clients")
          .click(busy.session())
          .sees("/worker-", "/zookeeper/config")
          .inspect("session");
    }
  }

  @Test
  void securityNamesOpenPortsAndTheirCures() throws Exception {
    open("security")
        .sees(
            "Data is exposed only to programs on the same machine.",
            "clientPort",
            "remove clientPort")
        .inspect("security");
    assertThat(browser.driver.findElements(By.tagName("table"))).as("equal members").hasSize(1);
  }

  @Test
  void markupStaysTextOnEveryPage() throws Exception {
    api.create("/markup", "");
    String name = MARKUP + " 100% #?+";
    open("data?path=/markup")
        .click("New…")
        .type("[name=name]", name)
        .type("[name=body]", MARKUP)
        .inspect("create")
        .confirm("Create")
        .sees("/markup/" + name)
        .has(".ace_line");
    Api session = api.inSession();
    session.put("locks/markup/" + Api.encode(name), MARKUP).ok();
    // Markup that was rendered would be missing in the text, and its script would log a violation.
    browser.click("Delete…").sees("Delete " + name).inspect("markup");
    open("data?text=onerror").sees("/markup/" + name);
    open("data?path=/" + Api.encode(MARKUP)).sees(MARKUP + " does not exist");
    open("coordination?path=/markup")
        .toggle("/markup/" + name)
        .sees("holder")
        .inspect("markup-coordination")
        .click(session.put("session", "").json().text("id"))
        .sees(name + "/_c_")
        .inspect("markup-client");
    openHistory("/markup", MARKUP).sees("+ " + MARKUP, name).inspect("markup-history");
    session.delete("session").ok();
    api.delete("subtrees/markup").ok();
  }

  @Test
  @Tag("slow")
  void keysAreCreatedEditedAndDeleted() throws Exception {
    open("data?store=keys")
        .click("New…")
        .type("[name=name]", "/registry/" + MARKUP)
        .type("[name=body]", "a")
        .confirm("Create")
        .edit("b")
        .click("Review…")
        .confirm("Save")
        .sees(MARKUP)
        .inspect("keys");
    assertThat(api.get("key?key=/registry/" + Api.encode(MARKUP)).json().text("data"))
        .isEqualTo("ab");
    browser
        .click("registry/")
        .sees("Keys with this prefix")
        .click("Delete…")
        .confirm("Delete 1 key")
        .lacks("registry/");
    open("history?store=keys").sees("+ ab");
  }

  @Test
  @Tag("slow")
  void aSubtreeIsCopiedLimitedAndProtected() throws Exception {
    api.create("/team/a", "value");
    Path file = home.resolve("profile/team.json");
    open("data?path=/team")
        .click("Export…")
        .confirm("Download")
        .until("the download", () -> Files.exists(file));
    browser
        .click("Import…")
        .type("[type=file]", file.toString())
        .sees("The name is taken")
        .type("[name=target]", Keys.END, "-copy")
        .sees("/team-copy/a")
        .inspect("import")
        .click("Import")
        .confirm("Show")
        .sees("/team-copy");
    assertThat(api.data("/team-copy/a")).isEqualTo("value");
    browser
        .click("Quota")
        .click("Change…")
        .type("[name=countHardLimit]", "5")
        .confirm("Save")
        .sees("Znodes, hard")
        .inspect("quota");
    browser
        .click("Log in")
        .type("[name=user]", "ops")
        .type("[name=password]", "p")
        .inspect("login")
        .confirm("Log in")
        .sees("digest:ops");
    browser
        .click("ACL")
        .sees("anyone")
        .click("Change…")
        .click("my login")
        .inspect("acl")
        .confirm("Save")
        .sees(Fixture.digest("ops:p"));
    browser.click("Log out").sees("Permission denied").lacks("ops:").inspect("denied");
    api.as("ops:p").delete("subtrees/team-copy").ok();
  }

  @Test
  @Tag("slow")
  void dataAndCoordinationWorkWithZooKeeper() throws Exception {
    try (ApacheServer apache = new ApacheServer(home.resolve("apache"))) {
      browser.open(apache.api.url()).sees("standalone").click("Data").sees("zookeeper");
      apache.api.create("/live", "a");
      browser.click("live").sees("/live").edit("b").click("Review…").confirm("Save");
      assertThat(apache.api.data("/live")).isEqualTo("ab");
      showsCoordination(apache.api, () -> browser.click("Coordination"), "zookeeper");
    }
  }

  @Test
  @Tag("slow")
  void unusualValuesAndNamesAreEditedInPlace() throws Exception {
    String large = "first\n" + "a line of a large value\r\n".repeat(40_000);
    api.create("/odd/large", large);
    api.create("/odd/dubbo%3A%2F%2Fapp%3Fv%3D1", "{\"id\":9007199254740993}");
    api.send("POST", "znodes/odd/binary", new byte[] {-1, 0}).ok();
    open("data?path=/odd/large").edit("!").click("Review…").confirm("Save");
    assertThat(api.data("/odd/large").equals(large.replace("first", "first!"))).isTrue();
    browser
        .click("binary")
        .sees("Binary data")
        .edit(" 7")
        .sees("two hexadecimal")
        .press("f")
        .sees("Editing.");
    browser
        .click("dubbo%3A%2F%2Fapp%3Fv%3D1")
        .sees("dubbo://app?v=1", "9007199254740993")
        .has(".ace_variable");
    browser
        .type(".editor textarea", Keys.chord(Keys.CONTROL, "f"))
        .has(".ace_search")
        .inspect("dubbo");
    browser.click("binary").click("Review…").confirm("Save");
    assertThat(api.get("znodes/odd/binary?raw").bytes()).containsExactly(-1, 0, 127);
    assertThat(
            browser.driver.executeScript(
                "return dispatchEvent(new Event('beforeunload', {cancelable: true}))"))
        .as("nothing is unsaved")
        .isEqualTo(true);
    api.delete("znodes/odd/binary").ok();
    browser.sees("/odd/binary does not exist").lacks("ff 00");
  }

  @Test
  @Tag("slow")
  void hiddenTabsLeaveConnectionsForFurtherTabs() {
    String first = browser.driver.getWindowHandle();
    for (int tab = 0; tab < 8; tab++) {
      browser.driver.switchTo().newWindow(WindowType.TAB);
      open("data").sees("zookeeper");
    }
    browser.driver.getWindowHandles().stream()
        .filter(tab -> !tab.equals(first))
        .forEach(tab -> browser.driver.switchTo().window(tab).close());
    browser.driver.switchTo().window(first);
  }

  @Test
  @Tag("slow")
  void aMillionZnodesAreBrowsedAndSearched() throws Exception {
    try (Fixture large = new Fixture();
        ConclaveClient client = large.connect()) {
      client.ensurePath("/wide").join();
      for (int batch = 0; batch < 1_000; batch++) {
        String parent = batch < 200 ? "/wide" : "/deep/" + batch;
        client.ensurePath(parent).join();
        Transaction transaction = client.transaction();
        IntStream.range(1_000 * batch, 1_000 * (batch + 1))
            .forEach(i ->
                transaction.create(parent + "/n" + (1_000_000 + i), null, CreateMode.PERSISTENT));
        transaction.commit().join().orThrow();
      }
      browser
          .open(large.api.url() + "#/data")
          .click("wide")
          .sees("1–100 of 200,000")
          .click("Next page")
          .sees("n1000199")
          .inspect("large");
      browser.type(".pager input", "n1199999").click("n1199999").sees("/wide/n1199999");
      long startNanos = System.nanoTime();
      browser
          .press("/", "n1199998", Keys.ENTER)
          .sees("1 hit in 1,000,", "/wide/n1199998")
          .lacks("Searching");
      System.out.println("Search: " + Duration.ofNanos(System.nanoTime() - startNanos));
    }
  }
}

package conclave.console;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.ChildServer;
import conclave.harness.Delays;
import conclave.harness.Incidents;
import conclave.server.ConclaveServer;
import conclave.server.config.ZooCfg;
import conclave.server.loop.FatalErrorHandler;
import conclave.storage.Disk;
import conclave.storage.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;

/**
 * The incidents that begin the troubleshooting page, on three servers, in Chromium. The overview
 * names each cause, and one click leads to its details.
 */
@Tag("full")
class IncidentsTest {
  private static final String SLOW = "slow-disk";

  @TempDir private static Path home;
  private static ThreeServers ensemble;
  private static Browser browser;
  private static ChildServer follower;

  /** A server whose syncs are slow while a file exists. */
  static final class WithSlowDisk {
    public static void main(String[] args) throws Exception {
      Path config = Path.of(args[0]);
      Disk disk =
          Delays.before(
              "force",
              () -> Files.exists(config.resolveSibling(SLOW)) ? 200 : 0,
              Disk.class,
              new RealDisk());
      FatalErrorHandler exit = (code, what, cause) -> System.exit(code);
      ConclaveServer.start(ZooCfg.load(config, Map.of()), exit, disk);
    }
  }

  @BeforeAll
  static void start() throws IOException {
    ensemble = new ThreeServers(home, WithSlowDisk.class);
    browser = new Browser(home.resolve("profile"));
    browser.resize(1280, 1000);
    follower =
        ensemble.servers.stream().filter(server -> !server.isLeader()).findFirst().orElseThrow();
    overview().sees("3 of 3");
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

  private static Browser overview() {
    return browser.open(ensemble.proxy.url() + "#/overview");
  }

  private static Browser follow(String cause) throws IOException {
    overview().sees(cause).inspect("incident-overview");
    return browser.until(
        cause + " is clicked",
        () -> {
          browser
              .driver
              .findElement(By.xpath("//li[@class='cause']/a[contains(., '" + cause + "')]"))
              .click();
          return true;
        });
  }

  @Test
  void clientPollsAHugeListAndGetsAQuota() throws IOException {
    Incidents.pollHugeList(follower.port());
    follow("(crawler): getChildren of /inventory/items")
        .sees("Hot paths in", "crawler", "Limit…")
        .inspect("traffic");
    browser
        .click("Limit…")
        .type("[name=operationsPerSecond]", "90000")
        .inspect("traffic-limit")
        .confirm("Save");
    String limits = "/zookeeper/quota/zookeeper/clients/ip:127.0.0.1/zookeeper_limits";
    assertThat(ensemble.api.data(limits)).isEqualTo("operationsPerSecond=90000");
    browser.click("Limit…").type("[name=bytesPerSecond]", "900000000").confirm("Save");
    assertThat(ensemble.api.data(limits))
        .isEqualTo("operationsPerSecond=90000,bytesPerSecond=900000000");
    browser.resize(400, 800);
    browser.inspect("traffic-narrow").resize(1280, 1000);
  }

  @Test
  void applicationLeaksZnodes() throws IOException {
    Incidents.leakZnodes(follower.port());
    follow("/scheduler/tasks grew by 3,001 znodes")
        .sees("(scheduler)", "+3,001 in")
        .inspect("traffic-growth");
    browser.click("Set…").sees("Quota of /");
  }

  @Test
  void oneDiskIsSlow() throws IOException {
    Path slow = Files.createFile(follower.configFile().resolveSibling(SLOW));
    browser.until(
        "three syncs were slow",
        () -> {
          Incidents.write(follower.port(), 3);
          return ensemble.api.get("activity").column("causes", "kind").contains("slow_disk");
        });
    Files.delete(slow);
    follow("slow syncs of the log")
        .sees("What happened", "Slow disk", follower.connectString())
        .inspect("traffic-events");
    browser.click("Slow requests").sees("Slow requests").inspect("traffic-slow");
    browser.until(
        "a sample of the overview has both events",
        () ->
            ensemble
                .api
                .get("overview")
                .column("events", "kind")
                .containsAll(List.of("slow_disk", "election")));
  }

  @Test
  void clientPausesAndLosesItsLock() throws IOException {
    Incidents.pauseWithLock(follower.port(), 4_000);
    follow("(worker) lost /locks/payments/lock-")
        .sees("Deleted with it", "connected, but silent for 4 s")
        .inspect("traffic-ended");
    browser.driver.findElement(By.cssSelector("td a")).click();
    browser.sees("The session has ended", "worker").inspect("session-ended");
  }

  @Test
  void clientDeletesASubtreeAndLeaves() throws IOException {
    Incidents.deleteSubtree(follower.port());
    browser.until(
        "the log has it", () -> ensemble.api.get("history/config").text().contains("\"delete\""));
    follow("(cleanup) deleted /config, with 14 znodes")
        .sees("14 znodes", "cleanup", "Undo…")
        .inspect("history-deletion");
  }
}

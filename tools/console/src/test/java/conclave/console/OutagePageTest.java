package conclave.console;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.harness.ChildServer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.WindowType;

/** Each page is open in a window of its own while two of three servers are killed. */
@Tag("slow")
class OutagePageTest {
  private static final Map<String, String> TEXT_BY_VIEW =
      Map.of(
          "overview", "3 of 3",
          "traffic", "Hot",
          "data?path=/shop", "stock",
          "coordination", "worker-1",
          "clients", "Connected for",
          "history?path=/shop", "worker-1",
          "security", "Cure");

  @Test
  void oldDataIsDimmedAndDatedAndItsClocksStop(@TempDir Path home) throws Exception {
    try (ThreeServers ensemble = new ThreeServers(home);
        Browser browser = new Browser(home.resolve("profile"));
        ConclaveClient holder =
            ConclaveClient.connect(ensemble.servers.get(0).connectString()).join()) {
      new Programs(holder, "").ephemeral("/shop/stock/lock-0000000001", "worker-1");
      Map<String, String> windows = new LinkedHashMap<>();
      TEXT_BY_VIEW.forEach((view, text) -> {
        browser.driver.switchTo().newWindow(WindowType.WINDOW);
        browser.resize(1280, 800);
        browser.open(ensemble.api.url() + "#/" + view).sees(text);
        windows.put(view.replaceFirst("\\?.*", ""), browser.driver.getWindowHandle());
      });
      List<ChildServer> killed = ensemble.servers.subList(1, 3);
      killed.forEach(ChildServer::kill);

      browser.driver.switchTo().window(windows.get("coordination"));
      browser.sees("No quorum", "below is from");
      int ageSeconds = ageSeconds(browser);
      for (var window : windows.entrySet()) {
        browser.driver.switchTo().window(window.getValue());
        browser.sees("No quorum").lacks("whoAmI").lacks("did not answer");
        if (!window.getKey().matches("overview|traffic")) {
          browser.sees("below is from").has(".old");
        }
        browser.inspect("outage-" + window.getKey());
      }
      browser.driver.switchTo().window(windows.get("coordination"));
      assertThat(ageSeconds(browser)).isLessThanOrEqualTo(ageSeconds);
      browser.driver.switchTo().window(windows.get("security"));
      browser.open(ensemble.api.url() + "#/clients").sees("No quorum").lacks("whoAmI");

      browser.until(
          "the member counts the console's calls",
          () -> ensemble.api.get("activity").text().contains(" failed "));
      assertThat(ensemble.api.get("activity?withoutConsole").ok().text())
          .doesNotContain(" failed ");

      ensemble.servers.getFirst().kill();
      browser.sees("No member answers this console").lacks("accepts no changes");

      for (ChildServer server : ensemble.servers) {
        server.startAgain();
      }
      for (String window : windows.values()) {
        browser.driver.switchTo().window(window);
        browser.lacks("No quorum").lacks("below is from").has("main:not(:has(.old))");
      }
      assertThat(browser.errors()).isEmpty();
    }
  }

  private static int ageSeconds(Browser browser) {
    String line = browser.driver.findElement(By.tagName("summary")).getText();
    return Integer.parseInt(line.replaceFirst("(?s).*\\b(\\d+)\\Ws\\b.*", "$1"));
  }
}

package conclave.console;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.interactions.Actions;

@Tag("slow")
class TimeRangeTest extends PageFixture {
  private void awaitPoints(int count) {
    String recent = "overview?afterMs=" + System.currentTimeMillis();
    browser.until("more points", () -> api.get(recent).json().list("points").size() >= count);
  }

  @Test
  void aPeakOfErrorsLeadsToItsCause() throws Exception {
    browser.resize(1280, 900);
    open("overview").sees("Errors per second");
    awaitPoints(3);
    try (ConclaveClient client = fixture.connect()) {
      client.create("/billing", null, CreateMode.PERSISTENT, Acl.READ_ONLY).join().orThrow();
      IntStream.range(0, 5000)
          .mapToObj(i -> client.setData("/billing", null).exceptionally(refused -> null))
          .toList()
          .forEach(CompletableFuture::join);
    }
    awaitPoints(12);
    assertThat(api.get("overview").text()).containsPattern("\"failuresPerS\":[1-9]");

    WebElement plot = browser.driver.findElement(By.cssSelector(".u-over"));
    int width = plot.getSize().getWidth();
    new Actions(browser.driver)
        .moveToElement(plot, 5 - width / 2, 0)
        .clickAndHold()
        .moveByOffset(width - 20, 0)
        .release()
        .perform();
    browser
        .sees("Traffic in this range", "NOAUTH")
        .inspect("overview-range")
        .click("Traffic")
        .sees("Hot paths in this range", "/billing", "NOAUTH")
        .inspect("traffic-range");

    long hourAgoMs = System.currentTimeMillis() - 3_600_000;
    open("traffic?since=%s&until=%s".formatted(hourAgoMs, hourAgoMs + 60_000))
        .sees("No such traffic")
        .click("Overview")
        .sees("No charts for this range", "Nothing stands out")
        .click("24 h")
        .sees("NOAUTH", "known only for the last")
        .inspect("overview-day")
        .click("Other…")
        .inspect("range-dialog")
        .confirm("Show")
        .lacks("Other…");
  }

  @Test
  void memoryIsShownWithItsLimit() throws Exception {
    try (Fixture small = new Fixture("maxTreeBytes=2000000")) {
      small.api.send("POST", "znodes/large", new byte[300_000]).ok();
      browser.open(small.api.url()).sees("15 % of the limit, 2 MB").inspect("overview-limit");
      open("overview");
    }
  }
}

package conclave.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;

/** A headless Chromium that reaches only this machine. Each step waits until it is possible. */
final class Browser implements AutoCloseable {
  private static final int DEADLINE_MS = Integer.getInteger("conclave.browser.deadlineMs", 120_000);
  private static final Path SCREENSHOTS = Path.of("target/screenshots");

  final ChromeDriver driver;

  Browser(Path profile) throws IOException {
    ChromeOptions options = new ChromeOptions().setBinary(program("chromium"));
    options.addArguments(
        "--headless",
        "--disable-gpu",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--no-proxy-server",
        "--disable-dev-shm-usage",
        "--disable-lcd-text",
        "--hide-scrollbars",
        "--remote-debugging-pipe",
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
        "--user-data-dir=" + profile);
    if (Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0)) {
      options.addArguments("--no-sandbox");
    }
    options.setExperimentalOption(
        "prefs", Map.of("download.default_directory", profile.toString()));
    options.setScriptTimeout(Duration.ofMillis(DEADLINE_MS));
    driver =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(program("chromedriver"))
                .usingPort(FreePorts.next())
                .withTimeout(Duration.ofMillis(DEADLINE_MS))
                .build(),
            options);
    resize(1280, 800);
  }

  private static File program(String name) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(directory -> new File(directory, name))
        .filter(File::canExecute)
        .findFirst()
        .orElseThrow(() -> new AssertionError(name + " is not on the PATH"));
  }

  void resize(int width, int height) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  Browser open(String url) {
    driver.get("about:blank");
    driver.get(url);
    return this;
  }

  String text() {
    return (String) driver.executeScript("return document.body.innerText");
  }

  Browser sees(String... texts) {
    return until(
        "the page shows " + List.of(texts), () -> Stream.of(texts).allMatch(text()::contains));
  }

  Browser lacks(String text) {
    return until("the page lacks " + text, () -> !text().contains(text));
  }

  /** Clicks the first control with this text; in the dialog, if one is open. */
  Browser click(String label) {
    By control =
        By.xpath(
            "//*[self::button or self::a or self::label or self::option][not(@disabled)][ancestor::dialog or not(//dialog)]"
                + "[normalize-space()='%1$s' or bdi='%1$s' or @aria-label='%1$s']"
                    .formatted(label));
    return until(
        label + " is clicked",
        () -> {
          driver.findElement(control).click();
          return true;
        });
  }

  /** Opens or closes the line of a recipe. */
  Browser toggle(String path) {
    return until(
        "the line of " + path + " is clicked",
        () -> {
          driver.findElement(By.xpath("//summary[span/code='%s']".formatted(path))).click();
          return true;
        });
  }

  Browser type(String selector, CharSequence... keys) {
    return until(
        selector + " takes input",
        () -> {
          driver.findElement(By.cssSelector(selector)).sendKeys(keys);
          return true;
        });
  }

  Browser press(CharSequence... keys) {
    new Actions(driver).sendKeys(keys).perform();
    return this;
  }

  /** Begins to edit the value, and appends to its first line. */
  Browser edit(String text) {
    return click("Edit").has(".editor textarea:focus:not([readonly])").press(Keys.END, text);
  }

  Browser has(String selector) {
    return until(
        "the page has " + selector, () -> !driver.findElements(By.cssSelector(selector)).isEmpty());
  }

  /** Submits the dialog, and waits until it has closed. */
  Browser confirm(String label) {
    return has("dialog[open]").click(label).has("body:not(:has(dialog))");
  }

  Browser until(String what, Callable<Boolean> condition) {
    try {
      Await.until(
          what,
          DEADLINE_MS,
          () -> {
            try {
              return condition.call();
            } catch (WebDriverException notYet) {
              return false;
            }
          });
      return this;
    } catch (Exception | AssertionError e) {
      throw new AssertionError("Not seen: " + what + "\n" + errors() + "\n" + text(), e);
    }
  }

  /** Returns exceptions, missing files and violations of the content security policy. */
  List<String> errors() {
    return driver.manage().logs().get("browser").getAll().stream()
        .map(LogEntry::getMessage)
        .filter(line ->
            !line.matches("\\S*/api/v1/\\S* - Failed to load resource.*")
                && !line.contains("beforeunload"))
        .toList();
  }

  /**
   * Takes a screenshot, and checks the view's accessibility, its width, and that it has no markup
   * of users.
   */
  Browser inspect(String name) throws IOException {
    has("main:not(:has([aria-busy]))");
    Files.write(
        Files.createDirectories(SCREENSHOTS).resolve(name + ".png"),
        driver.getScreenshotAs(OutputType.BYTES));
    if (driver.executeScript("return window.axe?.version") == null) {
      try (InputStream axe = Browser.class.getResourceAsStream("/axe.min.js")) {
        driver.executeScript(new String(axe.readAllBytes(), UTF_8));
      }
    }
    // A live update during the check can detach the elements that axe is measuring.
    List<?> findings = axeFindings();
    assertThat(findings.isEmpty() ? findings : axeFindings()).as(name).isEmpty();
    assertThat(driver.executeScript("return document.documentElement.scrollWidth <= innerWidth"))
        .as(name + " fits")
        .isEqualTo(true);
    assertThat(driver.findElements(By.cssSelector("[onerror]"))).as(name).isEmpty();
    return this;
  }

  private List<?> axeFindings() {
    return (List<?>)
        driver.executeScript(
            """
            return axe.run({resultTypes: ["violations"], preload: false}).then(({violations}) => violations
              .filter(({impact}) => impact === "serious" || impact === "critical")
              .map(({id, nodes}) => id + ": " + nodes[0].html));
            """);
  }

  @Override
  public void close() {
    driver.quit();
  }
}

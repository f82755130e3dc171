package conclave.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** One server, its console and a browser, for the tests of a page. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class PageFixture {
  Fixture fixture;
  Browser browser;
  Api api;

  @BeforeAll
  void start(@TempDir Path profile) throws IOException {
    fixture = new Fixture();
    api = fixture.api;
    browser = new Browser(profile);
  }

  @AfterAll
  void stop() {
    try (Fixture server = fixture) {
      browser.close();
    }
  }

  @AfterEach
  void noScriptHasFailed() {
    assertThat(browser.errors()).isEmpty();
  }

  Browser open(String view) {
    return browser.open(api.url() + "#/" + view);
  }
}

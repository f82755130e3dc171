package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class ConnectStringTest {
  @Test
  void parsesHostsPortsAndChroot() {
    ConnectString parsed = ConnectString.parse("a:1, b,[::1]:3,[fe80::1],::2/x/y");
    assertThat(parsed.servers())
        .containsExactly(
            InetSocketAddress.createUnresolved("a", 1),
            InetSocketAddress.createUnresolved("b", 2181),
            InetSocketAddress.createUnresolved("::1", 3),
            InetSocketAddress.createUnresolved("fe80::1", 2181),
            InetSocketAddress.createUnresolved("::2", 2181));
    assertThat(parsed.chroot()).isEqualTo("/x/y");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a:1,b:2,", "a:1,,b:2", " a:1 , b:2 , "})
  void emptyEntriesAreIgnored(String text) {
    assertThat(ConnectString.parse(text)).isEqualTo(ConnectString.parse("a:1,b:2"));
  }

  @ParameterizedTest
  @CsvSource({"'/x,127.0.0.1:2/x', 1", "'/x,localhost', 1", "/x, 0", "'', 0"})
  void chrootThatLooksLikeMoreServersIsAWarning(String chroot, int warnings) throws IOException {
    Logger logger = (Logger) LoggerFactory.getLogger(ConnectString.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try (ScriptedServer server = new ScriptedServer()) {
      String text = server.address() + chroot;
      ConclaveClient.connect(text).cancel(false);
      assertThat(ConnectString.parse(text).chroot()).isEqualTo(chroot);
      assertThat(log.list)
          .hasSize(warnings)
          .allMatch(line -> line.getLevel() == Level.WARN)
          .allMatch(line -> line.getFormattedMessage().contains("the chroot \"" + chroot + '"'));
    } finally {
      logger.detachAppender(log);
    }
  }

  @Test
  void rootAsChrootMeansNoChroot() {
    assertThat(ConnectString.parse("a/").chroot()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ",",
        ":1",
        "a:",
        "a:x",
        "a:0",
        "a:65536",
        "a:1/x/",
        "a:1/x//y",
        "[::1",
        "a:1;b:2",
        "a:1 b:2",
        "a;b",
        "a:b:1",
        "http://a:1"
      })
  void invalidConnectStringIsQuotedInTheError(String text) {
    assertThatThrownBy(() -> ConnectString.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining('"' + text + '"');
  }

  @Test
  void pathsAreTranslatedBetweenClientAndServer() {
    ConnectString chrooted = ConnectString.parse("a/x");
    assertThat(chrooted.toServer("/")).isEqualTo("/x");
    assertThat(chrooted.toServer("/y")).isEqualTo("/x/y");
    assertThat(chrooted.toClient("/x")).isEqualTo("/");
    assertThat(chrooted.toClient("/x/y")).isEqualTo("/y");
    assertThat(chrooted.toClient("/xy")).isEqualTo("/xy");
    assertThat(chrooted.toClient("/zookeeper")).isEqualTo("/zookeeper");
  }
}

package conclave.console.znodes;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ChildPage;
import conclave.client.ConclaveClient;
import conclave.console.format.NameOrder;
import conclave.protocol.CreateMode;
import conclave.testkit.TestServer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NameWindowTest {
  @Test
  void windowsContainEachWantedNameOnceAndInOrder() {
    List<String> names = IntStream.range(0, 300).mapToObj(i -> i + "x".repeat(i % 7 * 40)).toList();
    Predicate<String> wanted = name -> !name.startsWith("2");
    try (TestServer server = TestServer.start();
        ConclaveClient client = ConclaveClient.connect(server.connectString()).join()) {
      client.blocking().ensurePath("/p");
      names.forEach(name -> client.create("/p/" + name, null, CreateMode.PERSISTENT));
      ChildPage first = client.getChildrenPage("/p", "", 40, false).join().orThrow();
      List<String> read = new ArrayList<>();
      NameWindow window;
      do {
        window =
            NameWindow.read(
                first,
                NameOrder.NATURAL,
                read.isEmpty() ? "" : read.get(read.size() - 1),
                wanted,
                3000);
        assertThat(window.offset()).isEqualTo(read.size());
        assertThat(window.names()).hasSizeBetween(1, 60);
        assertThat(window.covers(window.after(), 61)).isEqualTo(!window.hasMore());
        read.addAll(window.names());
      } while (window.hasMore());
      assertThat(read).isEqualTo(names.stream().filter(wanted).toList()).hasSize(window.total());
    }
  }
}

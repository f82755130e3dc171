package conclave.recipes.snippets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.recipes.Queue;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QueueSnippetTest extends SnippetTest {
  @Test
  void peekKeepsTheItemAndTakeRemovesIt() throws Exception {
    // tag::queue
    Queue queue = new Queue(client, "/jobs");
    queue.offer("resize 17".getBytes(UTF_8)).join();
    Optional<byte[]> first = queue.peek().join(); // the item stays in the queue
    byte[] mine = queue.take().join(); // waits for an item; no other call gets it
    Optional<byte[]> none = queue.poll().join(); // empty: the queue has no items
    Optional<byte[]> soon = queue.poll(Duration.ofMillis(100)).join();
    queue.close().join();
    // end::queue
    assertThat(first).hasValue("resize 17".getBytes(UTF_8));
    assertThat(mine).isEqualTo("resize 17".getBytes(UTF_8));
    assertThat(none).isEmpty();
    assertThat(soon).isEmpty();
  }
}

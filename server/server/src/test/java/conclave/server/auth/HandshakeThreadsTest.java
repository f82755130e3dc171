package conclave.server.auth;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class HandshakeThreadsTest {
  @Test
  void checksForASilentCaAreRefusedBeforeTheyFillTheHeap() {
    CompletableFuture<Void> answer = new CompletableFuture<>();
    try (HandshakeThreads threads = new HandshakeThreads()) {
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 10_000; i++) {
                  threads.waiting().execute(answer::join);
                }
              })
          .isInstanceOf(RejectedExecutionException.class);
    } finally {
      answer.complete(null);
    }
  }
}

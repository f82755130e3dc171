package conclave.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** The server has promised epoch 3, and has the history of epoch 2. */
class EpochsTest {
  private final RecordingLearnerPort files = new RecordingLearnerPort(new History(0, 1, 1));
  private final Epochs epochs = new Epochs(3, 2, files);

  @Test
  void brokenPromisesReachNoFile() {
    assertThatThrownBy(() -> epochs.accept(3)).hasMessageContaining("each epoch once");
    assertThatThrownBy(() -> epochs.enter(1)).hasMessageContaining("never goes back");
    assertThatThrownBy(() -> epochs.enter(4)).hasMessageContaining("promised before");
    assertThatThrownBy(() -> new Epochs(2, 3, files)).hasMessageContaining("promised before");
    assertThat(files.take()).isEmpty();
  }

  @Test
  void rewriteStoresTheSamePromise() {
    epochs.rewrite();
    assertThat(files.take()).containsExactly("accepted=3");
  }
}

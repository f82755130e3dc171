package conclave.bench;

import java.io.IOException;

/** The processes of a single server or of an ensemble. */
interface Servers extends UnderLoad {
  /** Pauses the processes like {@code kill -STOP}. */
  void pause() throws IOException, InterruptedException;

  void resume() throws IOException, InterruptedException;
}

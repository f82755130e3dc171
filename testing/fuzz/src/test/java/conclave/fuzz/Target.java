package conclave.fuzz;

import java.io.IOException;
import java.util.List;

/** A group of parsers to fuzz. A target keeps no state between inputs. */
public interface Target {
  /** Returns valid inputs, made by Conclave's own encoders. */
  List<byte[]> seeds() throws IOException;

  /**
   * Parses the input. Any exception is a fault.
   *
   * @return true for a value, false for the parser's documented refusal
   */
  boolean accepts(byte[] input) throws IOException;
}

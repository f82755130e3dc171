package conclave.server.transport;

import conclave.server.admin.Report;

/**
 * Answers four-letter words. The first four bytes of a connection are a word or the length of a
 * frame; as a length, every word exceeds the limit.
 */
@FunctionalInterface
public interface FourLetterWordHandler {

  /**
   * Returns the answer. Called on an event loop; must not block.
   *
   * @param rest the eight bytes behind the word as a long, or 0 if they haven't arrived
   */
  Report answer(int letters, long rest);
}

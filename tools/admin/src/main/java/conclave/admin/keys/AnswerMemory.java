package conclave.admin.keys;

/** Accounts for the memory of the answers to reads. A client holds one answer at a time. */
public interface AnswerMemory {
  /** For a command, which has the heap to itself. */
  AnswerMemory UNLIMITED =
      new AnswerMemory() {
        @Override
        public int mostValuesPerPage() {
          return 500;
        }

        @Override
        public void reserve(long bytes) {}

        @Override
        public void release() {}
      };

  /** The largest number of values that a scan asks for at a time. */
  int mostValuesPerPage();

  /**
   * Reserves memory for the next part of an answer, or throws. After {@link
   * KeyException.Kind#ANSWER_TOO_LARGE}, a scan continues with smaller pages.
   */
  void reserve(long bytes);

  /** Releases the memory of the last answer. */
  void release();
}

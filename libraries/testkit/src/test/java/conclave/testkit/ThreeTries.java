package conclave.testkit;

/**
 * Repeats a test that depends on timing. A busy machine can make it fail, but hardly three times in
 * a row.
 */
final class ThreeTries {
  private ThreeTries() {}

  /** A repeatable test. */
  @FunctionalInterface
  interface TestBody {
    void run() throws Exception;
  }

  static void of(TestBody test) throws Exception {
    for (int left = 2; true; left--) {
      try {
        test.run();
        return;
      } catch (Exception | AssertionError e) {
        if (left == 0) {
          throw e;
        }
      }
    }
  }
}

package conclave.client;

/**
 * A registered listener or watch. Closing the registration removes it; further calls have no
 * effect.
 */
@FunctionalInterface
public interface Registration extends AutoCloseable {
  @Override
  void close();
}

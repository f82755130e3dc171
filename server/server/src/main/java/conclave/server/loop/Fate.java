package conclave.server.loop;

/**
 * The name of {@link FatalErrorHandler} in 0.1.0 and 0.2.0.
 *
 * @deprecated use {@link FatalErrorHandler}
 */
@Deprecated
public interface Fate extends FatalErrorHandler {
  @Override
  void stop(int exitCode, String what, Throwable cause);
}

package conclave.server.host;

import java.lang.reflect.Proxy;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the process's signals. The JDK has no supported API for this. Its internal class exists
 * in every JVM, but the compiler warns about it, so it is used by reflection.
 */
public final class Signals {
  private static final Logger LOG = LoggerFactory.getLogger("conclave.server.Signals");

  private Signals() {}

  /**
   * Handles a signal instead of ending the process.
   *
   * @param name {@code TERM} or {@code INT}
   * @param handler receives the name, in a thread of the JVM
   */
  public static void handle(String name, Consumer<String> handler) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handlers = Class.forName("sun.misc.SignalHandler");
      Object proxy =
          Proxy.newProxyInstance(
              handlers.getClassLoader(),
              new Class<?>[] {handlers},
              (self, method, arguments) -> {
                if (method.getName().equals("handle")) {
                  handler.accept(name);
                }
                return null;
              });
      signal
          .getMethod("handle", signal, handlers)
          .invoke(null, signal.getConstructor(String.class).newInstance(name), proxy);
    } catch (ReflectiveOperationException e) {
      LOG.warn("This JVM can't handle SIG{}; the signal will end the process at once.", name, e);
    }
  }
}

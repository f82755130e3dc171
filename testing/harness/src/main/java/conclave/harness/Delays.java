package conclave.harness;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.LongSupplier;

/** Slows down one method of an interface, for example the syncs of a disk. */
public final class Delays {
  private Delays() {}

  /**
   * Returns a proxy that waits before each call of a method. So do its results that have an
   * interface of the same package.
   */
  public static <T> T before(String method, LongSupplier delayMs, Class<T> type, T target) {
    return type.cast(proxy(method, delayMs, type, target));
  }

  private static Object proxy(String name, LongSupplier delayMs, Class<?> type, Object target) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (self, method, arguments) -> {
          if (method.getName().equals(name)) {
            Thread.sleep(delayMs.getAsLong());
          }
          try {
            Object result = method.invoke(target, arguments);
            Class<?> returned = method.getReturnType();
            boolean isPart =
                returned.isInterface() && returned.getPackage().equals(type.getPackage());
            return result != null && isPart ? proxy(name, delayMs, returned, result) : result;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }
}

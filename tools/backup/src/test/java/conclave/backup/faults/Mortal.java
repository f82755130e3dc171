package conclave.backup.faults;

import conclave.backup.capture.Source;
import conclave.backup.repository.Encryption;
import conclave.backup.repository.Repository;
import conclave.backup.store.ObjectStore;
import conclave.backup.store.TestRetries;
import conclave.server.loop.Clock;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicLong;

/** The connections of one process. After a kill, its calls to the store have no effect. */
final class Mortal {
  private final AtomicLong remainingCalls = new AtomicLong(Long.MAX_VALUE);

  /** Kills the process after this many further calls to the store. */
  Mortal killAfter(long calls) {
    remainingCalls.set(calls);
    return this;
  }

  Repository open(ObjectStore store) {
    return new Repository(
        proxy(
            ObjectStore.class,
            (self, method, arguments) -> {
              if (method.getExceptionTypes().length > 0 && remainingCalls.decrementAndGet() < 0) {
                throw new IOException("killed");
              }
              return invoke(store, method, arguments);
            }),
        Encryption.NONE,
        TestRetries.IMMEDIATE);
  }

  /** A source reports idle times by the clock of the process that reads it. */
  Source connect(Source source, Clock clock) {
    return (afterZxid, receiver) -> {
      AtomicLong tickMs = new AtomicLong();
      return source.read(
          afterZxid,
          proxy(
              Source.Receiver.class,
              (self, method, arguments) -> {
                if (method.getName().equals("tick")) {
                  tickMs.set(clock.wallMs());
                }
                return method.getName().equals("completeAt")
                    ? invoke(receiver, method, new Object[] {tickMs.get()})
                    : invoke(receiver, method, arguments);
              }));
    };
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}

package conclave.compat;

import conclave.client.ConclaveClient;
import conclave.recipes.Counter;
import conclave.recipes.DoubleBarrier;
import conclave.recipes.Held;
import conclave.recipes.Lock;
import conclave.recipes.PublishSubscribe;
import conclave.recipes.Queue;
import conclave.recipes.Semaphore;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** An application of the recipes, which can run on the jars of a release. All methods block. */
public interface RecipeUser extends AutoCloseable {
  /** A member of a double barrier. */
  interface Member {
    void enter() throws Exception;

    void leave() throws Exception;
  }

  Member barrier(String path, int members);

  /** Returns the lock's release; empty if it is held. */
  Optional<Runnable> tryLock(String path);

  /** Returns the lease's release; empty if none is free. */
  Optional<Runnable> tryLease(String path, int count);

  long increment(String path);

  void offer(String path, byte[] item);

  byte[] take(String path);

  void publish(String path, byte[] message);

  void subscribe(String path, Consumer<byte[]> subscriber);

  @Override
  void close();

  /** Connects with the classes of these jars. Only this interface is shared with the caller. */
  static RecipeUser on(String classPath, String connectString)
      throws IOException, ReflectiveOperationException {
    List<URL> urls = new ArrayList<>();
    for (String jar : classPath.split(File.pathSeparator)) {
      urls.add(Path.of(jar).toUri().toURL());
    }
    urls.add(RecipeUser.class.getProtectionDomain().getCodeSource().getLocation());
    ClassLoader shared =
        new ClassLoader(ClassLoader.getPlatformClassLoader()) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            for (Class<?> type : List.of(RecipeUser.class, Member.class)) {
              if (type.getName().equals(name)) {
                return type;
              }
            }
            throw new ClassNotFoundException(name);
          }
        };
    return (RecipeUser)
        new URLClassLoader(urls.toArray(URL[]::new), shared)
            .loadClass(Connected.class.getName())
            .getConstructor(String.class)
            .newInstance(connectString);
  }

  /** Uses only methods that all releases have. */
  final class Connected implements RecipeUser {
    private final ConclaveClient client;

    public Connected(String connectString) {
      client = ConclaveClient.connect(connectString).join();
    }

    @Override
    public Member barrier(String path, int members) {
      DoubleBarrier barrier = new DoubleBarrier(client, path, members);
      return new Member() {
        @Override
        public void enter() throws InterruptedException {
          barrier.awaitEntered();
        }

        @Override
        public void leave() throws InterruptedException {
          barrier.awaitLeft();
        }
      };
    }

    @Override
    public Optional<Runnable> tryLock(String path) {
      return new Lock(client, path).tryAcquire(Duration.ZERO).join().map(Connected::release);
    }

    @Override
    public Optional<Runnable> tryLease(String path, int count) {
      Optional<Held> lease = new Semaphore(client, path, count).tryAcquire(Duration.ZERO).join();
      return lease.map(Connected::release);
    }

    private static Runnable release(Held held) {
      return held::close;
    }

    @Override
    public long increment(String path) {
      return new Counter(client, path).increment().join();
    }

    @Override
    public void offer(String path, byte[] item) {
      new Queue(client, path).offer(item).join();
    }

    @Override
    public byte[] take(String path) {
      return new Queue(client, path).take().join();
    }

    @Override
    public void publish(String path, byte[] message) {
      new PublishSubscribe(client, path).publish(message).join();
    }

    @Override
    public void subscribe(String path, Consumer<byte[]> subscriber) {
      new PublishSubscribe(client, path).subscribe(it -> subscriber.accept(it.data())).join();
    }

    @Override
    public void close() {
      client.close();
    }
  }
}

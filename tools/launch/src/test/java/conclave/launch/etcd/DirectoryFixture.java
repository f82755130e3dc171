package conclave.launch.etcd;

import conclave.launch.LaunchException;
import conclave.storage.Disk;
import conclave.storage.RealDisk;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.io.TempDir;

/** Prepares starts in a temporary directory, for which {@code DIR} stands in flags. */
abstract class DirectoryFixture {
  /** Unlike an {@link IOException}, no code handles it. */
  static final class Crash extends Error {}

  @TempDir Path dir;

  /**
   * @param words the name of the data directory, and further flags
   */
  EtcdStart start(String words) throws LaunchException {
    return start(words, new RealDisk());
  }

  EtcdStart start(String words, Disk disk) throws LaunchException {
    return new EtcdStart(List.of(split("--data-dir DIR/" + words)), Map.of(), Map.of(), disk);
  }

  String[] split(String words) {
    return words.replace("DIR", dir.toString()).split(" ");
  }

  Path write(String file, String text) throws IOException {
    Files.createDirectories(dir.resolve(file).getParent());
    return Files.writeString(dir.resolve(file), text);
  }

  void move(String from, String to) throws IOException {
    Files.createDirectories(dir.resolve(to).getParent());
    Files.move(dir.resolve(from), dir.resolve(to));
  }

  String[] list(String folder) {
    return dir.resolve(folder).toFile().list();
  }

  /** Returns a disk that crashes instead of a change, after that number of changes. */
  static Disk crashingAfter(int changes) {
    AtomicInteger left = new AtomicInteger(changes);
    return (Disk)
        Proxy.newProxyInstance(
            Disk.class.getClassLoader(),
            new Class<?>[] {Disk.class},
            (proxy, method, arguments) -> {
              if (method.getName().matches("create.*|rename|delete")
                  && left.getAndDecrement() <= 0) {
                throw new Crash();
              }
              try {
                return method.invoke(new RealDisk(), arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}

package conclave.server.admin;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** The process and its machine, as they were at startup. */
public final class JvmEnvironment {

  private static final List<String> PROPERTIES =
      List.of(
          "java.version",
          "java.vendor",
          "java.home",
          "java.class.path",
          "java.library.path",
          "java.io.tmpdir",
          "java.compiler",
          "os.name",
          "os.arch",
          "os.version",
          "user.name",
          "user.home",
          "user.dir");
  private static final long MIB = 1024 * 1024;

  private final Map<String, String> fixed = new LinkedHashMap<>();

  /** Collects the values. Resolves the host name, which may be slow, so call it at startup. */
  public JvmEnvironment() {
    fixed.put("host.name", hostName());
    for (String property : PROPERTIES) {
      fixed.put(property, System.getProperty(property, "<NA>"));
    }
  }

  private static String hostName() {
    try {
      return InetAddress.getLocalHost().getCanonicalHostName();
    } catch (UnknownHostException e) {
      return "<NA>";
    }
  }

  /** The values of {@code envi} in their order, without the version. */
  public Map<String, String> values() {
    Runtime runtime = Runtime.getRuntime();
    Map<String, String> values = new LinkedHashMap<>(fixed);
    values.put("os.memory.free", runtime.freeMemory() / MIB + "MB");
    values.put("os.memory.max", runtime.maxMemory() / MIB + "MB");
    values.put("os.memory.total", runtime.totalMemory() / MIB + "MB");
    return values;
  }

  /** -1 if the system doesn't provide it. */
  long openFileDescriptors() {
    return ofUnix(UnixOperatingSystemMXBean::getOpenFileDescriptorCount);
  }

  /** -1 if the system doesn't provide it. */
  public long maxFileDescriptors() {
    return ofUnix(UnixOperatingSystemMXBean::getMaxFileDescriptorCount);
  }

  private static long ofUnix(ToLongFunction<UnixOperatingSystemMXBean> value) {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? value.applyAsLong(unix)
        : -1;
  }
}

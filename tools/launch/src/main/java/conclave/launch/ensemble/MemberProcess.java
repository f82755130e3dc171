package conclave.launch.ensemble;

import conclave.server.config.Environment;
import conclave.server.config.ServerConfig;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A server process of an ensemble on one machine. */
public final class MemberProcess {
  private static final int LOG_LINES = 6;
  private static final long LONGEST_STOP_MS = 5_000;

  private final EnsembleLayout.Member member;
  private final String mainClass;
  private final List<String> ownFlags;
  private ServerConfig.@Nullable Listener etcd;
  private volatile @Nullable Process process;
  private volatile long startedNanos;
  private volatile boolean wanted;
  private boolean isRetired;

  /**
   * @param mainClass takes the arguments {@code server FILE}
   * @param ownFlags for the JVM; the user's flags take precedence
   */
  MemberProcess(EnsembleLayout.Member member, String mainClass, List<String> ownFlags) {
    this.member = member;
    this.mainClass = mainClass;
    this.ownFlags = ownFlags;
    this.etcd = member.etcd();
  }

  public EnsembleLayout.Member member() {
    return member;
  }

  public boolean isAlive() {
    Process running = process;
    return running != null && running.isAlive();
  }

  /** Returns true once after the server has ended without being stopped by this command. */
  public boolean hasDied() {
    Process ended = process;
    if (ended == null || !wanted || ended.isAlive()) {
      return false;
    }
    wanted = false;
    return true;
  }

  /** Returns the process id; -1 if the server was never started. */
  public long pid() {
    Process running = process;
    return running == null ? -1 : running.pid();
  }

  long startedNanos() {
    return startedNanos;
  }

  int exitCode() {
    Process ended = process;
    return ended == null ? 0 : ended.exitValue();
  }

  /**
   * Returns the reason for the end of the process, such as {@code was killed by signal 9}, to
   * follow the name of the server.
   */
  public String howItEnded() {
    int code = exitCode();
    return code > 128 && code < 160
        ? "was killed by signal " + (code - 128)
        : "ended with exit code " + code;
  }

  /** The port for etcd's clients; null without one. */
  ServerConfig.@Nullable Listener etcd() {
    return etcd;
  }

  /** Uses another port for etcd than the configuration has. */
  void moveEtcdTo(ServerConfig.Listener port) {
    etcd = port;
  }

  /** Starts the server. Its standard input is a pipe that stays open as long as this process. */
  public synchronized void start() throws IOException {
    if (isRetired) {
      throw new IOException("the command is ending");
    }
    ProcessBuilder builder = withoutSettings(new ProcessBuilder(command()));
    if (etcd != null && !etcd.equals(member.etcd())) {
      builder.environment().put("CONCLAVE_ETCD_CLIENT_PORT", Integer.toString(etcd.port()));
    }
    Process started =
        builder
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(member.log().toFile()))
            .start();
    startedNanos = System.nanoTime();
    process = started;
    wanted = true;
    Files.writeString(member.pidFile(), started.pid() + "\n");
  }

  /**
   * Returns the command line: this JVM with a server's flags. The shell that starts it ignores
   * SIGINT, so that Ctrl-C reaches only the parent command, which then stops the servers one by
   * one.
   */
  private List<String> command() {
    List<String> command = new ArrayList<>();
    command.addAll(List.of("/bin/sh", "-c", "trap '' INT; exec \"$@\"", "conclave"));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    for (String flag : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
      if (isCommon(flag)) {
        command.add(flag);
      }
    }
    List<String> given = given(System.getenv());
    command.addAll(defaults(given));
    command.addAll(ownFlags);
    command.addAll(given);
    command.addAll(List.of("-cp", classPath()));
    command.addAll(List.of(mainClass, "server", member.config().toString()));
    return command;
  }

  /** Returns the operator's flags. As in the start script, later ones take precedence. */
  static List<String> given(Map<String, String> environment) {
    List<String> given = new ArrayList<>();
    flags(environment.get("ZK_SERVER_HEAP")).stream()
        .filter(mb -> mb.matches("\\d+"))
        .forEach(mb -> given.add("-Xmx" + mb + "m"));
    given.addAll(flags(environment.get("SERVER_JVMFLAGS")));
    given.addAll(flags(environment.get("JVMFLAGS")));
    return given;
  }

  /** Leaves out the library that creates certificates, which Netty would load. */
  private static String classPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !entry.matches(".*/lib/certificates/[^/]*"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  /**
   * Returns the default flags that don't conflict with the given ones. The JVM refuses to start
   * with two garbage collectors, or with an initial heap above the maximum.
   */
  static List<String> defaults(List<String> given) {
    List<String> defaults = new ArrayList<>(List.of("-XX:+ExitOnOutOfMemoryError"));
    Set<String> all = new HashSet<>(given);
    for (String variable : List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
      all.addAll(flags(System.getenv(variable)));
    }
    if (all.stream().noneMatch(flag -> flag.matches("-XX:\\+Use[A-Z]\\w*GC"))) {
      defaults.add("-XX:+UseSerialGC");
    }
    if (all.stream().noneMatch(flag -> flag.matches("-Xm[sx].*|-XX:.*(HeapSize|RAM).*"))) {
      defaults.add("-Xmx512m");
    }
    return defaults;
  }

  /** Whether bin/conclave passes the flag to every JVM, not only to servers. */
  private static boolean isCommon(String flag) {
    return flag.startsWith("-Dio.netty.")
        || flag.startsWith("-Dslf4j.")
        || flag.startsWith("-Dsun.boot.library.path=")
        || flag.startsWith("-Dorg.xerial.snappy.lib.path=")
        || flag.startsWith("--enable-native-access")
        || flag.startsWith("--sun-misc")
        || flag.startsWith("-Xshare")
        || flag.startsWith("-Xlog:cds")
        || flag.startsWith("-Xlog:aot")
        || flag.matches("-XX:[+-]?(SharedArchiveFile|AOT|ArchiveRelocation|UnlockDiagnostic).*")
        || flag.equals("-XX:+IgnoreUnrecognizedVMOptions")
        || flag.equals("-XX:+UseCompactObjectHeaders");
  }

  private static List<String> flags(@Nullable String text) {
    return text == null || text.isBlank() ? List.of() : List.of(text.strip().split("\\s+", -1));
  }

  /** Sends SIGTERM to the server. */
  public void stop() {
    wanted = false;
    Process running = process;
    if (running != null) {
      // Process.destroy would also close the pipe.
      running.toHandle().destroy();
    }
  }

  /** Kills the server, to simulate a crash. */
  public void kill() {
    Process running = process;
    if (running != null) {
      running.destroyForcibly();
    }
  }

  /** Kills the server and waits for its end, which {@link #hasDied} doesn't report. */
  public void killAndWait() throws InterruptedException {
    wanted = false;
    kill();
    awaitEnd();
  }

  /** Kills the server, and refuses to start it again. */
  synchronized void retire() {
    isRetired = true;
    kill();
  }

  /** Waits until a stopping server has ended, and kills it after a time limit. */
  public void awaitEnd() throws InterruptedException {
    Process ending = process;
    if (ending != null && !ending.waitFor(LONGEST_STOP_MS, TimeUnit.MILLISECONDS)) {
      ending.destroyForcibly();
      ending.waitFor();
    }
    forget();
  }

  private void forget() {
    try {
      Files.deleteIfExists(member.pidFile());
    } catch (IOException e) {
      // A stale file is harmless: leftBehind() checks whether the process is a server.
      return;
    }
  }

  /** Returns the process id of a server that an earlier command left running; -1 for none. */
  long leftBehind() {
    try {
      long pid = Long.parseLong(Files.readString(member.pidFile()).strip());
      return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).filter(this::isServer).isPresent()
          ? pid
          : -1;
    } catch (IOException | NumberFormatException e) {
      return -1;
    }
  }

  /** After a reboot, another program or another ensemble's server may have the recorded id. */
  private boolean isServer(ProcessHandle found) {
    Path proc = Path.of("/proc", Long.toString(found.pid()));
    try {
      // On Linux, the JDK truncates command lines at 4 KiB, which a class path can exceed.
      List<String> words =
          Files.isDirectory(proc)
              ? List.of(Files.readString(proc.resolve("cmdline")).split("\0"))
              : List.of(found.info().arguments().orElse(new String[0]));
      int at = Collections.indexOfSubList(words, List.of(mainClass, "server")) + 2;
      if (at < 2 || at >= words.size()) {
        return false;
      }
      Path directory = Files.isDirectory(proc) ? proc.resolve("cwd") : Path.of("");
      return Files.isSameFile(directory.resolve(words.get(at)), member.config());
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the last lines of the log, which show why the server ended. */
  String endOfLog() {
    try {
      List<String> lines = Files.readAllLines(member.log(), StandardCharsets.UTF_8);
      return String.join(
          "\n    ", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    } catch (NoSuchFileException e) {
      return "(nothing)";
    } catch (IOException e) {
      return "(" + e.getMessage() + ")";
    }
  }

  /** Variables would give all members the same ports, directory or id. */
  private static ProcessBuilder withoutSettings(ProcessBuilder server) {
    server
        .environment()
        .keySet()
        .removeIf(name -> Environment.isSetting(name) || name.equals(Environment.MY_ID));
    return server;
  }
}

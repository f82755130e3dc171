package conclave.compat;

import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Installed;
import conclave.harness.Scripts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An installation with ZooKeeper's scripts or with Conclave's, and a standalone configuration. */
final class ScriptHost implements AutoCloseable {
  final Path home;
  final int port = FreePorts.next();
  private final Target target;

  ScriptHost(Target target, Path home) throws IOException {
    this.target = target;
    this.home = Files.createDirectories(home);
    Files.writeString(
        Files.createDirectory(home.resolve("conf")).resolve("zoo.cfg"),
        """
        dataDir=%s
        clientPortAddress=127.0.0.1
        clientPort=%d
        admin.enableServer=false
        forceSync=no
        preAllocSize=64
        snapCount=100
        """
            .formatted(home.resolve("data"), port));
    if (target.isApache()) {
      installApache();
    } else {
      Scripts.copyTo(home);
      Files.createDirectory(home.resolve("lib"));
    }
  }

  /** Debian has replaced zkEnv.sh with its own paths, so this does the same. */
  private void installApache() throws IOException {
    Path bin = Files.createDirectory(home.resolve("bin"));
    for (String name : List.of("zkCleanup.sh", "zkCli.sh", "zkServer.sh")) {
      Files.createSymbolicLink(bin.resolve(name), Path.of(Installed.program("zookeeper", name)));
    }
    Files.writeString(
        bin.resolve("zkEnv.sh"),
        """
        JAVA=$JAVA_HOME/bin/java ZOOCFG=$ZOOCFGDIR/zoo.cfg ZOO_LOG_DIR=$ZOOBINDIR/../logs
        JVMFLAGS="$JVMFLAGS -XX:TieredStopAtLevel=1 -Dlogback.configurationFile=%s"
        """
            .formatted(ScriptHost.class.getResource("/silent-logback.xml")));
  }

  /** Without JLine, zkCli prints no prompts. */
  Command script(String name, Object... arguments) {
    return Command.of(home.resolve("bin").resolve(name), arguments)
        .in(home)
        .withoutVariables("ZOO.*|.*JVM.*|JMX.*|ZK_.*|CONCLAVE_.*")
        .variable("ZOOCFGDIR", home.resolve("conf"))
        .variable("JAVA_HOME", System.getProperty("java.home"))
        .variable("JMXDISABLE", "true")
        .variable("LC_ALL", "C.UTF-8")
        .variable("CONCLAVE_ARCHIVE", "off")
        .variable("JVMFLAGS", "-Dzookeeper.extendedTypesEnabled=true")
        .variable(
            "CLASSPATH",
            Stream.of(target.classPath().split(File.pathSeparator))
                .filter(entry -> !target.isApache() || !entry.contains("jline"))
                .collect(Collectors.joining(File.pathSeparator)));
  }

  Command zkCli(Object... arguments) {
    return script("zkCli.sh", "-server", "127.0.0.1:" + port, "-waitforconnection").with(arguments);
  }

  long serverPid() throws IOException {
    return Long.parseLong(Files.readString(home.resolve("data/zookeeper_server.pid")).strip());
  }

  /** The file that has the output of a server in the background. */
  Path output() throws IOException {
    try (Stream<Path> files = Files.list(home.resolve("logs"))) {
      return files.filter(file -> file.toString().endsWith(".out")).findAny().orElseThrow();
    }
  }

  @Override
  public void close() {
    script("zkServer.sh", "stop").run();
  }
}

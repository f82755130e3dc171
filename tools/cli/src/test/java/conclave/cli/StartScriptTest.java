package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import conclave.harness.Await;
import conclave.harness.ChildProcesses;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Jvm;
import conclave.harness.OtherHost;
import conclave.harness.Scripts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how bin/conclave uses its environment, with a fake JVM that prints its arguments. */
@Timeout(300)
@Tag("full")
class StartScriptTest {
  private static final String JMX = "-Dcom.sun.management.jmxremote";

  private static final String NO_LIMIT = "-XX:-UseContainerSupport";

  @TempDir Path home;

  private record Called(List<String> arguments, String said) {}

  @BeforeEach
  void copyTheScript() throws IOException {
    Files.createDirectories(home.resolve("target/dist/lib"));
    Scripts.copyTo(home);
    Path java = home.resolve("jdk/bin/java");
    Files.createDirectories(java.getParent());
    Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
    Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
  }

  private Called call(Map<String, String> environment, String... arguments) throws Exception {
    return call(0, environment, arguments);
  }

  private Called call(int exitCode, Map<String, String> environment, String... arguments)
      throws Exception {
    Command.Result result =
        Command.of(home.resolve("bin/conclave"), arguments)
            .withoutVariables("JMX.*|.*JVM.*|ZK_.*|ZOO.*|.*JAVA.*")
            .variable("JAVA_HOME", home.resolve("jdk"))
            .variable("CONCLAVE_ARCHIVE", "off")
            .variables(environment)
            .run();
    return new Called(result.expect(exitCode).lines().toList(), result.err());
  }

  private static List<String> flags(Called called) {
    return new ArrayList<>(called.arguments().subList(0, called.arguments().indexOf("-cp")));
  }

  private static List<String> jmx(Called called) {
    return called.arguments().stream()
        .filter(argument -> argument.startsWith(JMX) || argument.startsWith("-Djava.rmi"))
        .toList();
  }

  @Test
  void aServerGetsItsFlagsInZooKeepersOrderAndThenItsArguments() throws Exception {
    Called called =
        call(
            Map.of("SERVER_JVMFLAGS", "-Da=1 -Db=2", "JVMFLAGS", "-Db=3", "ZK_SERVER_HEAP", "512"),
            "server",
            "a file.cfg");
    assertThat(called.arguments())
        .containsSubsequence("-Xmx512m", "-Da=1", "-Db=2", "-Db=3", "-cp")
        .endsWith("conclave.cli.Main", "server", "a file.cfg");
    assertThat(jmx(called)).isEmpty();
    assertThat(called.said()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0::/pod/server       | pod/server/cpu.max       | 25000 100000 |                         | true
          0::/pod/server       | pod/cpu.max              | 2500 10000   |                         | true
          0::/                 | cpu.max                  | max 100000   |                         | false
          0::/                 | cpu.max                  | 50000 50000  |                         | false
          0::/                 | cpu.weight               | 10           |                         | false
          3:cpu,cpuacct:/hosts | cpu/cpu.cfs_quota_us     | 25000        |                         | true
          3:cpu,cpuacct:/      | cpu/cpu.cfs_quota_us     | -1           |                         | false
          0::/                 | cpu.max                  | 25000 100000 | -XX:TieredStopAtLevel=4 | false
          0::/                 | cpu.max                  | 25000 100000 | -XX:-TieredCompilation  | false
          """)
  void aLowCpuLimitChoosesTheQuickCompiler(
      String cgroup, String file, String limit, String flag, boolean isChosen) throws Exception {
    Path mount = home.resolve("cgroups");
    Files.createDirectories(mount.resolve("pod/server"));
    Files.writeString(
        Files.createDirectory(mount.resolve("cpu")).resolve("cpu.cfs_period_us"), "100000\n");
    Files.writeString(mount.resolve(file), limit + "\n");
    useCgroup(cgroup, mount);

    Called called = call(flag == null ? Map.of() : Map.of("JVMFLAGS", flag), "server");

    assertThat(flags(called).contains("-XX:TieredStopAtLevel=1")).isEqualTo(isChosen);
    assertThat(called.said()).isEmpty();
  }

  private void useCgroup(String line, Path mount) throws IOException {
    Path list = Files.writeString(home.resolve("cgroup"), line + "\n");
    Path script = home.resolve("bin/lib/cgroup.sh");
    Files.writeString(
        script,
        Files.readString(script) + "cgroup_list='%s' cgroup_mount='%s'\n".formatted(list, mount));
  }

  @Test
  void theMemoryLimitOfAHiddenParentCounts() throws Exception {
    Path memory = Files.createDirectories(home.resolve("cgroups/memory"));
    Files.writeString(memory.resolve("memory.limit_in_bytes"), "9223372036854771712\n");
    Files.writeString(
        memory.resolve("memory.stat"), "rss 1\nhierarchical_memory_limit 536870912\ntotal_rss 1\n");
    useCgroup("4:memory:/ecs/task/container", memory.getParent());

    assertThat(call(Map.of(), "server").arguments()).contains("-Xmx280m");
  }

  @ParameterizedTest
  @CsvSource({"linux-gnu, true", "linux, true", "linux-musl, false", "darwin24, false"})
  void nativeLibrariesAreUsedWithGlibc(String system, boolean isUsed) throws Exception {
    Files.createDirectories(home.resolve("target/dist/lib/native"));

    assertThat(call(Map.of("OSTYPE", system), "server").arguments())
        .filteredOn(flag -> flag.startsWith("-Dsun.boot.library.path="))
        .hasSize(isUsed ? 1 : 0);
  }

  @Test
  void aNewerJavaGetsTheHeapOfJava25() throws Exception {
    Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"27\"\n");

    assertThat(
            call(Map.of("JVMFLAGS", "-XX:MaxRAM=2g -XX:MaxRAMPercentage=60"), "server").arguments())
        .contains("-Xmx1228m", "-XX:MinHeapFreeRatio=40", "-XX:MaxHeapFreeRatio=70");
    assertThat(call(Map.of("JVMFLAGS", "-Xmx1g -XX:MaxHeapFreeRatio=20"), "server").arguments())
        .noneMatch(flag -> flag.contains("MinHeapFreeRatio"));
  }

  @Test
  void theManualHasTheExitCodeOfAFullHeap() throws Exception {
    Path program =
        Files.writeString(
            home.resolve("Full.java"), "void main() { IO.println(new long[1 << 27].length); }");
    List<String> flags = flags(call(Map.of("JVMFLAGS", "-Xmx128m"), "server"));

    int code =
        Command.of(Path.of(System.getProperty("java.home"), "bin/java"), flags, program)
            .run()
            .exitCode();

    assertThat(Files.readAllLines(Path.of("../../docs/operate/running.md")))
        .anyMatch(line -> line.startsWith("| " + code + " |") && line.contains("heap"));
  }

  /**
   * In POSIX mode, bash 4.4 has no process substitution, and no bash allows this function's name.
   */
  @ParameterizedTest
  @ValueSource(strings = {"zkServer.sh start-foreground", "zkCli.sh", "conclave server"})
  void environmentFilesGetZooKeepersVariablesAlsoUnderSh(String call) throws Exception {
    Path conf = Files.createDirectory(home.resolve("conf"));
    Files.createFile(conf.resolve("zoo.cfg"));
    Files.writeString(
        conf.resolve("java.env"),
        "my-flags() { echo \"-Da=$ZOOBINDIR,$ZOOKEEPER_PREFIX,$ZOOCFG\"; }\nJVMFLAGS=$(my-flags)\n");

    String arguments =
        Command.of("bash", "--posix", List.of(("bin/" + call).split(" ")))
            .in(home)
            .withoutVariables("JMX.*|.*JVM.*|ZK_.*|ZOO.*|.*JAVA.*")
            .variable("JAVA_HOME", home.resolve("jdk"))
            .variable("CONCLAVE_ARCHIVE", "off")
            .variable("ZOOCFGDIR", conf)
            .run()
            .orFail();

    Path real = home.toRealPath();
    assertThat(arguments.lines()).contains("-Da=%s/bin,%s,%s/zoo.cfg".formatted(real, real, conf));
  }

  /** Logback and the JVM create their files with the umask. */
  @ParameterizedTest
  @CsvSource({"server, 0027", "etcd, 0027", "get, 0022"})
  void aServersUmaskExcludesOtherUsers(String command, String umask) throws Exception {
    Files.writeString(home.resolve("jdk/bin/java"), "#!/bin/sh\numask\n");
    Path before = Files.writeString(home.resolve("before.sh"), "umask 022\n");

    assertThat(call(Map.of("BASH_ENV", before.toString()), command).arguments())
        .containsExactly(umask);
  }

  @Test
  void invalidHeapSizeIsRefused() throws Exception {
    Called refused = call(2, Map.of("ZK_SERVER_HEAP", "4g"), "server");
    assertThat(refused.said()).contains("ZK_SERVER_HEAP is 4g", "4096");
    assertThat(refused.arguments()).isEmpty();
    assertThat(call(Map.of("JVMFLAGS", "-XX:-UseContainerSupport"), "server").arguments())
        .noneMatch(flag -> flag.startsWith("-Xm"));
  }

  @ParameterizedTest
  @CsvSource({"268435456, 112, 48", "512m, 280, 120", "4G, 2632, 1128"})
  void heapAndBuffersShareAMemoryLimit(String limit, int heap, int buffers) throws Exception {
    String flag = "-XX:MaxRAM=" + limit;
    assertThat(call(Map.of("JVMFLAGS", flag), "server").arguments())
        .contains("-Xmx" + heap + "m", "-XX:MaxDirectMemorySize=" + buffers + "m");
    assertThat(call(Map.of("JVMFLAGS", flag + " -XX:MaxRAMPercentage=50"), "server").arguments())
        .noneMatch(each -> each.startsWith("-Xmx"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"server", "ls", "log"})
  void theOperatorsFlagsReplaceConflictingDefaults(String command) throws Exception {
    for (String collector : List.of("G1", "Serial", "Parallel")) {
      String flag = "-XX:+Use" + collector + "GC";
      for (String variable : List.of("JVMFLAGS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS")) {
        Map<String, String> environment =
            Map.of(variable, flag + " -Xms300m -Dio.netty.machineId=1 -XX:-UseContainerSupport");
        List<String> flags = flags(call(environment, command));
        if (!variable.equals("JVMFLAGS")) {
          flags.addAll(0, List.of(environment.get(variable).split(" ")));
        }
        assertThat(flags)
            .containsOnlyOnce(flag)
            .filteredOn(each -> each.matches(".*Use\\w+GC|-Xm.*|.*machineId.*"))
            .containsExactly(flag, "-Xms300m", "-Dio.netty.machineId=1");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "JVMFLAGS, -XX:MaxRAM=256m, Serial, 0",
    "JVMFLAGS, -XX:MaxRAM=512m, Parallel, 0",
    "JVMFLAGS, -XX:MaxRAM=1g, G1, 8",
    "JVMFLAGS, -XX:MaxRAM=1g -XX:MaxRAMPercentage=40.0, Parallel, 0",
    "JVMFLAGS, -XX:MaxRAM=1g -XX:MaxRAMPercentage=75, G1, 8",
    "JVMFLAGS, -Xmx511m, Parallel, 0",
    "JVMFLAGS, -Xmx0x10000000, Parallel, 0",
    "JVMFLAGS, -Xms1g -XX:MaxRAM=1536m, G1, 8",
    "JVMFLAGS, -Xmx128m -XX:MaxHeapSize=1073741824, G1, 8",
    "JAVA_TOOL_OPTIONS, -Xmx4G, G1, 8",
    "ZK_SERVER_HEAP, 255, Serial, 0",
    "ZK_SERVER_HEAP, 256, Parallel, 0",
    "ZK_SERVER_HEAP, 512, G1, 8",
    "JVMFLAGS, -Xmx1g -Djute.maxbuffer=3000000, G1, 16",
    "JVMFLAGS, -Xmx1g -Djute.maxbuffer=0x400000, Parallel, 0",
    "JVMFLAGS, -Xmx2g -Djute.maxbuffer=0x400000, G1, 32",
    "JVMFLAGS, -Xmx8g -Djute.maxbuffer=50000000, Parallel, 0",
    "JVMFLAGS, -Xmx1g -Djute.maxbuffer=many, G1, 8",
    "JVMFLAGS, -Xmx1g -XX:+UseG1GC, G1, 8",
    "JVMFLAGS, -Xmx1g -XX:+UseParallelGC, Parallel, 0",
    "JVMFLAGS, -Xmx1g -XX:-UseG1GC, Parallel, 0"
  })
  void collectorDependsOnTheHeapAndTheLargestValue(
      String variable, String value, String collector, int regionMb) throws Exception {
    List<String> flags = flags(call(Map.of(variable, value), "server"));

    assertThat(flags)
        .filteredOn(flag -> flag.matches("-XX:[+]Use\\w+GC"))
        .containsExactly("-XX:+Use" + collector + "GC");
    assertThat(flags)
        .filteredOn(flag -> flag.contains("RegionSize"))
        .isEqualTo(regionMb == 0 ? List.of() : List.of("-XX:G1HeapRegionSize=" + regionMb + "m"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"CONCLAVE_JUTE_MAXBUFFER", "CONCLAVE_juteMaxBuffer"})
  void theLargestValueMayBeInAVariable(String name) throws Exception {
    assertThat(flags(call(Map.of("ZK_SERVER_HEAP", "4096", name, "4000000"), "server")))
        .contains("-XX:G1HeapRegionSize=32m");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-Xmn200m", "-XX:NewRatio=3", "-XX:MaxNewSize=200m"})
  void theOperatorsYoungGenerationWins(String flag) throws Exception {
    assertThat(flags(call(Map.of("JVMFLAGS", "-Xmx1g " + flag), "server")))
        .filteredOn(each -> each.matches("-Xmn.*|.*New.*"))
        .containsExactly(flag);
  }

  @Test
  void inliningIsLimitedUnlessTheOperatorSetsIt() throws Exception {
    assertThat(flags(call(Map.of("JAVA_TOOL_OPTIONS", "-XX:FreqInlineSize=325"), "server")))
        .filteredOn(flag -> flag.contains("Inline"))
        .containsExactly("-XX:InlineSmallCode=1000");
  }

  @Test
  void theArchiveIsNotRelocated() throws Exception {
    archive(Map.of());

    assertThat(flags(call(Map.of("CONCLAVE_ARCHIVE", "wait"), "ls")))
        .containsSubsequence("-XX:+UnlockDiagnosticVMOptions", "-XX:ArchiveRelocationMode=0");
  }

  /** Lets the JVM write the archive that it is asked for, with its environment as the content. */
  private void rehearse(String before) throws IOException {
    Files.writeString(
        home.resolve("jdk/bin/java"),
        """
        #!/bin/sh
        for argument; do
          case $argument in
            -XX:ArchiveClassesAtExit=* | -XX:AOTCacheOutput=*) BEFORE; env >"${argument#*=}" ;;
          esac
        done
        printf '%s\\n' "$@"
        """
            .replace("BEFORE", before));
  }

  private Path archive(Map<String, String> environment) throws Exception {
    rehearse(":");
    Map<String, String> all = new HashMap<>(environment);
    all.putAll(Map.of("CONCLAVE_ARCHIVE", "wait", "ZK_SERVER_HEAP", "1024"));
    return archiveOf(call(all, "server")).orElseThrow();
  }

  private static Optional<Path> archiveOf(Called called) {
    return flags(called).stream()
        .filter(flag -> flag.matches("-XX:(SharedArchiveFile|AOTCache)=.*"))
        .map(flag -> Path.of(flag.substring(flag.indexOf('=') + 1)))
        .findFirst();
  }

  private Optional<Path> archiveOfCommand() throws Exception {
    return archiveOf(call(Map.of("CONCLAVE_ARCHIVE", "on", "JVMFLAGS", NO_LIMIT), "ls"));
  }

  private Path awaitArchive() throws Exception {
    Await.until("an archive", () -> archiveOfCommand().isPresent());
    Path archive = archiveOfCommand().orElseThrow();
    Await.until("the end of the rehearsal", () -> Files.notExists(Path.of(archive + ".lock")));
    return archive;
  }

  @ParameterizedTest
  @CsvSource({
    "JVMFLAGS, -Da=1, aot",
    "JVMFLAGS, -javaagent:exporter.jar, jsa",
    "JVMFLAGS, --add-opens=java.base/java.lang=ALL-UNNAMED, jsa",
    "JMXLOCALONLY, true, jsa"
  })
  void anAotCacheIsUsedWhereTheJvmAcceptsIt(String variable, String value, String kind)
      throws Exception {
    assertThat(archive(Map.of(variable, value))).hasExtension(kind);
  }

  @Test
  void aMisspeltCollectorIsReported() throws Exception {
    assertThat(call(Map.of("JVMFLAGS", "-Xmx1g -XX:+UseZgc"), "server").said())
        .contains("Ignoring -XX:+UseZgc", "Using G1");
  }

  @Test
  void aLinkNamedEtcdRunsThatCommandWithAServersFlags() throws Exception {
    Path link = Files.createSymbolicLink(home.resolve("etcd"), home.resolve("bin/conclave"));
    Command command =
        Command.of(link, "--name", "a")
            .variable("JAVA_HOME", home.resolve("jdk"))
            .variable("CONCLAVE_ARCHIVE", "off");

    assertThat(command.run().out().lines())
        .contains("-XX:+ExitOnOutOfMemoryError")
        .endsWith("conclave.cli.Main", "etcd", "--name", "a");
  }

  @Test
  void theRehearsalsProfilesDoNotDelayTheOptimizingCompiler() throws Exception {
    archive(Map.of());

    assertThat(flags(call(Map.of("CONCLAVE_ARCHIVE", "on", "ZK_SERVER_HEAP", "1024"), "server")))
        .containsSubsequence("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTReplayTraining");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-XX:+UseZGC", "-Xmx40g"})
  void noArchiveIsMadeThatTheJvmWouldIgnore(String flag) throws Exception {
    call(Map.of("CONCLAVE_ARCHIVE", "on", "JVMFLAGS", flag), "server");

    assertThat(home.resolve("target/dist/archive")).doesNotExist();
  }

  /** The rehearsal ends only after the commands, and after a signal for their process group. */
  @Test
  void noCommandWaitsForTheArchive() throws Exception {
    Path started = home.resolve("started");
    Path end = home.resolve("end");
    rehearse(
        "echo >>%s; while [ ! -e %s -a -d %s ]; do sleep 0.05; done".formatted(started, end, home));
    Command probe =
        Command.of(
                "setsid", "-w", "sh", "-c", "\"$0\" ls 3>&1; kill -TERM 0", home + "/bin/conclave")
            .variables(
                Map.of("JAVA_HOME", home + "/jdk", "CONCLAVE_ARCHIVE", "on", "JVMFLAGS", NO_LIMIT));

    // The pipe ends only when no process holds it open.
    assertThat(probe.startWithPipes().inputReader().lines()).endsWith("conclave.cli.Main", "ls");
    Await.until("the rehearsal", () -> Files.exists(started));
    assertThat(archiveOfCommand()).isEmpty();
    Files.createFile(end);

    awaitArchive();
    assertThat(Files.readAllLines(started)).hasSize(1);
  }

  @Test
  void aServerWithAMemoryLimitHasNoRehearsalBesideIt() throws Exception {
    rehearse(":");

    call(Map.of("CONCLAVE_ARCHIVE", "on", "JVMFLAGS", "-XX:MaxRAM=4g"), "server");

    assertThat(home.resolve("target/dist/archive")).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"cut", "zeros", "zeros by a power cut"})
  void aDamagedArchiveIsNotUsedAndIsReplaced(String damage) throws Exception {
    Path archive = archive(Map.of());
    Path checked = Path.of(archive + ".checked");
    byte[] bytes = Files.readAllBytes(archive);
    Arrays.fill(bytes, 10, 20, (byte) 0);
    Files.write(archive, damage.equals("cut") ? Arrays.copyOf(bytes, 10) : bytes);
    if (damage.endsWith("power cut")) {
      Files.writeString(checked, "another boot\n");
    } else {
      Files.setLastModifiedTime(checked, FileTime.from(Instant.now().minusSeconds(5)));
    }

    assertThat(archiveOfCommand()).isEmpty();
    assertThat(awaitArchive()).content().contains("PATH=").doesNotContain("\0");
  }

  @Test
  void theOperatorLearnsThatLargeValuesRuleOutG1() throws Exception {
    assertThat(call(Map.of("JVMFLAGS", "-Xmx1g -Djute.maxbuffer=4194304"), "server").said())
        .contains("parallel collector", "4194304");
  }

  @Test
  void commentsInArgumentFilesAreNoFlags() throws Exception {
    Path file = home.resolve("my flags");
    Files.writeString(file, "#-XX:+UseSerialGC\r\n-Xmx1g # -Xmx100m\r\n-Djute.maxbuffer=3000000");

    assertThat(flags(call(Map.of("JDK_JAVA_OPTIONS", "\"@" + file + "\""), "server")))
        .contains("-XX:+UseG1GC", "-XX:G1HeapRegionSize=16m");
  }

  @Test
  void theServerThatCreatesTheArchiveDoesNotGetTheOperatorsSettings() throws Exception {
    assertThat(archive(Map.of("CONCLAVE_DATA_DIR", "/real", "NOTIFY_SOCKET", "/real")))
        .content()
        .contains("PATH=")
        .doesNotContain("/real");
  }

  @Test
  void flagsInArgumentFilesReplaceDefaults() throws Exception {
    Path file = Files.writeString(home.resolve("flags"), "-XX:+UseSerialGC\n-Xms300m\n");
    for (String flag : List.of("@" + file, "-XX:VMOptionsFile=" + file)) {
      assertThat(flags(call(Map.of("SERVER_JVMFLAGS", flag), "server")))
          .contains(flag)
          .noneMatch(each -> each.matches(".*Use\\w+GC"));
    }
  }

  /** Runs {@code java -version} with the flags that the script passes. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "-XX:+UseG1GC",
        "-Xmx1g -XX:InitialTenuringThreshold=3 -Xmn100m",
        "-Xmx2g -Djute.maxbuffer=4000000",
        "-Xmx1g -XX:+AggressiveHeap",
        "-XX:+UseSerialGC -Xms300m",
        "-XX:+UseConcMarkSweepGC -XX:+PrintGCDateStamps -XX:MaxPermSize=64m",
        "-XX:+UseLargePages -XX:-TieredCompilation"
      })
  void theJvmStartsWithTheFlags(String given) throws Exception {
    for (String command : List.of("server", "ls")) {
      List<String> java = new ArrayList<>(List.of(Jvm.executable()));
      java.addAll(flags(call(Map.of("JVMFLAGS", given), command)));
      java.removeIf(flag -> flag.startsWith("-Dslf4j"));
      java.add("-version");
      Command.of(java).run().orFail();
    }
  }

  @Test
  void theEnvironmentFilesBesideZooCfgAreRead() throws Exception {
    Path conf = Files.createDirectories(home.resolve("etc/my conf"));
    Path config = Files.writeString(conf.resolve("zoo.cfg"), "");
    Files.writeString(
        conf.resolve("zookeeper-env.sh"),
        """
        echo a greeting
        export ZOO_LOG_DIR=/var/log/zookeeper
        export SERVER_JVMFLAGS="$SERVER_JVMFLAGS -Da=$ZOOCFGDIR/jaas.conf"
        JMXPORT=9010
        """
            .replace("$ZOOCFGDIR", "${ZOOCFGDIR##*/}"));
    // An unset variable, a failing command and variables of the script's own must do no harm.
    Files.writeString(
        conf.resolve("java.env"),
        "home=/x; config=/y; set -- z\nfalse\nexport JVMFLAGS=\"-Db=2 $JVMFLAGS\"\nZK_SERVER_HEAP=700\n");

    Called called = call(Map.of("SERVER_JVMFLAGS", "-Da=0"), "server", config.toString());
    assertThat(called.arguments())
        .containsSubsequence("-Xmx700m", "-Dzookeeper.log.dir=/var/log/zookeeper", "-Da=0", "-Db=2")
        .endsWith("conclave.cli.Main", "server", config.toString());
    assertThat(jmx(called)).contains(JMX + ".port=9010");
    assertThat(called.said()).contains("a greeting");

    assertThat(call(Map.of("ZOOCFGDIR", conf.toString()), "ls", "/").arguments())
        .contains("-Db=2", "-Xmx256m")
        .endsWith("ls", "/");
    assertThat(call(Map.of(), "ls", "/").arguments()).doesNotContain("-Db=2");
  }

  @Test
  void simulationsGetTheDefaultHeap() throws Exception {
    assertThat(call(Map.of(), "simulate", "--starved").arguments())
        .noneMatch(flag -> flag.startsWith("-Xmx") || flag.contains("TieredStopAtLevel"));
  }

  @Test
  void replaysTrimTheirHeapUnlessItHasALimit() throws Exception {
    assertThat(call(Map.of(), "undo", "/a").arguments())
        .contains("-Xmn32m", "-Dconclave.trimHeap=true");
    assertThat(call(Map.of("ZK_CLIENT_HEAP", "24"), "history", "/a").arguments())
        .doesNotContain("-Xmn32m");
  }

  @Test
  void zoocfgdirSelectsTheConfigurationDirectory() throws Exception {
    Path conf = Files.createDirectories(home.resolve("conf"));
    Files.writeString(conf.resolve("zoo.cfg"), "");
    Files.writeString(conf.resolve("zoo1.cfg"), "");
    Map<String, String> environment = Map.of("ZOOCFGDIR", conf.toString());

    assertThat(call(environment, "server").arguments()).endsWith("conclave.cli.Main", "server");
    assertThat(
            call(Map.of("ZOOCFGDIR", conf.toString(), "ZOOCFG", "zoo1.cfg"), "server").arguments())
        .endsWith("server", conf + "/zoo1.cfg");
    assertThat(call(environment, "server", "zoo1.cfg").arguments())
        .endsWith("server", conf + "/zoo1.cfg");
    assertThat(call(environment, "server", "none.cfg").arguments()).endsWith("server", "none.cfg");
    assertThat(call(environment, "server", "--help").arguments()).endsWith("server", "--help");
  }

  /** ZooKeeper runs on Java 8, so an existing java.env may point to it. */
  @Test
  void anOldJavaFromAnEnvironmentFileIsIgnored() throws Exception {
    Path config = Files.writeString(home.resolve("zoo.cfg"), "");
    Path old = Files.createDirectories(home.resolve("jdk8/bin")).resolve("java");
    Files.writeString(old, "#!/bin/sh\necho 'openjdk version \"1.8.0_392\"' >&2\n");
    assertThat(old.toFile().setExecutable(true)).isTrue();
    Files.writeString(home.resolve("java.env"), "export JAVA_HOME=" + home.resolve("jdk8"));

    Called called = call(Map.of(), "server", config.toString());
    assertThat(called.arguments()).endsWith("server", config.toString());
    assertThat(called.said()).contains("Ignoring JAVA_HOME=" + home.resolve("jdk8"), "java.env");
  }

  @Test
  void jmxPortIsOnLoopbackWithoutALoginOrAHostName() throws Exception {
    for (String auth : List.of("", "false", "yes")) {
      Called called = call(Map.of("JMXPORT", "9010", "JMXAUTH", auth), "server");
      assertThat(jmx(called))
          .endsWith(JMX + ".host=127.0.0.1", "-Djava.rmi.server.hostname=127.0.0.1");
      assertThat(called.said()).isEmpty();
    }
    assertThat(jmx(call(Map.of("JMXPORT", "9010", "JMXAUTH", "TRUE"), "server"))).hasSize(4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-Djava.rmi.server.hostname=zk1", JMX + ".authenticate=true"})
  void theJvmsFlagsOpenTheJmxPortLikeTheirVariables(String flag) throws Exception {
    Called called = call(Map.of("JMXPORT", "9010", "SERVER_JVMFLAGS", flag), "server");

    assertThat(called.arguments()).contains(flag).noneMatch(each -> each.endsWith("127.0.0.1"));
    assertThat(called.said().contains("no authentication")).isEqualTo(flag.endsWith("zk1"));
  }

  @Test
  void jmxPortOpensRemoteJmx() throws Exception {
    Called called = call(Map.of("JMXPORT", "9010", "JMXHOSTNAME", "zk1"), "server");
    assertThat(jmx(called))
        .containsExactly(
            JMX,
            JMX + ".port=9010",
            JMX + ".authenticate=false",
            JMX + ".ssl=false",
            "-Djava.rmi.server.hostname=zk1");
    assertThat(called.said()).startsWith("JMX port 9010 has no authentication");

    Called careful =
        call(
            Map.of("JMXPORT", "9010", "JMXAUTH", "true", "JMXSSL", "true", "JMXHOSTNAME", "zk1"),
            "server");
    assertThat(jmx(careful))
        .containsExactly(
            JMX,
            JMX + ".port=9010",
            JMX + ".authenticate=true",
            JMX + ".ssl=true",
            "-Djava.rmi.server.hostname=zk1");
    assertThat(careful.said()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"'', false", "127.0.0.1, false", OtherHost.SERVER_ADDRESS + ", true"})
  void anotherHostReachesJmxOnlyIfItHasAHostName(String hostName, boolean isReached)
      throws Exception {
    assumeTrue(OtherHost.isAvailable(), "needs root");
    List<String> flags = jmx(call(Map.of("JMXPORT", "9010", "JMXHOSTNAME", hostName), "server"));
    Path config = home.resolve("zoo.cfg");
    Files.writeString(config, "clientPort=2181\ndataDir=" + home.resolve("data"));
    try (OtherHost other = new OtherHost();
        ChildProcesses processes = new ChildProcesses(home)) {
      processes.start(
          other.onServer().with(Jvm.conclave(flags.toArray(String[]::new))).with("server", config));
      Await.until("the server listens", () -> other.listensLocally(2181));

      assertThat(other.listensLocally(9010)).isTrue();
      assertThat(other.reaches(9010)).isEqualTo(isReached);
    }
  }

  @Test
  void theCureOfAnOpenJmxPortClosesIt() throws Exception {
    Map<String, String> environment = new HashMap<>(Map.of("JMXPORT", "" + FreePorts.next()));
    assertThat(jmxFinding(environment))
        .contains(
            "write \"controlRole PASSWORD\" into a FILE that only the server's user can read; then add "
                + JMX
                + ".password.file=FILE to SERVER_JVMFLAGS; then export JMXAUTH=true");

    Path file = Files.writeString(home.resolve("jmx.password"), "controlRole secret\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    // With a login, the port would listen on all addresses.
    environment.put(
        "SERVER_JVMFLAGS", JMX + ".password.file=" + file + " " + JMX + ".host=127.0.0.1");
    environment.put("JMXAUTH", "true");

    assertThat(jmxFinding(environment)).containsPattern("JMXPORT \\S+ nothing: it needs a login");
  }

  /** Starts a server with the script's flags for JMX, and returns what it says about that port. */
  private String jmxFinding(Map<String, String> environment) throws Exception {
    String[] flags = jmx(call(environment, "server")).toArray(String[]::new);
    int port = FreePorts.next();
    Path config =
        Files.writeString(
            home.resolve("zoo.cfg"),
            "clientPort=%d\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\ndataDir=%s"
                .formatted(port, home.resolve("data")));
    try (ChildProcesses processes = new ChildProcesses(home)) {
      processes.start(Command.of(Jvm.conclave(flags)).with("server", config));
      Command status = Command.of(Jvm.conclave()).with("status", "--security", "127.0.0.1:" + port);
      Await.until("the server reports its ports", () -> status.run().out().contains("JMXPORT"));
      return status.run().out().replaceAll("\\s+", " ");
    }
  }

  @Test
  void aCheckGetsTheServersSettingsButNoFlagThatWritesOrListens() throws Exception {
    Path conf = Files.createDirectory(home.resolve("conf"));
    Path config = Files.createFile(conf.resolve("zoo.cfg"));
    Files.writeString(conf.resolve("java.env"), "JMXPORT=9010\nJVMFLAGS=-Dzookeeper.a=it\\'s\n");
    Path file = Files.writeString(conf.resolve("flags"), "-Db=\"x y\"\n-Xloggc:unwanted.log\n");
    Files.writeString(
        home.resolve("jdk/bin/java"), "#!/bin/sh\nprintf '%s\\n' $JAVA_TOOL_OPTIONS \"$@\"\n");
    Map<String, String> environment =
        Map.of(
            "CONCLAVE_ARCHIVE",
            "on",
            "ZOOCFGDIR",
            conf.toString(),
            "JAVA_TOOL_OPTIONS",
            "-javaagent:unwanted.jar -Dc=3",
            "SERVER_JVMFLAGS",
            "-Xmx3g -Xlog:gc:file=unwanted.log -agentlib:jdwp=unwanted -XX:+UsePerfData"
                + " -Dlogback.configurationFile=unwanted.xml @"
                + file);

    Called called = call(environment, "server", "--check", "zoo.cfg");

    assertThat(called.arguments())
        .contains("-Xmx3g", "-Dzookeeper.a=it's", "-Db=x y", "-Dc=3", "-XX:-UsePerfData")
        .noneMatch(word -> word.matches(".*(unwanted|jmxremote|[+]UsePerfData).*|@.*"))
        .endsWith("server", config.toString(), "--check");
    assertThat(called.said()).isEmpty();
    assertThat(home.resolve("target/dist/archive")).doesNotExist();
  }

  @Test
  void withoutAPortJmxIsLocal() throws Exception {
    assertThat(jmx(call(Map.of("JMXLOCALONLY", "true"), "server")))
        .containsExactly(JMX, JMX + ".local.only=true");
    assertThat(jmx(call(Map.of("JMXDISABLE", "false", "JMXPORT", "1"), "server"))).hasSize(6);
    assertThat(jmx(call(Map.of("JMXDISABLE", "true", "JMXPORT", "1"), "server"))).isEmpty();
    assertThat(jmx(call(Map.of("JMXDISABLE", "true", "JMXLOCALONLY", "1"), "server"))).isEmpty();
  }

  @Test
  void otherCommandsOpenNoJmxPort() throws Exception {
    assertThat(jmx(call(Map.of("JMXPORT", "9010"), "status", "zk1:2181"))).isEmpty();
  }

  /** The server on the same machine holds these ports. */
  @Test
  void shortCommandsIgnoreTheMonitoringPortsInJvmflags() throws Exception {
    String agent = "-javaagent:/opt/jmx_prometheus_javaagent.jar=7070:zk.yaml";
    Map<String, String> shared = Map.of("JVMFLAGS", JMX + ".port=9010 " + agent + " -Da=b -Xms4g");
    assertThat(flags(call(shared, "get", "/")))
        .contains("-Da=b", "-Xms4g")
        .doesNotContain(JMX + ".port=9010", agent);
    assertThat(flags(call(shared, "health")))
        .contains("-Da=b")
        .doesNotContain(JMX + ".port=9010", agent, "-Xms4g");
    assertThat(jmx(call(shared, "failover", "status", "f.yaml"))).isEmpty();
    assertThat(flags(call(shared, "failover", "f.yaml"))).contains(JMX + ".port=9010", agent);
    assertThat(jmx(call(Map.of("CLIENT_JVMFLAGS", JMX + ".port=9011"), "shell"))).hasSize(1);
  }

  /** Uses the checkout's own layout, and a fake Maven that records its arguments. */
  @ParameterizedTest
  @ValueSource(
      strings = {"pom.xml", "core/state/pom.xml", "server/etcd/src/main", "tools/cli/src/main"})
  void aCheckoutIsBuiltOnceAfterEachChange(String source) throws Exception {
    for (String path : List.of("tools/cli/src", source)) {
      assertThat(Path.of("../..", path)).exists();
      Files.createDirectories(home.resolve(path));
    }
    Path builds = home.resolve("builds");
    for (String program : List.of("jdk/bin/javac", "jdk/bin/mvn")) {
      Path fake = Files.writeString(home.resolve(program), "#!/bin/sh\necho \"$*\" >>builds\n");
      assertThat(fake.toFile().setExecutable(true)).isTrue();
    }
    Map<String, String> path =
        Map.of("PATH", home.resolve("jdk/bin") + ":" + System.getenv("PATH"));

    assertThat(call(path, "ls").said()).contains("First run", "Built.");
    assertThat(call(path, "ls").said()).isEmpty();
    FileTime built = Files.getLastModifiedTime(home.resolve("target/dist/built"));
    Files.setLastModifiedTime(
        home.resolve(source), FileTime.from(built.toInstant().plusSeconds(2)));
    assertThat(call(path, "ls").said()).contains("The sources have changed");

    assertThat(Files.readAllLines(builds))
        .hasSize(2)
        .allMatch(line -> line.matches(".* -Pdist .* -pl tools/cli(,!\\S+)+ -am package"));
  }

  /** The other rehearsal ends during the script's first pause. */
  @Test
  void waitAlsoWaitsForTheRehearsalOfAnotherCommand() throws Exception {
    Path archive = archive(Map.of());
    Path lock = Files.createDirectory(Path.of(archive + ".lock"));
    Files.move(archive, lock.resolve("archive"));
    String finish = "#!/bin/sh\nmv '%1$s/archive' '%2$s' && rmdir '%1$s'\n";
    Path pause = Files.writeString(home.resolve("jdk/bin/sleep"), finish.formatted(lock, archive));
    assertThat(pause.toFile().setExecutable(true)).isTrue();
    rehearse("exit 1");
    String path = pause.getParent() + ":" + System.getenv("PATH");

    Called called = call(Map.of("CONCLAVE_ARCHIVE", "wait", "PATH", path), "ls");

    assertThat(archiveOf(called)).contains(archive);
  }

  @Test
  void aFailedRehearsalLeavesItsLog() throws Exception {
    rehearse("echo crashed; kill -ABRT $$");

    Called called = call(Map.of("CONCLAVE_ARCHIVE", "wait"), "ls");

    assertThat(archiveOf(called)).isEmpty();
    assertThat(called.said()).isEmpty();
    try (Stream<Path> files = Files.list(home.resolve("target/dist/archive"))) {
      assertThat(files)
          .singleElement()
          .satisfies(log -> assertThat(log).content().contains("crashed"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"server --debug %s", "--debug server %s", "server %s --debug", "server -- %s"})
  void aServerIsTheSameInEveryOrderOfArguments(String line) throws Exception {
    Path config = Files.writeString(home.resolve("zoo.cfg"), "");
    Files.writeString(home.resolve("java.env"), "SERVER_JVMFLAGS=-Denforce.auth.enabled=true");

    assertThat(flags(call(Map.of(), line.formatted(config).split(" "))))
        .contains("-Denforce.auth.enabled=true")
        .isEqualTo(flags(call(Map.of(), "server", config.toString())));
    assertThat(
            call(Map.of("ZOOCFGDIR", home.toString()), line.formatted("zoo.cfg").split(" "))
                .arguments())
        .containsSequence("server", config.toString());
  }

  @Test
  void aSubcommandHasItsFlagsAfterDebug() throws Exception {
    assertThat(flags(call(Map.of(), "--debug", "backup", "follow")))
        .isEqualTo(flags(call(Map.of(), "backup", "follow")));
  }

  @ParameterizedTest
  @CsvSource({
    "-Xms128m, -Xmx616m",
    "-Xmn100m, -Xmx616m",
    "-XX:InitialHeapSize=1m, -Xmx616m",
    "-Xms700m,",
    "-XX:MinHeapSize=700m -Xms1m,"
  })
  void anInitialHeapDoesNotLowerTheMaximum(String flag, String maximum) throws Exception {
    assertThat(flags(call(Map.of("JVMFLAGS", "-XX:MaxRAM=1g " + flag), "server")))
        .filteredOn(each -> each.startsWith("-Xmx"))
        .isEqualTo(Stream.ofNullable(maximum).toList());
  }

  @ParameterizedTest
  @CsvSource({
    "recover, '', '', -Xmx616m",
    "restore, 700, '', -Xmx700m",
    "restore, 700, 300, -Xmx300m",
    "restore, 100, '',",
    "history, 700, '',"
  })
  void commandsThatReplaceAServersDataGetItsHeap(
      String command, String ofServer, String ofClient, String maximum) throws Exception {
    Map<String, String> environment =
        Map.of("JVMFLAGS", "-XX:MaxRAM=1g", "ZK_SERVER_HEAP", ofServer, "ZK_CLIENT_HEAP", ofClient);

    assertThat(flags(call(environment, command)))
        .filteredOn(each -> each.startsWith("-Xmx"))
        .isEqualTo(Stream.ofNullable(maximum).toList());
  }

  @Test
  void environmentFileThatZoocfgdirHidesIsReported() throws Exception {
    Path config = Files.writeString(home.resolve("zoo.cfg"), "");
    Files.writeString(home.resolve("java.env"), "ZK_SERVER_HEAP=700");

    assertThat(call(Map.of("ZOOCFGDIR", home + "/bin"), "server", config.toString()).said())
        .contains("Ignoring " + home.resolve("java.env"), "ZOOCFGDIR");
    assertThat(call(Map.of("ZOOCFGDIR", home + "/."), "server", config.toString()).said())
        .doesNotContain("Ignoring");
  }

  @Test
  void classpathFollowsTheOwnJarsWithoutEmptyEntries() throws Exception {
    Path own = Files.createFile(home.resolve("target/dist/lib/own.jar"));

    assertThat(call(Map.of("CLASSPATH", ":/a b.jar::/c/*:"), "server").arguments())
        .containsSequence("-cp", own.toRealPath() + ":/a b.jar:/c/*");
  }

  /** Other JVMs of this machine must not be found, so this test uses only that part. */
  @Test
  void javaOnThePathMayBeAScriptThatSelectsAJvm() throws Exception {
    Path shim = Files.createDirectory(home.resolve("shims")).resolve("java");
    Files.writeString(shim, "#!/bin/sh\nexec '%s' \"$@\"\n".formatted(Jvm.executable()));
    assertThat(shim.toFile().setExecutable(true)).isTrue();
    String script =
        """
        set -euo pipefail
        . <(sed -E 's,(/usr|/opt|/Library|/[.]sdkman)/,/none/,g' "$0")
        find_java
        echo "$java_home $java_major"
        """;
    Command find =
        Command.of("bash", "-c", script, home + "/bin/lib/java.sh")
            .withoutVariables("JAVA_HOME")
            .variable("PATH", shim.getParent() + ":" + System.getenv("PATH"));

    assertThat(find.runMerged().out().lines())
        .containsExactly(System.getProperty("java.home") + " " + Runtime.version().feature());
  }
}

package conclave.cli;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks dependency rules that Maven can't enforce. This test is in the module cli because its
 * class path contains all modules that are shipped.
 */
class ArchitectureTest {
  /** Packages whose results must depend only on arguments, so that runs can be replayed. */
  private static final String[] DECIDING = {
    "conclave.protocol..",
    "conclave.state..",
    "conclave.keyspace..",
    "conclave.consensus..",
    "conclave.replica.."
  };

  /** The benchmarks are left out, because they compare clients. */
  private static final String[] TOOLS =
      Stream.of("admin", "backup", "cli", "console", "history", "launch")
          .map(ArchitectureTest::in)
          .toArray(String[]::new);

  /** The table of docs/internals/architecture.md: the modules that each module may use. */
  private static final Map<String, List<String>> ALLOWED =
      Map.ofEntries(
          Map.entry("protocol", List.of()),
          Map.entry("state", List.of("protocol", "keyspace")),
          Map.entry("keyspace", List.of("protocol")),
          Map.entry("http", List.of("protocol")),
          Map.entry("report", List.of()),
          Map.entry("etcd", List.of("protocol", "keyspace", "state", "replica", "http", "report")),
          Map.entry("consensus", List.of("protocol")),
          Map.entry("replica", List.of("protocol", "state", "keyspace", "consensus")),
          Map.entry("storage", List.of("protocol", "state", "keyspace", "consensus")),
          Map.entry(
              "simulator",
              List.of("protocol", "state", "keyspace", "consensus", "replica", "storage")),
          Map.entry(
              "server",
              List.of(
                  "protocol",
                  "state",
                  "keyspace",
                  "http",
                  "etcd",
                  "consensus",
                  "replica",
                  "storage",
                  "report")),
          Map.entry(
              "history",
              List.of("protocol", "state", "keyspace", "storage", "client", "recipes", "admin")),
          Map.entry(
              "backup",
              List.of(
                  "protocol",
                  "state",
                  "keyspace",
                  "storage",
                  "history",
                  "admin",
                  "http",
                  "etcd",
                  "server")),
          Map.entry(
              "console",
              List.of(
                  "protocol",
                  "state",
                  "keyspace",
                  "client",
                  "recipes",
                  "http",
                  "admin",
                  "history",
                  "report")),
          Map.entry(
              "launch",
              List.of(
                  "protocol",
                  "state",
                  "keyspace",
                  "consensus",
                  "replica",
                  "storage",
                  "server",
                  "client",
                  "recipes",
                  "admin",
                  "http",
                  "etcd",
                  "history",
                  "backup",
                  "report")),
          Map.entry("harness", List.of("protocol")),
          Map.entry("client", List.of("protocol")),
          Map.entry(
              "admin",
              List.of("protocol", "keyspace", "consensus", "http", "client", "recipes", "report")),
          Map.entry("recipes", List.of("protocol", "client")),
          Map.entry("failover", List.of("protocol", "client", "recipes", "http")));

  private static JavaClasses classes;

  @BeforeAll
  static void read() {
    classes =
        new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            // The jars of the testkit and of failover contain relocated copies of other modules.
            .withImportOption(location ->
                !location.contains("/testkit/target/")
                    && !location.contains("/conclave-testkit-")
                    && !location.contains("/failover/shaded/"))
            .importPackages("conclave");
  }

  @Test
  void theRulesCoverEveryModule() {
    for (String module : modules()) {
      assertThat(classes.stream().map(JavaClass::getPackageName))
          .as("classes of " + module)
          .anyMatch(name -> name.startsWith("conclave." + module));
    }
  }

  private static List<String> modules() {
    List<String> modules = new ArrayList<>(ALLOWED.keySet());
    modules.add("cli");
    return modules;
  }

  /** Maven alone isn't enough, because a module also sees the dependencies of its dependencies. */
  @Test
  void modulesUseOnlyTheirAllowedDependencies() {
    for (Map.Entry<String, List<String>> entry : ALLOWED.entrySet()) {
      String[] others =
          modules().stream()
              .filter(
                  module -> !module.equals(entry.getKey()) && !entry.getValue().contains(module))
              .map(ArchitectureTest::in)
              .toArray(String[]::new);
      noClasses()
          .that()
          .resideInAPackage(in(entry.getKey()))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(others)
          .because(
              "docs/internals/architecture.md lets " + entry.getKey() + " use " + entry.getValue())
          .check(classes);
    }
  }

  private static String in(String module) {
    return "conclave." + module + "..";
  }

  /** The libraries have their own JSON, so that they impose no Jackson on applications. */
  @Test
  void onlyTheLibrariesUseTheirOwnJson() {
    noClasses()
        .that()
        .resideOutsideOfPackages(in("recipes"), in("failover"))
        .should()
        .dependOnClassesThat()
        .resideInAPackage("conclave.recipes.internal")
        .check(classes);
  }

  /** Simulated disks are only for tests and the simulator. */
  @Test
  void productionCodeUsesNoSimulatedDisk() {
    noClasses()
        .that()
        .resideOutsideOfPackages("conclave.simulator..", "conclave.storage.simulated..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("conclave.storage.simulated..")
        .check(classes);
  }

  /** So all tools know the same rules for TLS, logins and members that are down. */
  @Test
  void onlyTheTargetOpensTheConnectionsOfTools() {
    noClasses()
        .that()
        .resideInAnyPackage(TOOLS)
        .and()
        .resideOutsideOfPackage("conclave.admin.connection")
        .and()
        .haveNameNotMatching("conclave.backup.store.(AwsHttp|AzureHttp)")
        .should()
        .accessTargetWhere(describe("a connection is opened", ArchitectureTest::opensConnection))
        .check(classes);
  }

  /** So all tools have the same facts and the same fallback for older servers. */
  @Test
  void onlyAdminAsksAServerForItsState() {
    noClasses()
        .that()
        .resideInAnyPackage(TOOLS)
        .and()
        .resideOutsideOfPackages("conclave.admin.member", "conclave.admin.connection")
        .should()
        .accessTargetWhere(describe("a word or a page is read", ArchitectureTest::readsState))
        .check(classes);
  }

  private static boolean readsState(JavaAccess<?> access) {
    String name = access.getTarget().getName();
    return switch (access.getTargetOwner().getSimpleName()) {
      case "FourLetterWord", "MemberStateText" -> true;
      case "Target" -> name.equals("ask");
      case "HttpEndpoint" -> name.equals("get");
      case "CommandAnswer" ->
          !access.getOriginOwner().getSimpleName().matches("ActivityClient|Members");
      default -> false;
    };
  }

  private static boolean opensConnection(JavaAccess<?> access) {
    String name = access.getTarget().getName();
    return switch (access.getTargetOwner().getName()) {
      case "conclave.client.ConclaveClient", "conclave.client.BlockingClient" ->
          name.equals("connect");
      case "java.net.URL" -> name.startsWith("open");
      case "java.net.Socket",
          "java.net.http.HttpClient",
          "org.apache.hc.client5.http.impl.classic.HttpClients",
          "software.amazon.awssdk.http.apache5.Apache5HttpClient",
          "java.nio.channels.SocketChannel",
          "javax.net.SocketFactory",
          "javax.net.ssl.SSLSocketFactory",
          "io.netty.bootstrap.Bootstrap" ->
          true;
      default -> false;
    };
  }

  /** The stores are exempt, because their HTTP libraries have the same limit. */
  @Test
  void hostsOfUrlsHaveOneParser() {
    noClasses()
        .that()
        .resideOutsideOfPackages("conclave.backup.store..", "conclave.harness..")
        .should()
        .accessTargetWhere(
            describe(
                "URI parses a host or a port",
                access ->
                    access.getTargetOwner().isEquivalentTo(URI.class)
                        && access.getName().matches("get(Host|Port|(Raw)?UserInfo)")))
        .because("URI has neither for a name with an underscore; use HostPort.ofAuthority")
        .check(classes);
  }

  /** It is on the class path only of the commands that create certificates. */
  @Test
  void onlyTheAuthorityUsesBouncyCastle() {
    noClasses()
        .that()
        .haveNameNotMatching("conclave.launch.secure.Authority.*")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.bouncycastle..")
        .check(classes);
  }

  /** It is on the class path only in a pod with such an identity. */
  @Test
  void onlyTheWorkloadIdentityUsesMicrosoftsLibraries() {
    noClasses()
        .that()
        .doNotHaveSimpleName("WorkloadIdentity")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("com.microsoft..", "com.azure..")
        .check(classes);
  }

  /** A part gets what it needs as arguments. A supervisor is outside the server. */
  @Test
  void noPartOfTheServerUsesItsWiring() {
    noClasses()
        .that()
        .resideInAPackage("conclave.server.*..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("conclave.server")
        .check(classes);
    noClasses()
        .that()
        .resideInAPackage("conclave.server")
        .and()
        .haveNameNotMatching(".*[.](ConclaveServer|ServerProcess|Supervisor)([$].*)?")
        .should()
        .dependOnClassesThat()
        .haveSimpleName("ConclaveServer")
        .check(classes);
  }

  /** The changes of ACLs, users and withdrawals belong to launch.secure. */
  @Test
  void theCertificateCommandsDoNotChangeTheEnsembleThemselves() {
    noClasses()
        .that()
        .resideInAPackage("conclave.cli.secure")
        .and()
        .doNotHaveSimpleName("AdminConnection")
        .should()
        .accessClassesThat()
        .resideInAnyPackage("conclave.client", "conclave.admin.keys", "conclave.admin.security")
        .check(classes);
  }

  @Test
  void noPackageIsInACycle() {
    slices().matching("conclave.(**)").should().beFreeOfCycles().check(classes);
  }

  /** The table of docs/internals/threads.md lists the threads of a server. */
  @Test
  void everyThreadOfTheServerIsDocumented() throws IOException {
    String page = Files.readString(Path.of("../../docs/internals/threads.md"));
    Pattern threadName = Pattern.compile("\"((?:conclave|tls)-[a-z-]*[a-z])-?\"");
    List<String> names = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("../../server/server/src/main/java"))) {
      for (Path file : files.filter(file -> file.toString().endsWith(".java")).toList()) {
        String code = Files.readString(file);
        if (code.contains("Thread")) {
          threadName.matcher(code).results().map(found -> found.group(1)).forEach(names::add);
        }
      }
    }
    assertThat(names)
        .hasSizeGreaterThan(8)
        .allSatisfy(name -> assertThat(page).contains("`" + name + "`"));
  }

  @Test
  void poolsSurviveAShortageOfThreads() {
    noClasses()
        .that()
        .resideOutsideOfPackage("conclave.client")
        .and()
        .doNotHaveSimpleName("WorkerPool")
        .should()
        .callConstructorWhere(
            DescribedPredicate.describe(
                "it creates a ThreadPoolExecutor",
                call -> call.getTargetOwner().isEquivalentTo(ThreadPoolExecutor.class)))
        .check(classes);
  }

  @Test
  void replicaLogicDoesNoInputOrOutput() {
    noClasses()
        .that()
        .resideInAnyPackage(DECIDING)
        .and()
        // The JDK's interface for it has streams as parameters, which it doesn't use.
        .doNotHaveSimpleName("MemoryKeyStore")
        .and()
        // It only parses and prints literal addresses.
        .doNotHaveSimpleName("AddressText")
        .should()
        .dependOnClassesThat(world())
        .because("time, randomness and I/O arrive as arguments")
        .check(classes);
  }

  /** In the module failover, only these two classes must be free of I/O. */
  @Test
  void failoverLogicDoesNoInputOrOutput() {
    noClasses()
        .that()
        .haveFullyQualifiedName("conclave.failover.FailoverMachine")
        .or()
        .haveFullyQualifiedName("conclave.failover.HealthMonitor")
        .should()
        .dependOnClassesThat(world())
        .orShould()
        .callMethodWhere(
            describe("the system clock or random numbers", ArchitectureTest::readsClockOrDice))
        .because("time and I/O arrive as arguments")
        .check(classes);
  }

  private static DescribedPredicate<JavaClass> world() {
    return resideInAnyPackage(
            "java.io..",
            "java.nio.file..",
            "java.nio.channels..",
            "java.net..",
            "java.util.logging..",
            "org.slf4j..",
            "io.netty..")
        .or(type(Thread.class))
        .or(type(java.util.concurrent.Executor.class))
        .or(type(java.util.concurrent.ExecutorService.class))
        .or(type(java.util.concurrent.Executors.class))
        .or(type(java.util.concurrent.ThreadLocalRandom.class))
        .or(type(java.security.SecureRandom.class))
        .or(type(java.util.Timer.class))
        .and(not(type(java.io.ByteArrayInputStream.class)))
        .and(not(type(java.io.ByteArrayOutputStream.class)))
        .and(not(type(java.io.IOException.class)))
        .and(not(type(java.io.Serializable.class)));
  }

  @Test
  void replicaLogicReadsNoClockAndNoRandomNumbers() {
    noClasses()
        .that()
        .resideInAnyPackage(DECIDING)
        .should()
        .callMethodWhere(
            describe("the system clock or random numbers", ArchitectureTest::readsClockOrDice))
        .orShould()
        .callConstructor(java.util.Random.class)
        .because("the same input must lead to the same state, at any time and on any machine")
        .check(classes);
  }

  @Test
  void onlyTheCommandEndsTheProcessOrWritesToTheTerminal() {
    noClasses()
        .that()
        .resideOutsideOfPackages("conclave.cli..", "conclave.bench..")
        .should()
        .callMethod(System.class, "exit", int.class)
        .orShould()
        .accessField(System.class, "out")
        .orShould()
        .accessField(System.class, "err")
        .orShould()
        .callMethod(Throwable.class, "printStackTrace")
        .check(classes);
  }

  @Test
  void slf4jIsTheOnlyLogger() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("java.util.logging..")
        .check(classes);
  }

  private static boolean readsClockOrDice(JavaAccess<?> access) {
    String owner = access.getTargetOwner().getName();
    String name = access.getTarget().getName();
    return switch (owner) {
      case "java.lang.System" ->
          Set.of("currentTimeMillis", "nanoTime", "getProperty", "getenv").contains(name);
      case "java.lang.Math" -> name.equals("random");
      case "java.util.UUID" -> name.equals("randomUUID");
      case "java.time.Instant", "java.time.LocalDateTime", "java.time.ZonedDateTime" ->
          name.equals("now");
      case "java.time.Clock" -> name.startsWith("system");
      case "java.lang.Integer", "java.lang.Long", "java.lang.Boolean" ->
          Set.of("getInteger", "getLong", "getBoolean").contains(name);
      default -> false;
    };
  }
}

package conclave.cli;

import conclave.admin.text.Sizes;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.Errors;
import conclave.cli.common.ExitCode;
import conclave.cli.common.VisibleText;
import conclave.cli.coordination.GuardedCommand;
import conclave.cli.pages.CommandGroups;
import conclave.cli.server.ContainerCommand;
import conclave.cli.server.EtcdCommand;
import conclave.cli.server.ScriptRoleCommand;
import conclave.cli.server.ScriptSettingsCommand;
import conclave.cli.server.ServerCommand;
import conclave.cli.shell.OneCommand;
import conclave.cli.status.HealthCommand;
import conclave.server.config.Guess;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;

/** The {@code conclave} command. */
public final class Main {

  /** Alternative names that users know from other shells. */
  static final Map<String, String> ALIASES = Map.of("rm", "delete", "cat", "get");

  /** Words of other tools, for which the nearest spelling would be the wrong suggestion. */
  private static final Map<String, String> MEANT =
      Map.of("start", "server", "run", "server", "put", "key put", "del", "key delete");

  private Main() {}

  public static void main(String[] args) {
    // Libraries format numbers and dates, and change the case of names, by the default locale.
    Locale.setDefault(Locale.ROOT);
    NameCache.shorten();
    HeapTrimmer.startIfWanted();
    int code = ExitCode.REFUSED;
    try {
      UndecodedText.refuse(args, Invocation.of(args).command());
      code = execute(args, true);
    } catch (CommandFailure e) {
      code = Errors.failure(e);
    } catch (RuntimeException | Error e) {
      reportCrash(e);
    } finally {
      // Also after an Error, because other threads would keep a half-working process alive.
      System.out.flush();
      System.exit(code);
    }
  }

  private static void reportCrash(Throwable e) {
    // Bouncy Castle's FIPS module and its ordinary library have classes with the same names.
    if (e instanceof NoSuchMethodError && e.toString().contains("isInApprovedOnlyMode")) {
      System.err.println(
          "This command can't run with Bouncy Castle's FIPS module. Use your company's CA, or take the module out of CLASSPATH and JVMFLAGS.");
    } else if (e instanceof OutOfMemoryError
        && e.toString().contains("heap space")
        && !Boolean.getBoolean(Errors.DEBUG)) {
      System.err.println(
          "The data doesn't fit into this command's heap of %s. If the input is right, give it more megabytes, as in ZK_CLIENT_HEAP=4096."
              .formatted(Sizes.text(Runtime.getRuntime().maxMemory())));
    } else {
      Thread thread = Thread.currentThread();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
    }
  }

  /** Runs a command in a JVM that it may share, and returns its exit code. */
  static int execute(String... words) {
    return execute(words, false);
  }

  private static int execute(String[] words, boolean ownsProcess) {
    Invocation invocation = Invocation.of(words);
    if (invocation.isDebug()) {
      System.setProperty(Errors.DEBUG, "true");
    }
    String first = invocation.command();
    SecretFilter.install(words);
    String[] rest = invocation.arguments().toArray(new String[0]);
    if (first.equals("bench")) {
      return bench(rest);
    }
    if (first.equals("server") && isPlain(rest)) {
      return server(rest);
    }
    if (first.equals("etcd")) {
      return withoutParser(new EtcdCommand(rest));
    }
    if (first.equals("container") && rest.length == 0) {
      return withoutParser(new ContainerCommand());
    }
    if (first.equals(ScriptSettingsCommand.NAME) && rest.length == 1) {
      return withoutParser(new ScriptSettingsCommand(Path.of(rest[0])));
    }
    if (first.equals(ScriptRoleCommand.NAME) && rest.length == 1) {
      return withoutParser(new ScriptRoleCommand(Path.of(rest[0])));
    }
    Callable<Integer> usual =
        switch (first) {
          case "health" -> HealthCommand.withoutParser(rest);
          case "get" -> OneCommand.getWithoutParser(rest);
          default -> null;
        };
    if (usual != null) {
      return withoutParser(usual);
    }
    Supplier<Object> command = CommandList.ALL.get(first);
    if (command == null) {
      return executeRoot(
          words.length == 0
              ? words
              : Stream.concat(Stream.of(first), Stream.of(rest)).toArray(String[]::new));
    }
    // Build only the requested command: reading the annotations of all commands would double the
    // run time of "conclave ls".
    CommandLine line = new CommandLine(command.get());
    if (ownsProcess && line.getCommand() instanceof GuardedCommand guarded) {
      guarded.ownProcess();
    }
    line.setCommandName("conclave " + first);
    // The hosts are followed by a shell command with its own options.
    line.setStopAtPositional(first.equals("shell") || invocation.runsCommand());
    if (invocation.runsCommand()) {
      line.addMixin("debug", new DebugOption());
    }
    return Errors.configure(line).execute(rest);
  }

  static final class DebugOption {
    @Option(names = Invocation.DEBUG, hidden = true)
    void set(boolean @Nullable [] occurrences) {
      if (occurrences != null && occurrences.length > 0) {
        System.setProperty(Errors.DEBUG, "true");
      }
    }
  }

  /**
   * Whether the arguments can be used without a parser: none, or a single one that is not an
   * option.
   */
  private static boolean isPlain(String[] arguments) {
    return arguments.length == 0 || (arguments.length == 1 && !arguments[0].startsWith("-"));
  }

  /**
   * Runs a server whose only argument is a file or none. It bypasses picocli, which would take a
   * considerable part of the start-up time.
   */
  private static int server(String[] arguments) {
    try {
      return ServerCommand.run(arguments.length == 0 ? null : Path.of(arguments[0]));
    } catch (CommandFailure | RuntimeException e) {
      return Errors.failure(e);
    }
  }

  private static int withoutParser(Callable<Integer> command) {
    try {
      return command.call();
    } catch (Exception e) {
      return Errors.failure(e);
    }
  }

  /** Returns all commands in one tree, for the help and the shell completion. */
  static CommandLine root() {
    CommandLine line = new CommandLine(new RootCommand());
    CommandList.ALL.forEach((name, command) -> line.addSubcommand(name, command.get()));
    line.addSubcommand("bench", new BenchCommand());
    line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroups::text);
    return Errors.configure(line);
  }

  private static int executeRoot(String[] args) {
    CommandLine line = root();
    if (args.length == 0) {
      line.usage(System.err);
      return ExitCode.USAGE;
    }
    if (args[0].equals("help")) {
      return execute(
          Stream.concat(Stream.of(args).skip(1), Stream.of("--help")).toArray(String[]::new));
    }
    return args[0].startsWith("-") ? line.execute(args) : unknownCommand(args);
  }

  private static int unknownCommand(String[] args) {
    String near = MEANT.getOrDefault(args[0], Guess.nearest(args[0], CommandList.ALL.keySet()));
    String advice =
        OneCommand.isInShell(args[0])
            ? "It is a command of the shell: conclave shell "
                + String.join(" ", Invocation.withOptionsFirst(args))
            : near == null ? "See \"conclave --help\"." : "Did you mean \"conclave " + near + "\"?";
    System.err.println(VisibleText.of("There is no command \"" + args[0] + "\". " + advice));
    return ExitCode.USAGE;
  }

  /** Runs the benchmarks by reflection, because their module is optional on the class path. */
  private static int bench(String[] args) {
    try {
      Method execute = Class.forName("conclave.bench.Main").getMethod("execute", String[].class);
      return (int) execute.invoke(null, (Object) args);
    } catch (ClassNotFoundException e) {
      System.err.println(
          "The benchmarks are not part of this installation; run \"bin/conclave bench\" in a checkout of the sources.");
      return ExitCode.USAGE;
    } catch (InvocationTargetException e) {
      throw new IllegalStateException("the benchmark failed", e.getCause());
    } catch (NoSuchMethodException | IllegalAccessException e) {
      throw new IllegalStateException("conclave.bench.Main lacks the expected method", e);
    }
  }
}

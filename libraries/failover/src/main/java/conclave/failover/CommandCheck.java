package conclave.failover;

import conclave.protocol.FileText;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Checks whether the programs named in a configuration exist on this machine, without running them.
 */
public final class CommandCheck {
  private static final int LONGEST_FIRST_LINE = 256;
  private static final int SHELL_WORDS = 3;

  /** A shell command that begins with the path of a program. */
  private static final Pattern PATH = Pattern.compile("(\\.{0,2}/[A-Za-z0-9_./+-]+)(\\s.*)?");

  private static final Pattern QUOTED = Pattern.compile("'[^']*'|\"[^\"]*\"");

  private final List<String> problems = new ArrayList<>();
  private final List<String> missing = new ArrayList<>();

  /** Checks the health check, the hooks, the fencing methods and the secret. */
  public CommandCheck(FailoverConfig config) {
    Optional.ofNullable(config.missingSecret()).ifPresent(problems::add);
    Map<String, Call> calls = new LinkedHashMap<>();
    calls.put("health", config.health().check());
    for (Transition transition : Transition.values()) {
      Call hook = config.hooks().get(transition);
      if (hook != null) {
        calls.put("hooks." + transition.key(), hook);
      }
    }
    config.fencing().forEach(method -> calls.put("fencing." + method.name(), method.call()));
    calls.forEach((key, call) -> {
      if (call instanceof Call.Command command) {
        checkProgram(key + ".command", program(command.words()));
        checkSpaces(key + ".command", command.words().get(isShell(command.words()) ? 2 : 0));
      } else if (call instanceof Call.Ssh ssh) {
        checkSpaces(key + ".command", ssh.command());
      }
    });
  }

  /** The reasons why the controller or its commands can't run. */
  public List<String> problems() {
    return List.copyOf(problems);
  }

  /** Programs that are missing on this machine, but may exist on the nodes' machines. */
  public List<String> missing() {
    return List.copyOf(missing);
  }

  /** The program, or the path that a shell command begins with; empty for none. */
  private static String program(List<String> words) {
    if (!isShell(words)) {
      return words.get(0);
    }
    var path = PATH.matcher(words.get(2).strip().lines().findFirst().orElse(""));
    return path.matches() ? path.group(1) : "";
  }

  private static boolean isShell(List<String> words) {
    return words.size() == SHELL_WORDS && words.get(1).equals("-c");
  }

  /** A shell doesn't split words at such a character, which would show only in a failover. */
  private void checkSpaces(String key, String command) {
    String invisible = FileText.invisibleIn(QUOTED.matcher(command).replaceAll(""));
    if (invisible != null) {
      problems.add(key + " contains " + invisible + ". Retype it, or put it in quotes.");
    }
  }

  private void checkProgram(String key, String program) {
    if (program.isEmpty()) {
      return;
    }
    String named = key + ": " + program;
    if (!program.contains("/")) {
      if (!isOnPath(program)) {
        missing.add(named + " is not on the PATH of this machine.");
      }
      return;
    }
    Path file = Path.of(program);
    if (!file.isAbsolute()) {
      problems.add(
          named
              + " is a relative path, which depends on the directory that the controller is started"
              + " in. Give the absolute path.");
    } else if (!Files.exists(file)) {
      missing.add(named + " doesn't exist on this machine.");
    } else if (Files.isDirectory(file)) {
      problems.add(named + " is a directory.");
    } else if (!Files.isExecutable(file)) {
      problems.add(named + " is not executable. Use chmod +x.");
    } else {
      checkFirstLine(named, beginningOf(file));
    }
  }

  /** The kernel takes a CR for a part of the interpreter's name, and misses #! behind a mark. */
  private void checkFirstLine(String named, String start) {
    int end = start.indexOf('\n');
    if (start.startsWith("#!") && end > 0 && start.charAt(end - 1) == '\r') {
      problems.add(named + " has Windows line ends. Convert it, for example with dos2unix.");
    } else if (start.startsWith("\u00ef\u00bb\u00bf") || start.startsWith("\u00ff\u00fe")) {
      problems.add(named + " has a byte-order mark. Convert it, for example with dos2unix.");
    }
  }

  private static boolean isOnPath(String program) {
    String path = System.getenv("PATH");
    for (String directory : (path == null ? "" : path).split(File.pathSeparator, -1)) {
      if (Files.isExecutable(Path.of(directory, program))) {
        return true;
      }
    }
    return false;
  }

  private static String beginningOf(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(LONGEST_FIRST_LINE), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      // An executable file that can't be read may still be a binary, which runs.
      return "";
    }
  }
}

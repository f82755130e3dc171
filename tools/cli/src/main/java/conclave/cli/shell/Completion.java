package conclave.cli.shell;

import conclave.cli.common.HelpLayout;
import conclave.cli.shell.session.Shell;
import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.protocol.Paths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Completes command names, options and znode paths. */
final class Completion {
  /** The time limit for requests to the server. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final Shell shell;

  Completion(Shell shell) {
    this.shell = shell;
  }

  /**
   * A suggestion for the word at the cursor.
   *
   * @param whole whether the word is complete; false for a path that may continue
   */
  record Suggestion(String text, String description, boolean whole) {}

  /**
   * Returns the suggestions for a word.
   *
   * @param words the words of the line
   * @param index the index of the word to complete
   * @param typed the part of that word before the cursor
   */
  List<Suggestion> at(List<String> words, int index, String typed) {
    if (index == 0) {
      return commands(typed);
    }
    CommandLine command = shell.commands().find(words.get(0));
    if (command == null) {
      return List.of();
    }
    if (typed.startsWith("-")) {
      return command.getCommandSpec().options().stream()
          .filter(option -> option.longestName().startsWith(typed))
          .map(option -> new Suggestion(option.longestName(), option.description()[0], true))
          .sorted(Comparator.comparing(Suggestion::text))
          .toList();
    }
    if (command.getCommand() instanceof HelpCommand) {
      return commands(typed);
    }
    return !takesPaths(command) || !typed.isEmpty() && typed.charAt(0) != '/'
        ? List.of()
        : paths(typed.isEmpty() ? Paths.ROOT : typed);
  }

  private static boolean takesPaths(CommandLine command) {
    return command.getCommandSpec().positionalParameters().stream()
        .anyMatch(parameter -> parameter.paramLabel().equals("PATH"));
  }

  private List<Suggestion> commands(String typed) {
    List<Suggestion> found = new ArrayList<>();
    for (CommandSpec command : shell.commands().all()) {
      if (command.name().regionMatches(true, 0, typed, 0, typed.length())) {
        found.add(new Suggestion(command.name(), HelpLayout.summary(command), true));
      }
    }
    return found;
  }

  private List<Suggestion> paths(String typed) {
    int slash = typed.lastIndexOf('/');
    String parent = slash == 0 ? Paths.ROOT : typed.substring(0, slash);
    String beginning = typed.substring(slash + 1);
    List<Suggestion> found = new ArrayList<>();
    for (String name : children(parent)) {
      if (name.startsWith(beginning)) {
        found.add(new Suggestion(Paths.child(parent, name), "", false));
      }
    }
    return found;
  }

  private List<String> children(String parent) {
    @Nullable ConclaveClient client = shell.clientOrNull();
    if (client == null || !Paths.isValid(parent)) {
      return List.of();
    }
    try {
      return client
          .within(PATIENCE)
          .getChildren(parent)
          .join()
          .value()
          .map(Children::names)
          .orElse(List.of())
          .stream()
          .sorted()
          .toList();
    } catch (CompletionException | CancellationException noSuggestion) {
      return List.of();
    }
  }
}

package conclave.cli.shell.session;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The forms of ZooKeeper 3.4, in which a watch or a version follows the other arguments. */
final class OldForms {
  private OldForms() {}

  /** Returns the arguments with an option instead, and reports that in zkCli's words. */
  static List<String> rewrite(String command, List<String> arguments, Consumer<String> report) {
    int position = command.matches("set|setAcl") ? 2 : 1;
    if (arguments.size() <= position
        || arguments.subList(0, position).stream().anyMatch(word -> word.startsWith("-"))) {
      return arguments;
    }
    String word = arguments.get(position);
    List<String> rewritten = new ArrayList<>(arguments);
    if (command.matches("get|ls|stat") && !word.startsWith("-")) {
      report.accept(
          "'%s path [watch]' has been deprecated. Please use -w instead.".formatted(command));
      rewritten.set(position, "-w");
    } else if (command.matches("set|setAcl|delete") && word.matches("\\d+")) {
      report.accept(
          "'%s path%s [version]' has been deprecated. Please use -v instead."
              .formatted(command, position == 2 ? " ..." : ""));
      rewritten.add(position, "-v");
    }
    return rewritten;
  }
}

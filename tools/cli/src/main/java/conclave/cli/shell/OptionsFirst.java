package conclave.cli.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Moves options in front of the arguments, separated by {@code --}, so that picocli treats a
 * negative number as an argument, as zkCli does: {@code set /temperature -5}. zkCli's long options
 * may also be written with two dashes.
 */
final class OptionsFirst implements IParameterPreprocessor {
  private static final Pattern NEGATIVE = Pattern.compile("-\\d.*");
  private static final String END = "--";

  @Override
  public boolean preprocess(
      Stack<String> words,
      CommandSpec command,
      @Nullable ArgSpec option,
      @Nullable Map<String, Object> info) {
    List<String> sorted = new ArrayList<>();
    List<String> arguments = new ArrayList<>();
    while (!words.isEmpty()) {
      String word = words.pop();
      if (word.equals(END)) {
        while (!words.isEmpty()) {
          arguments.add(words.pop());
        }
      } else if (word.length() < 2 || word.charAt(0) != '-' || NEGATIVE.matcher(word).matches()) {
        arguments.add(word);
      } else {
        String name = spelling(word, command);
        sorted.add(name);
        OptionSpec known = command.findOption(name);
        if (known != null && known.arity().min() > 0 && !words.isEmpty()) {
          sorted.add(words.pop());
        }
      }
    }
    sorted.add(END);
    sorted.addAll(arguments);
    for (int i = sorted.size() - 1; i >= 0; i--) {
      words.push(sorted.get(i));
    }
    return false;
  }

  private static String spelling(String word, CommandSpec command) {
    boolean tooLong =
        word.startsWith(END)
            && command.findOption(word) == null
            && command.findOption(word.substring(1)) != null;
    return tooLong ? word.substring(1) : word;
  }
}

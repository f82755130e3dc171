package conclave.releases;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The commands of {@code conclave}, of its shell and of {@code bench}, with their flags. */
final class CommandLines implements Surface {
  private static final String MAIN = "conclave.cli.Main";
  private static final String SHELL_COMMANDS = "conclave.cli.shell.Commands";

  /** Stands for any number of arguments. */
  private static final int MANY_ARGUMENTS = 6;

  @Override
  public String fileName() {
    return "commands.txt";
  }

  @Override
  public Facts observe(Set<String> subjects) throws ReflectiveOperationException {
    Facts facts = new Facts();
    addConclave(facts);
    addShell(facts);
    Constructor<?> bench = Class.forName("conclave.bench.Main").getDeclaredConstructor();
    bench.setAccessible(true);
    describe("conclave bench", new CommandLine(bench.newInstance()).getCommandSpec(), facts);
    return facts;
  }

  private static void addConclave(Facts facts) throws ReflectiveOperationException {
    CommandLine root = (CommandLine) method(MAIN, "root").invoke(null);
    describe("conclave", root.getCommandSpec(), facts);
    aliases(MAIN).forEach((alias, name) -> facts.add("conclave " + alias, "stands for " + name));
  }

  private static void addShell(Facts facts) throws ReflectiveOperationException {
    Function<String, String> environment = name -> null;
    Object commands =
        method(SHELL_COMMANDS, "all", String.class, Function.class).invoke(null, "", environment);
    for (Object command : (List<?>) method(SHELL_COMMANDS, "all").invoke(commands)) {
      CommandSpec spec = (CommandSpec) command;
      describe("shell: " + spec.name(), spec, facts);
    }
    aliases(SHELL_COMMANDS)
        .forEach((alias, name) -> facts.add("shell: " + alias, "stands for " + name));
  }

  static void describe(String subject, CommandSpec command, Facts facts) {
    facts.add(subject, "exists");
    List<String> required = new ArrayList<>();
    for (OptionSpec option : command.options()) {
      describe(subject, option, facts);
      if (option.required() && option.group() == null) {
        required.add(option.longestName());
      }
    }
    facts.addRequirements(subject, required);
    long least = 0;
    long most = 0;
    for (PositionalParamSpec parameter : command.positionalParameters()) {
      least += parameter.arity().min();
      most += parameter.isMultiValue() ? MANY_ARGUMENTS : 1;
      choices(parameter).forEach(choice -> facts.add(subject, "accepts the argument " + choice));
    }
    for (long count = least; count <= Math.min(most, MANY_ARGUMENTS); count++) {
      facts.add(subject, "accepts " + count + " arguments");
    }
    command
        .subcommands()
        .forEach((name, line) -> describe(subject + " " + name, line.getCommandSpec(), facts));
  }

  /** The other names of a flag reveal when it gets another meaning. */
  private static void describe(String subject, OptionSpec option, Facts facts) {
    for (String name : option.names()) {
      if (option.arity().min() == 0) {
        facts.add(subject, name + " needs no value");
      }
      if (option.arity().max() > 0) {
        facts.add(subject, name + " takes a value");
      }
      for (String other : option.names()) {
        if (other.length() > name.length()) {
          facts.add(subject, name + " stands for " + other);
        }
      }
      choices(option).forEach(value -> facts.add(subject, name + "=" + value));
    }
  }

  private static Iterable<String> choices(ArgSpec argument) {
    Iterable<String> choices = argument.completionCandidates();
    return choices == null ? List.of() : choices;
  }

  private static Method method(String className, String name, Class<?>... parameters)
      throws ReflectiveOperationException {
    Method method = Class.forName(className).getDeclaredMethod(name, parameters);
    method.setAccessible(true);
    return method;
  }

  private static Map<?, ?> aliases(String className) throws ReflectiveOperationException {
    Field field = Class.forName(className).getDeclaredField("ALIASES");
    field.setAccessible(true);
    return (Map<?, ?>) field.get(null);
  }
}

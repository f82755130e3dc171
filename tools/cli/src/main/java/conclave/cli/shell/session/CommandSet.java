package conclave.cli.shell.session;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The commands that a shell knows. */
public interface CommandSet {
  /** Returns the parser of the command with this name or alias, or null. */
  @Nullable CommandLine find(String name);

  Set<String> names();

  List<CommandSpec> all();
}

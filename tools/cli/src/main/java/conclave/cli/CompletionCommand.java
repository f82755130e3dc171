package conclave.cli;

import conclave.cli.common.ExitCode;
import conclave.cli.common.StandardOutput;
import java.io.PrintStream;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Prints a completion script for bash or zsh. */
@Command(
    name = "completion",
    header = "Print the completion script for bash or zsh",
    footer = {
      "  source <(conclave completion bash)          # in this shell",
      "  source <(conclave completion zsh)",
      "  conclave completion bash > /etc/bash_completion.d/conclave"
    })
final class CompletionCommand implements Callable<Integer> {
  enum Shell {
    bash,
    zsh
  }

  @Parameters(paramLabel = "SHELL", description = "One of: ${COMPLETION-CANDIDATES}.")
  Shell shell = Shell.bash;

  @Override
  public Integer call() {
    PrintStream out = StandardOutput.open(false);
    out.print(script(shell));
    out.flush();
    return ExitCode.DONE;
  }

  static String script(Shell shell) {
    String script = AutoComplete.bash("conclave", Main.root());
    return shell == Shell.bash
        ? script
        : "autoload -Uz compinit bashcompinit && compinit -u && bashcompinit\n" + script;
  }
}

package conclave.cli.history;

import conclave.admin.subtree.TreePaths;
import conclave.admin.text.Moment;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.HistoryFailure;
import conclave.cli.common.StandardOutput;
import conclave.cli.common.VisibleText;
import conclave.history.Changes;
import conclave.history.HistoryException;
import conclave.keyspace.KeyRange;
import conclave.protocol.Paths;
import conclave.protocol.TxnHeader;
import conclave.protocol.Zxid;
import conclave.recipes.json.Json;
import java.io.PrintStream;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code conclave history}. */
@Command(
    name = "history",
    header = "Print each change of a znode or key",
    description =
        "Each line has the zxid, the local time, the session and its server, the operation and "
            + "the difference. The history reaches as far back as the files of --from.",
    footer = {
      "  conclave history /app/config --from /var/lib/conclave",
      "  conclave history -r /app --from data --log-dir logs",
      "  conclave history --prefix /registry/ --from data"
    })
public final class HistoryCommand implements Callable<Integer> {
  @Parameters(paramLabel = "PATH", description = "The znode, key or prefix.")
  String typed = "";

  @Option(names = "-r", description = "Also print the changes of the znode's descendants.")
  boolean recursive;

  @Option(names = "-v", description = "Print the complete data.")
  boolean verbose;

  @Option(names = "--json", description = "Print one JSON object for each change.")
  boolean json;

  @Mixin SourceOptions source = new SourceOptions();
  @Mixin KeyOptions keys = new KeyOptions();

  private boolean hasPrinted;

  @Override
  public Integer call() throws CommandFailure {
    return HistoryFailure.explained(this::run);
  }

  private int run() throws CommandFailure, HistoryException {
    KeyRange range = keys.range(typed);
    ChangeText text = new ChangeText(verbose);
    PrintStream out = StandardOutput.open(false);
    try {
      if (range == null) {
        Predicate<String> selected = selection(SourceOptions.path(typed));
        Changes.ofZnodes(source.open(), selected, new Printer<>(out, text::of, ChangeJson::of));
      } else {
        Changes.ofKeys(
            source.open(),
            range,
            new Printer<>(out, (session, event) -> text.of(event), ChangeJson::of));
      }
    } finally {
      out.flush();
    }
    if (!hasPrinted) {
      System.err.println(VisibleText.of("The log has no change of " + typed + "."));
    } else if (range == null) {
      System.err.println(
          "For a session's user and address, see its server's audit log (audit.enable).");
    }
    return ExitCode.DONE;
  }

  private Predicate<String> selection(String top) {
    return path ->
        path.equals(top)
            || (recursive && TreePaths.contains(top, path) && !path.equals(Paths.KEYS));
  }

  private final class Printer<T> implements Changes.Listener<T> {
    private final PrintStream out;
    private final BiFunction<Long, T, String> text;
    private final BiFunction<TxnHeader, T, Object> object;

    Printer(
        PrintStream out,
        BiFunction<Long, T, String> text,
        BiFunction<TxnHeader, T, Object> object) {
      this.out = out;
      this.object = object;
      this.text = text;
    }

    @Override
    public void changed(TxnHeader header, T change) {
      out.println(
          json
              ? Json.line(object.apply(header, change))
              : String.join(
                  "  ",
                  Zxid.hex(header.zxid()),
                  Moment.text(header.timeMs()),
                  text.apply(header.clientId(), change)));
      hasPrinted = true;
    }

    @Override
    public void unknown(long afterZxid, long upToZxid) {
      out.flush();
      System.err.println(
          afterZxid == 0
              ? "The history begins after zxid " + Zxid.hex(upToZxid) + "."
              : "The history has a gap: the log is missing or damaged after %s, up to %s."
                  .formatted(Zxid.hex(afterZxid), Zxid.hex(upToZxid)));
    }

    @Override
    public void branch(String description) {
      out.flush();
      System.err.println(description + ":");
    }
  }
}

package conclave.cli.history;

import conclave.admin.subtree.TreePaths;
import conclave.admin.text.Moment;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.HistoryFailure;
import conclave.cli.common.PathText;
import conclave.cli.common.StandardOutput;
import conclave.cli.common.TargetOptions;
import conclave.cli.common.VisibleText;
import conclave.history.Archive;
import conclave.history.Changes;
import conclave.history.HistoryException;
import conclave.keyspace.Event;
import conclave.keyspace.KeyRange;
import conclave.protocol.Paths;
import conclave.protocol.TxnHeader;
import conclave.protocol.Zxid;
import conclave.report.Client;
import conclave.report.json.Inline;
import conclave.report.json.Json;
import conclave.report.json.OmitNull;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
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
            + "the difference. The history reaches as far back as the files of --from. With --server, it also names the clients that the members still know.",
    footer = {
      "  conclave history /app/config --from /var/lib/conclave",
      "  conclave history -r /app --from data --log-dir logs --server zk1:2181",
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

  @Mixin TargetOptions connection = new TargetOptions();

  private boolean hasPrinted;

  @Override
  public Integer call() throws CommandFailure {
    return HistoryFailure.explained(this::run);
  }

  private int run() throws CommandFailure, HistoryException {
    KeyRange range = keys.range(typed);
    ChangeText text = new ChangeText(verbose);
    PrintStream out = StandardOutput.open(false);
    Predicate<String> selected = range == null ? selection(PathText.valid(typed)) : path -> false;
    Archive archive = source.open();
    Authors authors = new Authors(connection, range != null);
    if (range == null) {
      try (Printer<Changes.OfZnode> printer =
          new Printer<>(
              out,
              authors,
              Changes::bytesOf,
              (header, change) -> header.clientId(),
              text::of,
              ChangeJson::of)) {
        Changes.ofZnodes(archive, selected, printer);
      }
    } else {
      try (Printer<Event> printer =
          new Printer<>(
              out,
              authors,
              Changes::bytesOf,
              (header, event) -> event.isDelete() ? header.zxid() : 0,
              (session, event) -> text.of(event),
              ChangeJson::of)) {
        Changes.ofKeys(archive, range, printer);
      }
    }
    if (!hasPrinted) {
      System.err.println(VisibleText.of("The log has no change of " + typed + "."));
    } else {
      authors.legend().forEach(line -> System.err.println(VisibleText.inLine(line)));
    }
    return ExitCode.DONE;
  }

  private Predicate<String> selection(String top) {
    return path ->
        path.equals(top)
            || (recursive && TreePaths.contains(top, path) && !path.equals(Paths.KEYS));
  }

  private record Shown(@Inline Record change, @OmitNull @Nullable Client client) {}

  /** Prints changes in batches, so that the members are asked once for many authors. */
  private final class Printer<T> implements Changes.Listener<T>, AutoCloseable {
    private static final int BATCH = 100;
    private static final int BATCH_BYTES = 1 << 20;

    private final PrintStream out;
    private final Authors authors;
    private final ToLongFunction<T> size;
    private final ToLongBiFunction<TxnHeader, T> authorId;
    private final BiFunction<Long, T, String> text;
    private final BiFunction<TxnHeader, T, Record> object;
    private final List<Map.Entry<TxnHeader, T>> batch = new ArrayList<>();
    private long batchBytes;

    Printer(
        PrintStream out,
        Authors authors,
        ToLongFunction<T> size,
        ToLongBiFunction<TxnHeader, T> authorId,
        BiFunction<Long, T, String> text,
        BiFunction<TxnHeader, T, Record> object) {
      this.out = out;
      this.authors = authors;
      this.size = size;
      this.authorId = authorId;
      this.object = object;
      this.text = text;
    }

    @Override
    public void changed(TxnHeader header, T change) {
      batch.add(Map.entry(header, change));
      hasPrinted = true;
      batchBytes += size.applyAsLong(change);
      if (batch.size() == BATCH || batchBytes > BATCH_BYTES) {
        flush();
      }
    }

    private void flush() {
      authors.learn(
          batch.stream()
              .map(each -> authorId.applyAsLong(each.getKey(), each.getValue()))
              .toList());
      batch.forEach(each -> out.println(line(each.getKey(), each.getValue())));
      batch.clear();
      batchBytes = 0;
      out.flush();
    }

    private String line(TxnHeader header, T change) {
      if (!json) {
        return String.join(
            "  ",
            Zxid.hex(header.zxid()),
            Moment.text(header.timeMs()),
            text.apply(header.clientId(), change));
      }
      Client client = authors.of(authorId.applyAsLong(header, change));
      return Json.line(new Shown(object.apply(header, change), client));
    }

    @Override
    public void close() {
      flush();
    }

    @Override
    public void unknown(long afterZxid, long upToZxid) {
      flush();
      System.err.println(
          afterZxid == 0
              ? "The history begins after zxid " + Zxid.hex(upToZxid) + "."
              : "The history has a gap: the log is missing or damaged after %s, up to %s."
                  .formatted(Zxid.hex(afterZxid), Zxid.hex(upToZxid)));
    }

    @Override
    public void branch(String description) {
      flush();
      System.err.println(description + ":");
    }
  }
}

package conclave.cli.activity;

import conclave.admin.activity.ActivityClient;
import conclave.admin.activity.Answer;
import conclave.admin.keys.KeyText;
import conclave.admin.text.Amounts;
import conclave.admin.text.Sizes;
import conclave.admin.text.Table;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.PathText;
import conclave.cli.common.StandardOutput;
import conclave.cli.common.VisibleText;
import conclave.client.ConnectString;
import conclave.protocol.Paths;
import conclave.report.Api;
import conclave.report.SizeList;
import conclave.report.json.Json;
import conclave.report.json.OmitNull;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code conclave du}. */
@Command(
    name = "du",
    header = "Show the largest subtrees and prefixes",
    description =
        "A member reads the sizes from sums that it keeps, so a large tree costs no more requests than a small one. BYTES is approximate memory, without ACLs and the history of keys. HISTORY estimates the memory of old revisions, from 1 MiB on. TENANT appears if a row belongs to one. Without PATH, it shows znodes and keys.",
    footer = {
      "@|bold Exit status:|@",
      "  0  Done.",
      "  1  The znode doesn't exist, or the member wants an administrator.",
      "  2  Wrong arguments.",
      "  3  No member has answered.",
      "",
      "@|bold Examples:|@",
      "  conclave du",
      "  conclave du /kafka -d 3 -n 50",
      "  conclave du --prefix /registry/"
    })
public final class DuCommand implements Callable<Integer> {
  private static final int MAX_DEPTH = 100;
  private static final int NOTABLE_HISTORY_BYTES = 1 << 20;
  private static final int MAX_ROWS = 10_000;

  @Parameters(arity = "0..1", paramLabel = "PATH", description = "The znode or prefix.")
  @Nullable String typed;

  @Option(
      names = "--prefix",
      description = "PATH is a prefix of etcd's keys, which are summed up to each /.")
  boolean isPrefix;

  @Option(
      names = {"-d", "--depth"},
      paramLabel = "N",
      description = "The levels below PATH. Default: 1.")
  int depth = 1;

  @Option(names = "-n", paramLabel = "N", description = "The most rows below PATH. Default: 20.")
  int rows = 20;

  @Option(names = "--json", description = "Print one JSON object for each row.")
  boolean json;

  @Mixin MemberOptions members = new MemberOptions();

  @Override
  public Integer call() throws CommandFailure {
    if (depth < 1 || depth > MAX_DEPTH || rows < 1 || rows > MAX_ROWS) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "-d must be from 1 to %s, and -n from 1 to %s.".formatted(MAX_DEPTH, MAX_ROWS));
    }
    ActivityClient client = members.listed();
    String chroot = ConnectString.parse(client.target().servers()).chroot();
    List<Answer<SizeList>> answers = new ArrayList<>();
    if (!isPrefix) {
      answers.add(client.sizes(Api.ZNODES, znode(chroot), depth, rows));
    }
    if (isPrefix || typed == null && chroot.isEmpty()) {
      answers.add(
          client.sizes(
              Api.KEYS,
              typed == null ? "" : KeyText.of(typed.getBytes(StandardCharsets.UTF_8)),
              depth,
              rows));
    }
    MemberOptions.requireAny(answers.stream().distinct().toList());
    List<List<SizeList.Size>> lists =
        answers.stream()
            .map(each -> each.items(SizeList::sizes).toList())
            .filter(each -> !each.isEmpty())
            .toList();
    if (lists.isEmpty()) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "The znode " + znode(chroot) + " does not exist. For etcd's keys, add --prefix.");
    }
    print(
        lists.stream()
            .filter(each ->
                isPrefix
                    || each.get(0).count() > 0
                    || each.get(0).historyBytesOrZero() >= NOTABLE_HISTORY_BYTES)
            .toList(),
        chroot);
    answers.stream()
        .map(DuCommand::remark)
        .filter(Objects::nonNull)
        .distinct()
        .forEach(System.err::println);
    return ExitCode.DONE;
  }

  private String znode(String chroot) throws CommandFailure {
    String path = typed == null ? Paths.ROOT : PathText.valid(typed);
    return chroot.isEmpty() ? path : path.equals(Paths.ROOT) ? chroot : chroot + path;
  }

  private static @Nullable String remark(Answer<SizeList> answer) {
    SizeList list = answer.result();
    if (list == null) {
      return "A part is left out. " + answer.gap();
    }
    if (!list.serving()) {
      return answer.server() + " is not serving, so its sizes may be outdated.";
    }
    return list.historyBytes() < NOTABLE_HISTORY_BYTES
        ? null
        : "The history of all keys takes another "
            + Sizes.text(list.historyBytes())
            + ", until it is compacted.";
  }

  private static List<String> row(@Nullable String... cells) {
    return Stream.of(cells).filter(Objects::nonNull).toList();
  }

  private record Row(
      Api api,
      String path,
      long count,
      long bytes,
      long historyBytes,
      @OmitNull @Nullable String tenant) {}

  private void print(List<List<SizeList.Size>> lists, String chroot) {
    PrintStream out = StandardOutput.open(false);
    String separator = "";
    for (List<SizeList.Size> sizes : lists) {
      Api api = sizes.get(0).api();
      boolean hasHistory = sizes.get(0).historyBytesOrZero() >= NOTABLE_HISTORY_BYTES;
      boolean hasTenant = sizes.stream().anyMatch(each -> each.tenant() != null);
      Table table =
          new Table(
              row(
                  ">BYTES",
                  hasHistory ? ">HISTORY" : null,
                  ">" + api.word().toUpperCase(Locale.ROOT),
                  hasTenant ? "TENANT" : null,
                  api == Api.KEYS ? "PREFIX" : "PATH"));
      for (SizeList.Size each : sizes) {
        String path =
            api == Api.KEYS
                ? each.path()
                : each.path().equals(chroot) ? Paths.ROOT : each.path().substring(chroot.length());
        if (json) {
          out.println(
              Json.line(
                  new Row(
                      api,
                      path,
                      each.count(),
                      each.bytes(),
                      each.historyBytesOrZero(),
                      each.tenant())));
        }
        table.add(
            row(
                Sizes.text(each.bytes()),
                hasHistory ? Sizes.text(each.historyBytesOrZero()) : null,
                Amounts.number((double) each.count()),
                hasTenant
                    ? VisibleText.inLine(Objects.requireNonNullElse(each.tenant(), "-"))
                    : null,
                VisibleText.inLine(api.shown(path))));
      }
      out.print(json ? "" : separator + table.text());
      separator = "\n";
    }
    out.flush();
  }
}

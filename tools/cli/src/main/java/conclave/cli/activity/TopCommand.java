package conclave.cli.activity;

import conclave.admin.EnsembleReport;
import conclave.admin.Verdict;
import conclave.admin.activity.Activity;
import conclave.admin.activity.Answer;
import conclave.admin.activity.HotPath;
import conclave.admin.activity.TimeRange;
import conclave.admin.text.Moment;
import conclave.cli.activity.ActivityText.Section;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.DurationOption;
import conclave.cli.common.ExitCode;
import conclave.cli.common.MomentOption;
import conclave.cli.common.Repetition;
import conclave.cli.common.StandardOutput;
import conclave.cli.common.Timeouts;
import conclave.cli.common.VisibleText;
import conclave.report.Lists;
import conclave.report.json.Inline;
import conclave.report.json.Json;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code conclave top}. */
@Command(
    name = "top",
    header = "Show what is slow, hot and growing, and which client causes it",
    description = {
      "It asks all members, also without a quorum, and covers znodes and etcd's keys. Where data is protected, it needs an administrator.",
      "",
      "  causes  the verdict of status unless it is ok, and what stands out in the other lists",
      "  hot     the busiest paths and prefixes, with their clients",
      "  growth  the largest subtrees and prefixes, and their growth",
      "  slow    the latest slow requests, and where each waited",
      "  ended   the latest ended sessions and leases, and why",
      "  events  elections, slow disks, pauses, limits, deleted subtrees"
    },
    footer = {
      "@|bold Exit status:|@",
      "  0  At least one member has answered.",
      "  1  The members want an administrator.",
      "  2  Wrong arguments.",
      "  3  No member has answered.",
      "",
      "@|bold Examples:|@",
      "  conclave top -S zk1:2181",
      "  conclave top hot --by writes --watch 2s",
      "  conclave top --since 03:10 --until 03:25",
      "  conclave top ended -n 100 --profile admin.profile",
      "  conclave top --json | jq .causes",
      "  conclave shell -e 'top -t'     # the load of each server and tenant"
    })
public final class TopCommand implements Callable<Integer> {
  private static final int ROWS_OF_ALL = 5;
  private static final int ROWS_OF_CHOSEN = 30;

  @Parameters(
      arity = "0..*",
      paramLabel = "LIST",
      description = "The lists to print. Default: all.")
  List<String> lists = new ArrayList<>();

  @Option(
      names = "-n",
      paramLabel = "N",
      description = "The most rows of each list. Default: 5, or 30 for chosen lists.")
  @Nullable Integer rows;

  @Option(
      names = "--by",
      paramLabel = "MEASURE",
      description =
          "Sort hot paths by load, reads, writes, bytes, events or failures. Default: load.")
  String measure = "load";

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "Show the lists from this time on, such as 14:05 or \"2h ago\". Members keep a day.")
  @Nullable String since;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "Show the lists up to this time; without --since, of 15 minutes.")
  @Nullable String until;

  @Option(
      names = "--watch",
      paramLabel = "DURATION",
      converter = DurationOption.Seconds.class,
      description = "Repeat at this interval until Ctrl-C.")
  Duration interval = Duration.ZERO;

  @Option(names = "--json", description = "Print all lists in full, as one JSON object.")
  boolean json;

  @Mixin MemberOptions members = new MemberOptions();

  private record Shown(@Inline Record activity, Record verdict) {}

  @Override
  public Integer call() throws CommandFailure {
    List<Section> sections = new ArrayList<>();
    for (String name : lists) {
      sections.add(choose(Section.values(), name, "list", " Name the servers with --server."));
    }
    HotPath.Measure by = choose(HotPath.Measure.values(), measure, "measure", "");
    int most = rows != null ? rows : sections.isEmpty() ? ROWS_OF_ALL : ROWS_OF_CHOSEN;
    if (most < 1) {
      throw new CommandFailure(ExitCode.USAGE, "-n must be positive.");
    }
    Long sinceMs = timeMs("--since", since);
    Long untilMs = timeMs("--until", until);
    if (sinceMs != null && untilMs != null && sinceMs >= untilMs) {
      throw new CommandFailure(ExitCode.USAGE, "--since must be earlier than --until.");
    }
    Repetition repetition = new Repetition(Timeouts.ms("--watch", interval), json);
    MemberOptions.Found found = members.findAll();
    EnsembleReport status = found.status();
    PrintStream out = StandardOutput.open(false);
    while (true) {
      TimeRange range = TimeRange.of(sinceMs, untilMs, System.currentTimeMillis());
      List<Answer<Lists>> answers = found.client().lists(range);
      if (interval.isZero()) {
        MemberOptions.requireAny(answers);
      }
      Activity activity = Activity.of(answers, range, System.currentTimeMillis());
      repetition.clearScreen();
      if (json) {
        out.println(Json.line(new Shown(activity.json(), status.verdict().json())));
      } else if (activity.answered() > 0) {
        Verdict verdict = status.verdict();
        if (verdict.level() != Verdict.Level.OK
            && (sections.isEmpty() || sections.contains(Section.CAUSES))) {
          out.println(VisibleText.of(verdict.text()));
        }
        out.print(
            new ActivityText(activity, most, by)
                .of(sections.isEmpty() ? List.of(Section.values()) : sections));
      }
      out.flush();
      activity.gaps().forEach(gap -> System.err.println(VisibleText.inLine(gap)));
      if (out.checkError() || !repetition.awaitNext()) {
        return ExitCode.DONE;
      }
      status = found.survey().ask();
    }
  }

  private static @Nullable Long timeMs(String option, @Nullable String typed)
      throws CommandFailure {
    if (typed == null) {
      return null;
    }
    if (MomentOption.past(typed) instanceof Moment.AtTime at) {
      return at.time().toInstant().toEpochMilli();
    }
    throw new CommandFailure(
        ExitCode.USAGE, option + " needs a time, such as 14:05 or \"10m ago\".");
  }

  private static <E extends Enum<E>> E choose(E[] all, String typed, String noun, String hint)
      throws CommandFailure {
    List<String> words = Stream.of(all).map(each -> each.name().toLowerCase(Locale.ROOT)).toList();
    int index = words.indexOf(typed.toLowerCase(Locale.ROOT));
    if (index < 0) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "There is no %s \"%s\"; use %s.%s"
              .formatted(noun, typed, String.join(", ", words), typed.contains(":") ? hint : ""));
    }
    return all[index];
  }
}

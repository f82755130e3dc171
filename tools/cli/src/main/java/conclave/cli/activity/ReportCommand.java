package conclave.cli.activity;

import conclave.admin.activity.Answer;
import conclave.admin.activity.TimeRange;
import conclave.admin.connection.Queries;
import conclave.admin.files.PrivateFiles;
import conclave.admin.member.QueriedServer;
import conclave.admin.member.StateQuery;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.StandardOutput;
import conclave.cli.common.VisibleText;
import conclave.report.Diagnostics;
import conclave.report.Lists;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code conclave report}. */
@Command(
    name = "report",
    header = "Write one archive for a bug report",
    description =
        "The ZIP file has the status, the lists of `conclave top`, and the metrics, settings and threads of all members. It has no values and no secrets, but names paths, keys, users and hosts. It needs no quorum, and says what is missing.",
    footer = {
      "@|bold Exit status:|@",
      "  0  The file is written, perhaps without some members.",
      "  1  It can't be written.",
      "  2  Wrong arguments, or the file exists.",
      "  3  No member has answered.",
      "",
      "@|bold Examples:|@",
      "  conclave report -S zk1:2181,zk2:2181,zk3:2181",
      "  conclave report incident.zip --profile admin.profile"
    })
public final class ReportCommand implements Callable<Integer> {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "A new file. Default: conclave-report-TIME.zip.")
  @Nullable Path file;

  @Mixin MemberOptions members = new MemberOptions();

  @Override
  public Integer call() throws CommandFailure {
    String name = "conclave-report-" + STAMP.format(Instant.now());
    Path to =
        file == null
            ? Path.of(name + ".zip")
            : Files.isDirectory(file) ? file.resolve(name + ".zip") : file;
    if (Files.isRegularFile(to)) {
      throw new CommandFailure(ExitCode.USAGE, "The file " + to + " exists. Name a new one.");
    }
    if (to.toString().matches("[^/]*:\\d+")) {
      throw new CommandFailure(
          ExitCode.USAGE, "The argument is the file to write. Name the servers with --server.");
    }
    MemberOptions.Found found = members.findAll();
    List<Answer<Lists>> lists = found.client().lists(TimeRange.present(System.currentTimeMillis()));
    if (found.status().servers().stream().noneMatch(QueriedServer::hasState)) {
      MemberOptions.requireAny(lists);
    }
    List<Answer<Diagnostics>> diagnostics = found.client().diagnostics();
    StateQuery query = new StateQuery(found.client().target(), found.client().timeoutMs());
    List<Map<String, String>> metrics =
        Queries.askAll(
            found.status().servers(),
            each -> each.isServing() ? query.metrics(each.at()) : Map.of());
    ReportArchive archive =
        new ReportArchive(
            found.status(),
            metrics,
            lists,
            diagnostics,
            Instant.now().truncatedTo(ChronoUnit.MILLIS));
    try {
      PrivateFiles.write(to, new ByteArrayInputStream(archive.zip(name)));
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.REFUSED, "The file " + to + " can't be written: " + e + ".", e);
    }
    archive.gaps().forEach(gap -> System.err.println(VisibleText.inLine("Missing: " + gap)));
    if (Files.isRegularFile(to)) {
      PrintStream out = StandardOutput.open(false);
      out.println(to);
      out.flush();
    }
    return ExitCode.DONE;
  }
}

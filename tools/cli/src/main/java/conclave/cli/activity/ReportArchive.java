package conclave.cli.activity;

import conclave.admin.EnsembleReport;
import conclave.admin.activity.Activity;
import conclave.admin.activity.Answer;
import conclave.admin.activity.HotPath;
import conclave.admin.member.Failure;
import conclave.cli.common.VisibleText;
import conclave.report.Diagnostics;
import conclave.report.Lists;
import conclave.report.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The files of {@code conclave report}. */
final class ReportArchive {
  private static final String CONTENTS =
      """
      A report by `conclave report`, made at %s.

      status.txt, status.json  as `conclave status` prints them
      top.txt, top.json        as `conclave top` prints them
      members/HOST_PORT/       metrics, settings, environment, threads and lists of each member

      It has no values of znodes or keys, no passwords and no private keys. It does name paths, keys,
      users, hosts and files.
      """;

  private final Map<String, String> files = new LinkedHashMap<>();
  private final List<String> gaps = new ArrayList<>();

  /**
   * @param metrics those of {@code mntr}, in the order of the servers
   */
  ReportArchive(
      EnsembleReport status,
      List<Map<String, String>> metrics,
      List<Answer<Lists>> lists,
      List<Answer<Diagnostics>> diagnostics,
      Instant now) {
    Activity activity = Activity.of(lists, now.toEpochMilli());
    gaps.addAll(activity.gaps());
    files.put("status.txt", status.table() + status.verdict().text());
    files.put("status.json", Json.pretty(status.json()) + "\n");
    if (activity.answered() > 0) {
      files.put(
          "top.txt",
          new ActivityText(activity, Integer.MAX_VALUE, HotPath.Measure.LOAD)
              .of(List.of(ActivityText.Section.values())));
      files.put("top.json", Json.pretty(activity.json()) + "\n");
    }
    // ZooKeeper has at least mntr.
    for (int i = 0; i < metrics.size(); i++) {
      addLines(
          folder(status.servers().get(i).address()) + "metrics.txt", new TreeMap<>(metrics.get(i)));
    }
    lists.stream()
        .filter(Answer::isGiven)
        .forEach(each ->
            files.put(folder(each.server()) + "activity.json", Json.pretty(each.result()) + "\n"));
    diagnostics.forEach(this::addDiagnostics);
    String missing = gaps.stream().map(gap -> "- " + gap + "\n").collect(Collectors.joining());
    files.put(
        "README.txt", CONTENTS.formatted(now) + (gaps.isEmpty() ? "" : "\nMissing:\n" + missing));
  }

  private void addDiagnostics(Answer<Diagnostics> answer) {
    Failure failure = answer.failure();
    if (failure != null) {
      if (gaps.stream().noneMatch(gap -> gap.startsWith(answer.server() + ":"))) {
        gaps.add(answer.server() + ": no settings and threads; " + failure.text() + ".");
      }
      return;
    }
    String folder = folder(answer.server());
    Diagnostics body = Objects.requireNonNull(answer.result());
    addLines(folder + "metrics.txt", body.metrics());
    addLines(folder + "settings.txt", body.settings());
    files.put(
        folder + "environment.txt",
        "version="
            + body.version()
            + "\njvm.flags="
            + String.join(" ", body.jvmFlags())
            + "\n"
            + lines(body.environment()));
    files.put(
        folder + "threads.txt",
        body.threads().stream().map(ReportArchive::thread).collect(Collectors.joining("\n")));
  }

  private void addLines(String file, Map<String, ?> values) {
    if (!values.isEmpty()) {
      files.put(file, lines(values));
    }
  }

  private static String lines(Map<String, ?> values) {
    return values.entrySet().stream()
        .map(each ->
            each.getKey() + "=" + VisibleText.inLine(Objects.toString(each.getValue(), "")) + "\n")
        .collect(Collectors.joining());
  }

  private static String thread(Diagnostics.ThreadDump thread) {
    String lock = thread.waitsFor() == null ? "" : " on " + thread.waitsFor();
    String owner = thread.heldBy() == null ? "" : ", held by \"" + thread.heldBy() + "\"";
    String stack =
        thread.stack().stream().map(frame -> "\tat " + frame + "\n").collect(Collectors.joining());
    return "\"" + thread.name() + "\" " + thread.state() + lock + owner + "\n" + stack;
  }

  private static String folder(String server) {
    return "members/" + server.replaceAll("[^\\w.-]+", "_") + "/";
  }

  /** What couldn't be collected, a sentence each. */
  List<String> gaps() {
    return gaps;
  }

  byte[] zip(String topFolder) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      for (Map.Entry<String, String> file : files.entrySet()) {
        out.putNextEntry(new ZipEntry(topFolder + "/" + file.getKey()));
        out.write(file.getValue().getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }
}

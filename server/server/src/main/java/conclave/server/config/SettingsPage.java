package conclave.server.config;

import conclave.server.config.SettingTable.Section;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the tables of the reference pages from {@link Settings}. */
public final class SettingsPage {
  /** The pages in docs/reference. */
  public static final List<String> NAMES = List.of("configuration.md", "tls-settings.md");

  private SettingsPage() {}

  /** Returns a page with the current rows in the table under each section's heading. */
  public static String withCurrentTables(String page) {
    String result = page;
    StringBuilder withoutEffect = new StringBuilder();
    for (Section section : Settings.ALL.sections()) {
      Stream<Setting<?>> settings = section.settings().stream();
      if (section.hasEffect()) {
        result =
            withRows(
                result,
                section.title(),
                settings.map(SettingsPage::row).collect(Collectors.joining()));
      } else {
        withoutEffect.append(
            cells(
                section.title(),
                settings.map(SettingsPage::names).collect(Collectors.joining(", "))));
      }
    }
    return withRows(result, "Accepted without effect", withoutEffect.toString());
  }

  /** Replaces the rows of the first table below a heading. */
  public static String withRows(String page, String heading, String rows) {
    String head = "(?m)(^#+ " + Pattern.quote(heading) + "\n(?:.*\n)*?\\|---.*\n)";
    return page.replaceFirst(head + "(?:\\|.*\n)*+", "$1" + Matcher.quoteReplacement(rows));
  }

  private static String names(Setting<?> setting) {
    return "`" + setting + "`" + (setting.twin == null ? "" : ", " + names(setting.twin));
  }

  private static String row(Setting<?> setting) {
    String byDefault = setting.type.shownDefault();
    String ofTwin = setting.twin == null ? byDefault : setting.twin.type.shownDefault();
    EtcdFlag flag = setting.etcdFlag();
    return cells(
        "`" + setting + "`" + (setting.isOnlyInFile() ? " \\*" : ""),
        ofTwin.equals(byDefault) ? byDefault : byDefault + ", " + ofTwin,
        setting.type.unit(),
        setting.type.range(),
        setting.help + (flag == null ? "" : " etcd's flag is `--" + flag.name() + "`."),
        setting.note);
  }

  private static String cells(String... cells) {
    return ("| " + String.join(" | ", cells) + " |\n").replace("  ", " ");
  }
}

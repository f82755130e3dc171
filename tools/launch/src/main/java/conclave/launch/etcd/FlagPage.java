package conclave.launch.etcd;

import conclave.launch.etcd.Flag.Support;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/** Describes the flags in Markdown, for the help and for docs/reference/commands/etcd.md. */
public final class FlagPage {
  private FlagPage() {}

  public static String text() {
    return "These are the flags of etcd 3.5 to 3.7. Each may have the prefix `experimental-`. A start logs\n"
        + "those without effect. A refused flag stops the start, unless etcd would ignore it.\n"
        + "\n## Honoured\n\n"
        + described(Support.HONOURED)
        + "\n## Only in Conclave\n\n"
        + described(Support.OWN)
        + "\n## Accepted without effect\n\n| flags | reason |\n|---|---|\n"
        + grouped(Support.WITHOUT_EFFECT)
        + "\n## Refused\n\n| flags | what to do |\n|---|---|\n"
        + grouped(Support.REFUSED);
  }

  private static List<Flag> with(Support support) {
    return FlagTable.ALL.flags().stream().filter(flag -> flag.support() == support).toList();
  }

  private static String described(Support support) {
    return "| flag | default | effect |\n|---|---|---|\n"
        + with(support).stream()
            .map(flag ->
                "| %s | %s| %s |\n"
                    .formatted(
                        name(flag),
                        flag.byDefault().isEmpty() ? "" : "`" + flag.byDefault() + "` ",
                        flag.note()))
            .collect(Collectors.joining());
  }

  private static String grouped(Support support) {
    return with(support).stream()
        .collect(
            Collectors.groupingBy(
                Flag::note,
                LinkedHashMap::new,
                Collectors.mapping(FlagPage::name, Collectors.joining(", "))))
        .entrySet()
        .stream()
        .map(group -> "| " + group.getValue() + " | " + group.getKey() + " |\n")
        .collect(Collectors.joining());
  }

  private static String name(Flag flag) {
    return "`--"
        + flag.name()
        + "`"
        + flag.harmless().stream()
            .map(value -> ", unless `" + value + "`")
            .collect(Collectors.joining());
  }
}

package conclave.cli.common;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Gives the help of all commands the same layout: summary, usage, details, arguments, options,
 * examples.
 */
public final class HelpLayout {
  private static final int LAST = 1_000;

  /** The sections that follow the list of commands. */
  private static final List<String> OPTIONS =
      List.of(
          UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING,
          UsageMessageSpec.SECTION_KEY_OPTION_LIST);

  private HelpLayout() {}

  /** Lays out the help of a command and of its subcommands, and adds {@code --help}. */
  public static void apply(CommandLine line) {
    CommandSpec spec = line.getCommandSpec();
    if (spec.findOption("--help") == null) {
      spec.addOption(
          OptionSpec.builder("-h", "--help")
              .usageHelp(true)
              .order(LAST)
              .description("Show this help.")
              .build());
    }
    UsageMessageSpec usage = spec.usageMessage();
    boolean hasSections = Arrays.stream(usage.footer()).anyMatch(each -> each.startsWith("@|bold"));
    usage
        .sortOptions(false)
        .autoWidth(true)
        .synopsisHeading((usage.header().length == 0 ? "" : "%n") + "@|bold Usage:|@ ")
        .abbreviateSynopsis(spec.requiredArgs().stream().noneMatch(ArgSpec::isOption))
        .descriptionHeading(usage.description().length == 0 ? "" : "%n")
        .parameterListHeading("%n@|bold Arguments:|@%n")
        .optionListHeading("%n@|bold Options:|@%n")
        .commandListHeading("%n@|bold Commands:|@%n")
        .footerHeading(hasSections ? "%n" : "%n@|bold Examples:|@%n");
    List<String> sections = new ArrayList<>(line.getHelpSectionKeys());
    sections.removeAll(OPTIONS);
    sections.addAll(sections.indexOf(UsageMessageSpec.SECTION_KEY_FOOTER_HEADING), OPTIONS);
    line.setHelpSectionKeys(sections);
    line.getSubcommands().values().forEach(HelpLayout::apply);
  }

  /** Returns the first line of the help, without a full stop. */
  public static String summary(CommandSpec command) {
    UsageMessageSpec usage = command.usageMessage();
    String[] text = usage.header().length > 0 ? usage.header() : usage.description();
    return text.length == 0 ? "" : text[0].strip().replaceFirst("[.]($| .*)", "");
  }
}

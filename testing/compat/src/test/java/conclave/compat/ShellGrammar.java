package conclave.compat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Draws lines for zkCli that work below {@code /t}. Intended differences are left out. */
final class ShellGrammar {
  private static final Pattern SYMBOL = Pattern.compile("<([a-z]+)>");
  private static final List<String> BLANKS = List.of(" ", " ", " ", " ", "  ", "\t");

  /** An underscore stands for a space within quotes. */
  private static final Map<String, String> RULES =
      Map.of(
          "line",
          """
          create <path>|create <path>|create <path>|create <path> <data>|create <path> <data>|create <path> <data>|create <mode> <path> <data>|\
          create <path> <data> <acl>|create <path> <data> <mode>|set <path> <data>|\
          set <path> <data> -v <version>|set -s -v <version> <path> <data>|set <path> <data> -1|\
          set -b <path> aGk=|get <path>|get <read> <path>|get <path> <read>|get -b <path>|\
          get <path> <watch>|ls <path>|ls <read> <path>|ls -R /t/a/c|ls <path> <watch>|\
          stat <path>|stat -w <path>|stat <path> <watch>|delete <path>|delete <path> -1|\
          delete -v <version> <path>|deleteall <path>|deleteall <path> -b 2|getAcl <path>|\
          setAcl <path> <acl>|setAcl -v <version> <path> <acl>|setAcl -R <path> ip:10.0.0.1:r,world:anyone:cdrwa|\
          getAllChildrenNumber <path>|sync <path>|setquota <limit> 1000 <path>|listquota <path>|\
          delquota <path>|delquota <limit> <path>|addWatch <path>|addWatch -m persistent <path>|\
          printwatches|whoami|<mistake>\
          """,
          "mistake",
          "get|set <path>|create|nosuch <path>|get -z <path>|ls t|create -c -e <path>",
          "path",
          "/t/a|/t/a|/t/a|/t/b|/t/b|/t/a/c|/t/a/c/d|\"/t/x_y\"|/t/東京　本社|'/t/b'",
          "data",
          "x|42|\"two_words\"|'it\"s'|{\"k\":[1,2]}|\"\"|東京　本社|本社　|a\\nb|#1|a=b;c|né\u00a0e|$HOME",
          "mode",
          "-s|-e|-c|-e -s|-es|-t 600000",
          "acl",
          "world:anyone:cdrwa|world:anyone:arwdc,|world:anyone:cdrwa,ip:10.0.0.0/8:r|auth::cdrwa",
          "version",
          "0|0|1|-1",
          "read",
          "-s|-w|-s -w|-sw",
          "watch",
          "true|watch|1",
          "limit",
          "-n|-b|-N|-B");

  private final Random random;

  ShellGrammar(long seed) {
    random = new Random(seed);
  }

  List<String> lines(int count) {
    List<String> lines = new ArrayList<>();
    while (lines.size() < count) {
      String blank = BLANKS.get(random.nextInt(BLANKS.size()));
      lines.add(expand("line").replace(" ", blank).replace('_', ' '));
    }
    return lines;
  }

  private String expand(String symbol) {
    String[] choices = RULES.get(symbol).split("\\|");
    return SYMBOL
        .matcher(choices[random.nextInt(choices.length)])
        .replaceAll(inner -> Matcher.quoteReplacement(expand(inner.group(1))));
  }
}

package conclave.licenses;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** {@code THIRD-PARTY.txt}: the works, their own notices, and the texts of their licences. */
final class ThirdPartyText {
  private static final String RULE = "=".repeat(100);

  private ThirdPartyText() {}

  static String of(String product, List<Component> components) throws IOException {
    StringBuilder out = new StringBuilder();
    out.append("The software in ").append(product).append("\n\n");
    out.append("The list of works is followed by their own licence files and notices, and then by")
        .append(" the\ntext of each licence. The source code of a work is at its address.\n");
    places(components).forEach((work, places) -> appendWork(out, work, places));
    notices(components)
        .forEach((text, names) -> appendSection(out, "From " + String.join("\nand ", names), text));
    for (String id : Component.licenseIds(components)) {
      appendSection(out, "Licence " + id, Catalog.licenseText(id));
    }
    return out.toString();
  }

  private static Map<Work, List<String>> places(List<Component> components) {
    Map<Work, List<String>> places = new LinkedHashMap<>();
    for (Component component : components) {
      for (Work work : component.works()) {
        places
            .computeIfAbsent(work, unused -> new ArrayList<>())
            .add((work.equals(component.work()) ? "" : "inside ") + component.jar().fileName());
      }
    }
    return places;
  }

  /** Each distinct text, with the places that it comes from. */
  private static Map<String, Set<String>> notices(List<Component> components) throws IOException {
    Map<String, Set<String>> notices = new LinkedHashMap<>();
    for (Component component : components) {
      String jars = " in the jars of " + component.work().name();
      component.jar().legalTexts().forEach((path, text) -> add(notices, text, path + jars));
      for (Work work : component.works()) {
        if (!work.text().isEmpty()) {
          add(notices, Catalog.upstreamText(work), work.name());
        }
      }
    }
    notices.remove(normalized(Catalog.licenseText("Apache-2.0")));
    return notices;
  }

  private static void add(Map<String, Set<String>> notices, String text, String name) {
    notices.computeIfAbsent(normalized(text), unused -> new LinkedHashSet<>()).add(name);
  }

  private static void appendWork(StringBuilder out, Work work, List<String> places) {
    out.append('\n').append(work.name()).append("\n  Licence: ").append(work.license());
    work.copyrights().forEach(holder -> out.append("\n  Copyright ").append(holder));
    if (!work.source().isEmpty()) {
      out.append("\n  Source: ").append(work.source());
    }
    places.forEach(place -> out.append("\n    ").append(place));
    out.append('\n');
  }

  private static void appendSection(StringBuilder out, String title, String text) {
    out.append(String.join("\n", "", RULE, title, RULE, "", normalized(text), ""));
  }

  private static String normalized(String text) {
    return text.replace("\r\n", "\n").replaceFirst("\\A\\s*\n", "").stripTrailing();
  }
}

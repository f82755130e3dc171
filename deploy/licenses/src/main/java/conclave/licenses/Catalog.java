package conclave.licenses;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/** The recorded works and the texts of their licences. */
final class Catalog {
  private static final String FOLDER = "deploy/licenses/src/main/resources/conclave/licenses/";

  private record Entry(String is, String in, Work work) {}

  private final List<Entry> entries = new ArrayList<>();

  Catalog() throws IOException {
    NodeList works;
    try {
      works =
          DocumentBuilderFactory.newDefaultInstance()
              .newDocumentBuilder()
              .parse(new InputSource(new StringReader(resource("works.xml"))))
              .getElementsByTagName("work");
    } catch (ParserConfigurationException | SAXException e) {
      throw new IOException(FOLDER + "works.xml is malformed: " + e.getMessage(), e);
    }
    for (int index = 0; index < works.getLength(); index++) {
      Element work = (Element) works.item(index);
      entries.add(new Entry(work.getAttribute("is"), work.getAttribute("in"), workOf(work)));
    }
  }

  private static Work workOf(Element element) {
    return new Work(
        element.getAttribute("name"),
        element.getAttribute("license"),
        List.of(element.getAttribute("copyright").split("; ")),
        element.getAttribute("source"),
        element.getAttribute("text"),
        element.getAttribute("purl"));
  }

  /**
   * Returns the works in a jar.
   *
   * @throws IOException if the jar, or a library that is shaded in it, has no entry
   */
  Component describe(Jar jar) throws IOException {
    Work work =
        entries.stream()
            .filter(entry -> matches(entry.is(), jar))
            .findFirst()
            .orElseThrow(() -> missing(jar.coordinates()))
            .work();
    List<Work> contained =
        entries.stream().filter(entry -> matches(entry.in(), jar)).map(Entry::work).toList();
    for (String group : jar.shadedGroups()) {
      if (contained.stream().noneMatch(it -> it.purl().startsWith("pkg:maven/" + group + "/"))) {
        throw missing(group + " inside " + jar.coordinates());
      }
    }
    return new Component(jar, work, contained);
  }

  private static IOException missing(String what) {
    return new IOException(
        what + " would be shipped without its licence. Add it to " + FOLDER + "works.xml.");
  }

  private static boolean matches(String patterns, Jar jar) {
    return Stream.of(patterns.split(" "))
        .map(pattern -> Pattern.quote(pattern).replace("*", "\\E.*\\Q"))
        .anyMatch(jar.coordinates()::matches);
  }

  static String licenseText(String spdxId) throws IOException {
    return resource(spdxId.equals("Apache-2.0") ? "LICENSE" : "spdx/" + spdxId + ".txt");
  }

  static String upstreamText(Work work) throws IOException {
    return resource("upstream/" + work.text());
  }

  private static String resource(String name) throws IOException {
    try (InputStream in = Catalog.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new FileNotFoundException(FOLDER + name + " is missing");
      }
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}

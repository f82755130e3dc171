package conclave.backup.store;

import java.io.ByteArrayInputStream;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * One page of Azure's answer to List Blobs.
 *
 * @param nextMarker empty on the last page
 */
record BlobListing(List<ObjectStore.Listed> files, String nextMarker) {
  /**
   * Returns the files below a prefix, with names relative to it.
   *
   * @throws XMLStreamException also for another document, which must not count as an empty listing
   */
  static BlobListing parse(byte[] xml, String prefix) throws XMLStreamException {
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    XMLStreamReader in = factory.createXMLStreamReader(new ByteArrayInputStream(xml));
    in.nextTag();
    in.require(XMLStreamReader.START_ELEMENT, null, "EnumerationResults");
    List<ObjectStore.Listed> files = new ArrayList<>();
    String name = "";
    String nextMarker = "";
    while (in.hasNext()) {
      switch (in.next() == XMLStreamReader.START_ELEMENT ? in.getLocalName() : "") {
        case "Name" -> name = in.getElementText();
        case "NextMarker" -> nextMarker = in.getElementText();
        case "Last-Modified" -> {
          // An account with a hierarchical namespace also lists the folders.
          if (name.startsWith(prefix) && name.indexOf('/', prefix.length()) >= 0) {
            files.add(
                new ObjectStore.Listed(
                    name.substring(prefix.length()), timeMs(in.getElementText())));
          }
        }
        default -> {}
      }
    }
    return new BlobListing(files, nextMarker);
  }

  private static long timeMs(String text) {
    try {
      return DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from).toEpochMilli();
    } catch (DateTimeParseException unknown) {
      return Long.MAX_VALUE;
    }
  }
}

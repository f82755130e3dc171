package conclave.admin.subtree;

import conclave.admin.memory.Memory;
import conclave.admin.text.ExportFile;
import conclave.protocol.Paths;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/**
 * The znodes of a valid export.
 *
 * @param top the path that was exported
 * @param znodes with paths relative to the top
 */
public record ExportContent(String top, SortedZnodes znodes) implements AutoCloseable {
  /**
   * Reads and checks a whole file of any layout, a znode at a time.
   *
   * @throws IllegalArgumentException with a clause that says why it is not valid
   */
  public static ExportContent read(InputStream file, Memory memory) throws IOException {
    SortedZnodes znodes = new SortedZnodes(memory);
    try {
      Map<?, ?> head =
          ExportFile.read(
              file,
              ExportFormat.NAME,
              "znodes",
              memory,
              item -> znodes.add(ExportFormat.znode(item, znodes.count())));
      refuseDuplicates(znodes);
      return new ExportContent(head.get("path") instanceof String path ? path : Paths.ROOT, znodes);
    } catch (IOException | RuntimeException e) {
      znodes.close();
      throw e;
    }
  }

  private static void refuseDuplicates(SortedZnodes znodes) {
    String previous = "";
    for (Znode znode : znodes) {
      if (znode.path().equals(previous)) {
        throw new IllegalArgumentException("it has " + previous + " twice");
      }
      previous = znode.path();
    }
  }

  @Override
  public void close() {
    znodes.close();
  }
}

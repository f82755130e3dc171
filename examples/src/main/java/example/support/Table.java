package example.support;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Stands for a table in a database that all processes share. Each method is one transaction, and
 * blocks. Beside its rows, the table stores the greatest fencing token that it has seen, and an
 * offset. In SQL, a fenced transaction begins with this statement, and rolls back if no row
 * changes:
 *
 * <pre>{@code UPDATE fences SET token = :token WHERE name = :table AND token <= :token}</pre>
 */
public record Table(Path file) {
  /** Returns a table of the current run, inside a process that the example has started. */
  public static Table named(String name) {
    return new Table(Path.of(name));
  }

  /** Refuses smaller tokens from now on, and returns the stored offset, at first 0. */
  public long claim(long token) {
    return transaction(content -> {
      if (token > content.token) {
        content.append(token, content.offset, "");
      }
      return content.offset;
    });
  }

  /** Adds a row. Returns false, and changes nothing, if the table has seen a greater token. */
  public boolean insert(long token, String row) {
    return insert(token, row, 0);
  }

  /** Like {@link #insert(long, String)}, and stores an offset together with the row. */
  public boolean insert(long token, String row, long offset) {
    return transaction(content -> token >= content.token && content.append(token, offset, row));
  }

  /** Adds a row with a unique key. Returns false, and changes nothing, if the key exists. */
  public boolean insertIfAbsent(String key, String value) {
    String prefix = key + "=";
    return transaction(content ->
        content.rows.stream().noneMatch(row -> row.startsWith(prefix))
            && content.append(content.token, content.offset, prefix + value));
  }

  public List<String> rows() {
    return transaction(content -> content.rows);
  }

  private <T> T transaction(Transaction<T> body) {
    synchronized (Table.class) { // a file lock excludes only other processes
      try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
        open.getChannel().lock();
        return body.run(new Content(open));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private interface Transaction<T> {
    T run(Content content) throws IOException;
  }

  /** The file has one line for each change: the token, the offset, and the row if there is one. */
  private static final class Content {
    private final RandomAccessFile file;
    private final List<String> rows = new ArrayList<>();
    private long token;
    private long offset;

    Content(RandomAccessFile file) throws IOException {
      this.file = file;
      for (String line = file.readLine(); line != null; line = file.readLine()) {
        String[] fields = line.split(" ", 3);
        token = Long.parseLong(fields[0]);
        offset = Long.parseLong(fields[1]);
        if (!fields[2].isEmpty()) {
          rows.add(fields[2]);
        }
      }
    }

    boolean append(long newToken, long newOffset, String row) throws IOException {
      file.writeBytes(newToken + " " + newOffset + " " + row + "\n");
      return true;
    }
  }
}

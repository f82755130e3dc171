package conclave.admin.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import conclave.admin.keys.KeyException.Kind;
import conclave.admin.memory.Memory;
import conclave.admin.subtree.SortedRecords;
import conclave.admin.text.DataJson;
import conclave.admin.text.ExportFile;
import conclave.keyspace.KeyValue;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.report.json.Inline;
import conclave.report.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A valid file with the keys of a prefix: a JSON object with one key on each line. Keys are {@link
 * KeyText}, relative to the prefix.
 */
public final class KeyExport implements AutoCloseable {
  private static final String FORMAT = "conclave-keys-1";
  private static final Set<String> ITEM_MEMBERS = Set.of("key", "data", "dataBase64");

  /** Receives the text of a new export. */
  public interface Sink {
    /**
     * Appends text.
     *
     * @param dataBytes the size of the key and value that the supplier encodes
     */
    void append(long dataBytes, Supplier<String> text);
  }

  private final SortedRecords<Entry> entries;
  private byte[] prefix = {};

  private record Entry(byte[] key, byte[] value) {
    void write(JuteWriter out) {
      out.writeBuffer(key);
      out.writeBuffer(value);
    }

    static Entry read(JuteReader in) {
      return new Entry(requireNonNull(in.readBuffer()), requireNonNull(in.readBuffer()));
    }
  }

  private KeyExport(Memory memory) {
    entries = new SortedRecords<>(memory, Entry::write, Entry::read);
  }

  /**
   * Exports the keys of a prefix at one revision, and returns their number.
   *
   * @param leased receives the keys with a lease, which are left out like ephemeral znodes
   */
  public static long write(KeyClient client, byte[] prefix, Sink sink, Consumer<KeyValue> leased) {
    String head = "{\"format\":\"%s\",\"path\":%s,\"keys\":[";
    sink.append(prefix.length, () -> head.formatted(FORMAT, Json.line(KeyText.of(prefix))));
    long[] count = {0};
    client.scan(
        KeyRanges.prefix(prefix),
        0,
        true,
        each -> {
          if (each.lease() != 0) {
            leased.accept(each);
          } else {
            String separator = count[0]++ == 0 ? "\n" : ",\n";
            long bytes = (long) each.key().length + each.value().length;
            sink.append(bytes, () -> separator + line(each, prefix.length));
          }
          return true;
        });
    sink.append(0, () -> "\n]}\n");
    return count[0];
  }

  private record Item(String key, @Inline DataJson value) {}

  private static String line(KeyValue each, int prefixBytes) {
    byte[] relative = Arrays.copyOfRange(each.key(), prefixBytes, each.key().length);
    return Json.line(new Item(KeyText.of(relative), DataJson.of(each.value())));
  }

  /**
   * Reads and checks a whole file, and keeps its keys in bounded memory.
   *
   * @throws KeyException of the kind {@code INVALID}, which names the faulty key
   */
  public static KeyExport read(InputStream in, Memory memory) throws IOException {
    KeyExport export = new KeyExport(memory);
    try {
      export.load(in, memory);
      return export;
    } catch (IOException | RuntimeException e) {
      export.close();
      throw e;
    }
  }

  private void load(InputStream in, Memory memory) throws IOException {
    try {
      Map<?, ?> file = ExportFile.read(in, FORMAT, "keys", memory, this::add);
      prefix = file.get("path") == null ? prefix : KeyText.parse(name(file, "path"));
    } catch (IllegalArgumentException e) {
      throw invalid(String.valueOf(e.getMessage()), e);
    }
    String twice = entries.firstDuplicate();
    if (twice != null) {
      throw invalid(
          "it has the key \"" + KeyText.of(HexFormat.of().parseHex(twice)) + "\" twice", null);
    }
  }

  /** The prefix that was exported. */
  public byte[] prefix() {
    return prefix;
  }

  /** Passes on the creation of each key under a prefix, in the order of the keys. */
  void forEach(byte[] newPrefix, Consumer<KeyChange> creations) {
    for (Entry entry : entries) {
      byte[] key = Arrays.copyOf(newPrefix, newPrefix.length + entry.key.length);
      System.arraycopy(entry.key, 0, key, newPrefix.length, entry.key.length);
      creations.accept(KeyChange.creation(KeyRanges.key(key).key(), entry.value));
    }
  }

  private void add(@Nullable Object json) {
    String key = null;
    try {
      if (!(json instanceof Map<?, ?> item)) {
        throw new IllegalArgumentException("it is not a JSON object");
      }
      key = name(item, "key");
      if (item.size() != 2 || !ITEM_MEMBERS.containsAll(item.keySet())) {
        throw new IllegalArgumentException("it needs either data or dataBase64, and nothing else");
      }
      Entry entry = new Entry(KeyText.parse(key), value(item));
      entries.add(HexFormat.of().formatHex(entry.key), entry);
    } catch (IllegalArgumentException e) {
      String name = key == null ? "item " + (entries.count() + 1) : "the key " + Json.line(key);
      throw invalid(name + ": " + e.getMessage(), e);
    }
  }

  private static byte[] value(Map<?, ?> item) {
    if (item.containsKey("dataBase64")) {
      return Base64.getDecoder().decode(bytes(item, "dataBase64"));
    }
    return item.get("data") == null ? new byte[0] : bytes(item, "data");
  }

  private static String name(Map<?, ?> object, String member) {
    return new String(bytes(object, member), UTF_8);
  }

  private static byte[] bytes(Map<?, ?> object, String member) {
    byte[] bytes = object.get(member) instanceof String text ? DataJson.bytes(text) : null;
    if (bytes == null) {
      throw new IllegalArgumentException(member + " must be a string of valid Unicode");
    }
    return bytes;
  }

  @Override
  public void close() {
    entries.close();
  }

  private static KeyException invalid(String why, @Nullable Throwable cause) {
    return new KeyException(
        Kind.INVALID, "This is not a valid export of keys: " + why + ".", cause);
  }
}

package conclave.http;

import conclave.protocol.DurationText;
import conclave.protocol.FileText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * A mapping of a YAML file, read key by key. Errors name the file, the line and the key. {@link
 * #done} refuses unknown keys.
 */
public final class YamlMap {
  /** The file is wrong. The message is for the user. */
  public static final class InvalidException extends Exception {
    private static final long serialVersionUID = 1;

    InvalidException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }

    public String text() {
      return String.valueOf(getMessage());
    }
  }

  /** Turns a file's top mapping into a value. */
  public interface Reader<T, E extends Exception> {
    T read(YamlMap top) throws InvalidException, E;
  }

  private final Path file;
  private final String path;
  private final Node at;
  private final Map<String, Node> values = new LinkedHashMap<>();
  private final Map<String, Node> keys = new LinkedHashMap<>();
  private final Set<String> asked = new LinkedHashSet<>();

  private YamlMap(Path file, String path, Node node) throws InvalidException {
    this.file = file;
    this.path = path;
    at = node;
    if (!(node instanceof MappingNode mapping)) {
      throw wrong(
          node, (path.isEmpty() ? "the file" : path) + " must be a mapping of keys to values");
    }
    for (NodeTuple tuple : mapping.getValue()) {
      if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
        throw wrong(tuple.getKeyNode(), "a key must be a single word");
      }
      if (values.put(key.getValue(), tuple.getValueNode()) != null) {
        throw wrong(key, named(key.getValue()) + " is set twice");
      }
      keys.put(key.getValue(), key);
    }
  }

  /** Reads a file. */
  public static <T, E extends Exception> T read(Path file, Reader<T, E> reader)
      throws InvalidException, E {
    String text = textOf(file);
    // An invisible character causes errors that seem senseless, often in another line.
    String invisible = FileText.lineWithInvisible(text);
    String cause = invisible == null ? "" : " Possible cause: " + invisible + ".";
    LoadSettings settings = LoadSettings.builder().build();
    try {
      List<Node> documents = new ArrayList<>();
      new YamlComposer(settings, text).forEachRemaining(documents::add);
      // Templates often leave a last "---".
      documents.removeIf(each -> each instanceof ScalarNode only && only.getValue().isEmpty());
      if (documents.isEmpty()) {
        throw new InvalidException(file + " is empty.", null);
      }
      YamlMap top = new YamlMap(file, "", documents.getFirst());
      if (documents.size() > 1) {
        throw top.wrong(documents.get(1), "a second document begins; expected a single document");
      }
      return reader.read(top);
    } catch (MarkedYamlEngineException e) {
      String line = e.getProblemMark().map(mark -> ", line " + (mark.getLine() + 1)).orElse("");
      // Such a problem continues the sentence of its context.
      String problem =
          e.getProblem().startsWith("but ")
              ? e.getContext() + ", " + e.getProblem()
              : e.getProblem();
      throw new InvalidException(file + line + " is not YAML: " + problem + "." + cause, e);
    } catch (YamlEngineException e) {
      throw new InvalidException(
          file + " can't be read as YAML: " + e.getMessage() + "." + cause, e);
    } catch (InvalidException e) {
      throw cause.isEmpty() ? e : new InvalidException(e.text() + cause, e);
    }
  }

  private static String textOf(Path file) throws InvalidException {
    try {
      return TextFiles.decode(TextFiles.bytes(file));
    } catch (NoSuchFileException e) {
      throw new InvalidException("There is no file " + file + ".", e);
    } catch (IOException e) {
      throw new InvalidException(file + " can't be read: " + e.getMessage() + ".", e);
    }
  }

  public Set<String> keys() {
    return values.keySet();
  }

  public boolean has(String key) {
    asked.add(key);
    return values.containsKey(key);
  }

  private @Nullable Node find(String key) {
    asked.add(key);
    return values.get(key);
  }

  private Node need(String key, String what) throws InvalidException {
    Node node = find(key);
    if (node == null) {
      throw wrong(at, named(key) + " is missing; expected " + what);
    }
    return node;
  }

  // --- values

  public String text(String key, String what) throws InvalidException {
    return scalar(key, need(key, what), what);
  }

  public String text(String key, String otherwise, String what) throws InvalidException {
    Node node = find(key);
    return node == null ? otherwise : scalar(key, node, what);
  }

  /** Returns a string with all its white space; empty if the key is missing. */
  public String exactText(String key, int mostBytes) throws InvalidException {
    Node node = find(key);
    if (node == null) {
      return "";
    }
    if (!(node instanceof ScalarNode scalar)
        || scalar.getValue().isEmpty()
        || scalar.getValue().getBytes(StandardCharsets.UTF_8).length > mostBytes) {
      throw wrong(key, "is not valid; expected a string of 1 to " + mostBytes + " bytes");
    }
    String text = scalar.getValue();
    if (scalar.getScalarStyle() != ScalarStyle.DOUBLE_QUOTED
        && (text.contains("\\r") || text.contains("\\n"))) {
      throw wrong(key, "needs double quotes, because only there \\r and \\n mean line ends");
    }
    return text;
  }

  private String scalar(String key, Node node, String what) throws InvalidException {
    if (node instanceof ScalarNode scalar && !scalar.getValue().isBlank()) {
      String text = scalar.getValue().strip();
      // For example, two nodes with parents that only look alike would both become active.
      String ends = "" + text.charAt(0) + text.charAt(text.length() - 1);
      if (scalar.isPlain() && FileText.invisibleIn(ends) != null) {
        throw wrong(node, named(key) + " begins or ends with an invisible character");
      }
      return text;
    }
    throw wrong(node, named(key) + " is not valid; expected " + what);
  }

  /** Returns a duration in milliseconds. The value must have a unit. */
  public long duration(String key, long otherwiseMs, long leastMs, long mostMs)
      throws InvalidException {
    Node node = find(key);
    if (node == null) {
      return otherwiseMs;
    }
    String what =
        "a time from " + shown(leastMs) + " to " + shown(mostMs) + ", such as 500ms, 10s or 2m";
    String text = scalar(key, node, what);
    try {
      long ms = DurationText.parse(text, null).toMillis();
      if (ms >= leastMs && ms <= mostMs) {
        return ms;
      }
    } catch (IllegalArgumentException e) {
      // Refused below, like a time out of range.
    }
    throw wrong(node, named(key) + " is \"" + text + "\"; expected " + what);
  }

  private static String shown(long ms) {
    return ms % 3_600_000 == 0 && ms > 0
        ? ms / 3_600_000 + "h"
        : ms % 1_000 == 0 && ms > 0 ? ms / 1_000 + "s" : ms + "ms";
  }

  public int number(String key, int otherwise, int least, int most) throws InvalidException {
    Node node = find(key);
    if (node == null) {
      return otherwise;
    }
    String what = "a whole number from " + least + " to " + most;
    String text = scalar(key, node, what);
    try {
      int number = Integer.parseInt(text);
      if (number >= least && number <= most) {
        return number;
      }
    } catch (NumberFormatException e) {
      // The exception below reports this like a number out of range.
      throw wrong(node, named(key) + " is \"" + text + "\"; expected " + what);
    }
    throw wrong(node, named(key) + " is " + text + "; expected " + what);
  }

  public boolean flag(String key, boolean otherwise) throws InvalidException {
    Node node = find(key);
    if (node == null) {
      return otherwise;
    }
    String text = scalar(key, node, "true or false");
    // The spellings of YAML 1.2's core schema.
    return switch (text) {
      case "true", "True", "TRUE" -> true;
      case "false", "False", "FALSE" -> false;
      default -> throw wrong(node, named(key) + " is \"" + text + "\"; expected true or false");
    };
  }

  /** Returns an address in the form {@code host:port}. */
  public String address(String key) throws InvalidException {
    String what = "a host and a port, such as 10.0.0.1:6379";
    Node node = need(key, what);
    String text = scalar(key, node, what);
    int colon = text.lastIndexOf(':');
    try {
      int port = Integer.parseInt(text.substring(colon + 1));
      // Hooks pass the host to programs, which would parse a leading dash as an option.
      if (colon > 0 && port > 0 && port <= 0xffff && text.matches("[^-\\s]\\S*")) {
        return text;
      }
    } catch (NumberFormatException e) {
      throw wrong(node, named(key) + " is \"" + text + "\"; expected " + what);
    }
    throw wrong(node, named(key) + " is \"" + text + "\"; expected " + what);
  }

  /** Returns a list of strings. A single string counts as a list with one element. */
  public List<String> words(String key, List<String> otherwise) throws InvalidException {
    Node node = find(key);
    if (node == null) {
      return otherwise;
    }
    if (!(node instanceof SequenceNode sequence)) {
      return List.of(scalar(key, node, "a string, or a list of strings"));
    }
    List<String> words = new ArrayList<>();
    for (Node item : sequence.getValue()) {
      if (!(item instanceof ScalarNode word)) {
        throw wrong(item, named(key) + " must be a list of strings");
      }
      words.add(word.getValue());
    }
    return words;
  }

  public boolean isList(String key) {
    return find(key) instanceof SequenceNode;
  }

  /** Returns a mapping of keys to strings. */
  public Map<String, String> texts(String key) throws InvalidException {
    Map<String, String> texts = new LinkedHashMap<>();
    if (find(key) != null) {
      YamlMap map = map(key, "");
      for (String name : map.keys()) {
        texts.put(name, map.text(name, "a string"));
      }
    }
    return texts;
  }

  public YamlMap map(String key, String what) throws InvalidException {
    return new YamlMap(file, named(key), need(key, what));
  }

  /** Returns an empty mapping if the key is missing. */
  public YamlMap mapOrEmpty(String key) throws InvalidException {
    Node node = find(key);
    return node == null
        ? new YamlMap(
            file,
            named(key),
            new MappingNode(
                org.snakeyaml.engine.v2.nodes.Tag.MAP,
                List.of(),
                org.snakeyaml.engine.v2.common.FlowStyle.BLOCK))
        : new YamlMap(file, named(key), node);
  }

  public List<YamlMap> maps(String key, String what) throws InvalidException {
    Node node = need(key, what);
    if (!(node instanceof SequenceNode sequence)) {
      throw wrong(node, named(key) + " is not valid; expected " + what);
    }
    List<YamlMap> maps = new ArrayList<>();
    for (Node item : sequence.getValue()) {
      maps.add(new YamlMap(file, named(key) + "[" + maps.size() + "]", item));
    }
    return maps;
  }

  // --- errors

  /** Refuses unknown keys. Otherwise a mistyped key would silently leave the default in effect. */
  public void done() throws InvalidException {
    for (Map.Entry<String, Node> key : keys.entrySet()) {
      if (!asked.contains(key.getKey())) {
        throw wrong(
            key.getValue(),
            named(key.getKey())
                + " is unknown; "
                + (path.isEmpty() ? "the keys are " : "the keys of " + path + " are ")
                + String.join(", ", asked));
      }
    }
  }

  public InvalidException wrong(String key, String text) {
    return wrong(values.getOrDefault(key, at), named(key) + " " + text);
  }

  public InvalidException wrongHere(String text) {
    return wrong(at, (path.isEmpty() ? "the file" : path) + " " + text);
  }

  private String named(String key) {
    return path.isEmpty() ? key : path + "." + key;
  }

  private InvalidException wrong(Node node, String text) {
    String line = node.getStartMark().map(mark -> ", line " + (mark.getLine() + 1)).orElse("");
    return new InvalidException(file + line + ": " + text + ".", null);
  }
}

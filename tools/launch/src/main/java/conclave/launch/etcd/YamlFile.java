package conclave.launch.etcd;

import conclave.http.TextFiles;
import conclave.http.YamlComposer;
import conclave.launch.LaunchException;
import conclave.server.ExitCode;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.CharacterCodingException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.constructor.StandardConstructor;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** Reads etcd's configuration file. */
final class YamlFile {
  private static final String CLIENTS = "client-transport-security";
  private static final String PEERS = "peer-transport-security";

  /** Two aliases can double the number of values. */
  private static final int MAX_ALIASES = 10;

  private YamlFile() {}

  /** Returns the values by the names of their flags. */
  static Map<String, Object> read(String file) throws LaunchException {
    Object root = load(file);
    Map<String, Object> values = new LinkedHashMap<>();
    if (root instanceof Map<?, ?> top) {
      top.forEach((key, value) -> add(values, String.valueOf(key), value));
    } else if (root != null) {
      throw new LaunchException(ExitCode.BAD_INVOCATION, file + " must be a map of etcd's flags.");
    }
    return values;
  }

  /** As in etcd, a whole number may have an exponent, which is how Helm prints large ones. */
  static String digits(Object value) {
    return value instanceof Double number && Double.isFinite(number)
        ? BigDecimal.valueOf(number).stripTrailingZeros().toPlainString()
        : value.toString();
  }

  private static @Nullable Object load(String file) throws LaunchException {
    String problem;
    try {
      LoadSettings settings =
          LoadSettings.builder()
              .setSchema(new CoreSchema())
              .setAllowDuplicateKeys(true)
              .setMaxAliasesForCollections(MAX_ALIASES)
              .build();
      String text = TextFiles.decode(TextFiles.bytes(Path.of(file)));
      // etcd reads only the first document.
      YamlComposer documents = new YamlComposer(settings, text);
      return documents.hasNext()
          ? new StandardConstructor(settings).constructSingleDocument(Optional.of(documents.next()))
          : null;
    } catch (NoSuchFileException e) {
      problem = " doesn't exist";
    } catch (CharacterCodingException e) {
      problem = ": " + e.getMessage();
    } catch (IOException | InvalidPathException e) {
      problem = " can't be read: " + e;
    } catch (MarkedYamlEngineException e) {
      String line =
          e.getProblemMark().map(mark -> ", line " + (mark.getLine() + 1) + ",").orElse("");
      problem = line + " is not YAML: " + e.getProblem();
    } catch (YamlEngineException e) {
      problem = " can't be read as YAML: " + e.getMessage();
    }
    throw new LaunchException(ExitCode.BAD_INVOCATION, file + problem + ".");
  }

  private static void add(Map<String, Object> values, String name, @Nullable Object value) {
    if (value instanceof Map<?, ?> inner) {
      inner.forEach((key, each) -> add(values, flagOf(name, String.valueOf(key)), each));
    } else if (value instanceof List<?> list) {
      values.put(
          name,
          list.stream()
              .filter(Objects::nonNull)
              .map(String::valueOf)
              .collect(Collectors.joining(",")));
    } else if (value != null) {
      values.put(name, value);
    }
  }

  /** Returns the flag for a key of an inner map. */
  private static String flagOf(String map, String key) {
    return switch (map) {
      case CLIENTS -> key.startsWith("allowed-") ? "client-cert-" + key : key;
      case PEERS -> (key.startsWith("allowed-") ? "peer-cert-" : "peer-") + key;
      case "discovery-config" -> key.startsWith("discovery-") ? key : "discovery-" + key;
      default -> map + "." + key;
    };
  }
}

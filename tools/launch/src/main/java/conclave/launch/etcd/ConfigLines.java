package conclave.launch.etcd;

import conclave.server.config.Setting;
import conclave.server.config.StaticFile;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Lines of {@code zoo.cfg}, with the flags that they come from. */
final class ConfigLines {
  /** The place and the setting with which a problem or a warning of a configuration begins. */
  private static final Pattern SUBJECT = Pattern.compile("^[^=]*:\\d+: ([\\w.]+)=\\S*");

  private final Arguments arguments;
  private final Map<String, String> values = new LinkedHashMap<>();
  private final Map<String, String> flags = new HashMap<>();

  ConfigLines(Arguments arguments) {
    this.arguments = arguments;
  }

  void set(Setting<?> setting, Object value) {
    set(setting.name(), value);
  }

  void set(Setting<?> setting, Object value, String flag) {
    set(setting.name(), value, flag);
  }

  void set(String key, Object value) {
    values.put(key, value.toString());
  }

  void set(String key, Object value, String flag) {
    set(key, value);
    flags.put(key, flag);
  }

  Map<String, String> values() {
    return new LinkedHashMap<>(values);
  }

  String text() {
    return values.entrySet().stream()
        .map(line -> StaticFile.line(line.getKey(), line.getValue()))
        .collect(Collectors.joining());
  }

  /** Replaces the setting in a message by its flag. */
  String inTermsOfFlags(String message) {
    Matcher subject = SUBJECT.matcher(message);
    String flag = subject.find() ? flags.get(subject.group(1)) : null;
    return flag == null ? message : arguments.where(flag) + message.substring(subject.end());
  }
}

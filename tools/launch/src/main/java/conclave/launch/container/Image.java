package conclave.launch.container;

import conclave.launch.LaunchException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The images whose variables and folders are understood. Paths are relative to the root. */
enum Image {
  OFFICIAL("the official image", "data", "datalog", "ZOO_MY_ID"),
  BITNAMI("Bitnami's image", "bitnami/zookeeper/data", null, "ZOO_SERVER_ID"),
  CONFLUENT(
      "Confluent's image",
      "var/lib/zookeeper/data",
      "var/lib/zookeeper/log",
      "ZOOKEEPER_SERVER_ID");

  final String title;
  final String dataDir;

  /** Null if the log is in {@link #dataDir}. */
  final @Nullable String logDir;

  final String idVariable;

  Image(String title, String dataDir, @Nullable String logDir, String idVariable) {
    this.title = title;
    this.dataDir = dataDir;
    this.logDir = logDir;
    this.idVariable = idVariable;
  }

  /**
   * Many deployments carry leftovers of another image, so the most telling variables decide how all
   * are read. They don't decide the folders.
   */
  static Image of(Variables variables) throws LaunchException {
    if (variables.hasAny("ZOO_SERVERS")) {
      return variables.get("ZOO_SERVERS", "").contains("=") ? OFFICIAL : BITNAMI;
    }
    if (variables.hasAny("ZOOKEEPER_SERVERS")) {
      return CONFLUENT;
    }
    if (variables.hasAny(BITNAMI.idVariable, "ZOO_ENABLE_AUTH")
        || variables.hasAny("ALLOW_ANONYMOUS_LOGIN") && !variables.hasAny(OFFICIAL.idVariable)) {
      return BITNAMI;
    }
    return variables.hasAny("ZOOKEEPER_CLIENT_PORT", "ZOOKEEPER_SECURE_CLIENT_PORT")
            && !variables.hasAny(OFFICIAL.idVariable)
        ? CONFLUENT
        : OFFICIAL;
  }

  /** Returns the lines of {@code zoo.cfg} that this image would write, except the folders. */
  Map<String, String> settings(Variables variables) throws LaunchException {
    return switch (this) {
      case OFFICIAL -> OfficialSettings.of(variables);
      case BITNAMI -> BitnamiSettings.of(variables);
      case CONFLUENT -> ConfluentSettings.of(variables);
    };
  }
}

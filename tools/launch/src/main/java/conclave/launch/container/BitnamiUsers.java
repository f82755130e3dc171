package conclave.launch.container;

import conclave.launch.LaunchException;
import java.util.List;

/** The SASL users in Bitnami's variables. */
final class BitnamiUsers {
  private BitnamiUsers() {}

  /** Returns the text of a JAAS file; empty if authentication is disabled. */
  static String jaas(Variables variables) throws LaunchException {
    return sections(variables, "ZOO_ENABLE_AUTH", "Server", "ZOO_SERVER_", "Client", "ZOO_CLIENT_")
        + sections(
            variables,
            "ZOO_ENABLE_QUORUM_AUTH",
            "QuorumServer",
            "ZOO_QUORUM_SERVER_",
            "QuorumLearner",
            "ZOO_QUORUM_LEARNER_");
  }

  /** Returns the users to whom a new tree belongs. */
  static List<String> owners(Variables variables) throws LaunchException {
    return variables.isYes("ZOO_ENABLE_AUTH", false)
        ? variables.list("ZOO_SERVER_USERS", BitnamiSettings.SEPARATORS)
        : List.of();
  }

  private static String sections(
      Variables variables,
      String flag,
      String server,
      String serverPrefix,
      String client,
      String clientPrefix)
      throws LaunchException {
    List<String> users = variables.list(serverPrefix + "USERS", BitnamiSettings.SEPARATORS);
    List<String> passwords = variables.list(serverPrefix + "PASSWORDS", BitnamiSettings.SEPARATORS);
    String user = variables.get(clientPrefix + "USER", "");
    String password = variables.get(clientPrefix + "PASSWORD", "");
    if (!variables.isYes(flag, false)) {
      return "";
    }
    if (users.isEmpty() || users.size() != passwords.size()) {
      throw Variables.invalid(
          "%s needs %sUSERS, and as many %sPASSWORDS.".formatted(flag, serverPrefix, serverPrefix));
    }
    StringBuilder accepted = new StringBuilder();
    for (int i = 0; i < users.size(); i++) {
      accepted.append(option("user_" + users.get(i), passwords.get(i)));
    }
    return section(server, accepted.toString())
        + (user.isEmpty()
            ? ""
            : section(client, option("username", user) + option("password", password)));
  }

  private static String section(String name, String options) {
    return name
        + " {\n  org.apache.zookeeper.server.auth.DigestLoginModule required"
        + options
        + ";\n};\n";
  }

  private static String option(String name, String value) {
    return "\n  " + quoted(name) + "=" + quoted(value);
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
  }
}

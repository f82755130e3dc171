package conclave.cli.shell.servers;

import java.util.ArrayList;
import java.util.List;

/** Parses the configuration of an ensemble: {@code server.N=…;host:port} lines and a version. */
public final class EnsembleText {
  private static final String SERVER = "server.";
  private static final String VERSION = "version=";

  private EnsembleText() {}

  /**
   * Returns the version, a space and the client addresses, in the format of zkCli's {@code config
   * -c}.
   */
  public static String connectString(String config) {
    String version = "";
    List<String> servers = new ArrayList<>();
    for (String line : config.lines().map(String::strip).toList()) {
      if (line.startsWith(VERSION)) {
        version = line.substring(VERSION.length());
      } else if (line.startsWith(SERVER) && line.indexOf(';') > 0) {
        servers.add(clientAddress(line));
      }
    }
    return version + " " + String.join(",", servers);
  }

  /** Returns the client address after the semicolon. A port without a host means all addresses. */
  private static String clientAddress(String line) {
    String address = line.substring(line.indexOf(';') + 1);
    return address.indexOf(':') < 0 ? "0.0.0.0:" + address : address;
  }

  /**
   * Returns the server lines of a dynamic configuration file in the format of a reconfig request.
   */
  public static String members(String file) {
    List<String> servers =
        file.lines().map(String::strip).filter(line -> line.startsWith(SERVER)).toList();
    return String.join(",", servers);
  }
}

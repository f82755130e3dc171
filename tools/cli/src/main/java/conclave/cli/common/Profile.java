package conclave.cli.common;

import conclave.admin.connection.HttpEndpoint;
import conclave.http.TextFiles;
import conclave.protocol.FileText;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * One source of the settings for connections: a profile's file, the options, or the JVM's flags.
 *
 * @param source names the source in messages
 * @param properties those of ZooKeeper's client
 */
record Profile(
    String source,
    @Nullable String servers,
    List<URI> etcd,
    TlsFiles tls,
    @Nullable Path jaas,
    List<Credentials> credentials,
    Properties properties) {
  private static final List<String> KEYS =
      List.of("server", "etcd", "cacert", "cert", "cert-key", "auth", "auth-file", "jaas");

  /** The files of {@code --cacert}, {@code --cert} and {@code --cert-key}. */
  record TlsFiles(@Nullable Path authorities, @Nullable Path certificate, @Nullable Path key) {
    static final TlsFiles NONE = new TlsFiles(null, null, null);

    /** The first call of a record's {@code equals} would delay every command by 20 ms. */
    boolean isEmpty() {
      return authorities == null && certificate == null && key == null;
    }
  }

  static Profile of(String source, Properties properties) {
    return new Profile(source, null, List.of(), TlsFiles.NONE, null, List.of(), properties);
  }

  static Profile ofServers(@Nullable String servers) {
    return new Profile("", servers, List.of(), TlsFiles.NONE, null, List.of(), new Properties());
  }

  /** Reads a profile. Its relative paths begin in its own directory. */
  static Profile read(Path file) throws CommandFailure {
    String servers = null;
    List<URI> etcd = new ArrayList<>();
    Path authorities = null;
    Path certificate = null;
    Path key = null;
    Path jaas = null;
    List<Credentials> credentials = new ArrayList<>();
    Properties properties = new Properties();
    for (Map.Entry<String, String> entry : entries(file)) {
      String name = entry.getKey();
      String value = entry.getValue().strip();
      if (value.isEmpty() && KEYS.contains(name)) {
        throw new CommandFailure(ExitCode.USAGE, file + ": " + name + " has no value.");
      }
      switch (name) {
        case "server" -> servers = value;
        case "etcd" -> etcd.addAll(urls(file, value));
        case "cacert" -> authorities = file.resolveSibling(value);
        case "cert" -> certificate = file.resolveSibling(value);
        case "cert-key" -> key = file.resolveSibling(value);
        case "jaas", ClientSasl.JAAS_FILE -> jaas = file.resolveSibling(value);
        case "auth" -> credentials.add(Credentials.parse(entry.getValue(), file + ": auth"));
        case "auth-file" -> credentials.addAll(Credentials.read(file.resolveSibling(value)));
        default -> {
          requireProperty(file, name);
          boolean isPath = name.matches(".*\\.(location|passwordPath|krb5\\.conf)");
          properties.put(name, isPath ? file.resolveSibling(value).toString() : entry.getValue());
        }
      }
    }
    return new Profile(
        file.toString(),
        servers,
        etcd,
        new TlsFiles(authorities, certificate, key),
        jaas,
        credentials,
        properties);
  }

  /** Reads a file of ZooKeeper's client, which ignores what it doesn't know. */
  static Properties readProperties(Path file) throws CommandFailure {
    Properties properties = new Properties();
    entries(file).forEach(entry -> properties.put(entry.getKey(), entry.getValue()));
    return properties;
  }

  private static List<Map.Entry<String, String>> entries(Path file) throws CommandFailure {
    List<Map.Entry<String, String>> entries = new ArrayList<>();
    @SuppressWarnings("serial")
    Properties collector =
        new Properties() {
          @Override
          public synchronized @Nullable Object put(Object name, Object value) {
            entries.add(Map.entry(name.toString(), value.toString()));
            return null;
          }
        };
    try {
      collector.load(new StringReader(TextFiles.decode(TextFiles.bytes(file))));
    } catch (NoSuchFileException e) {
      throw new CommandFailure(ExitCode.USAGE, "The file " + file + " does not exist.", e);
    } catch (IOException | IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "The file " + file + " can't be read: " + e.getMessage() + ".", e);
    }
    for (Map.Entry<String, String> entry : entries) {
      refuseInvisible(file, entry.getKey(), entry.getValue());
    }
    return entries;
  }

  /** Such a character would silently disable TLS, or the verification of hosts. */
  private static void refuseInvisible(Path file, String name, String value) throws CommandFailure {
    String word = firstWord(name);
    if (name.contains("zookeeper.") || KEYS.contains(word)) {
      boolean isSecret = name.endsWith(".password") || name.equals("auth");
      String invisible = FileText.invisibleIn(isSecret ? name : name + value);
      if (invisible != null) {
        throw new CommandFailure(
            ExitCode.USAGE, file + ": " + word + " contains " + invisible + "; retype it.");
      }
    }
  }

  /** The rest of a key may be a password behind a separator that is invisible. */
  private static String firstWord(String name) {
    return name.replaceFirst("(?<=\\w)[^\\w.-].*", "");
  }

  private static void requireProperty(Path file, String name) throws CommandFailure {
    if (!name.matches("(zookeeper|jute)\\..+|java\\.security\\.krb5\\.conf")) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "%s: there is no setting \"%s\". A profile has %s, and zookeeper.* properties."
              .formatted(file, firstWord(name), String.join(", ", KEYS)));
    }
  }

  private static List<URI> urls(Path file, String text) throws CommandFailure {
    List<URI> urls = new ArrayList<>();
    for (String each : text.split(",", -1)) {
      URI url = HttpEndpoint.parse(each.strip());
      if (url == null) {
        throw new CommandFailure(
            ExitCode.USAGE, file + ": etcd needs URLs, such as https://zk1:2379.");
      }
      urls.add(url);
    }
    return urls;
  }

  /** Returns these settings, completed by those of a source with less precedence. */
  Profile over(Profile lower) {
    Properties all = new Properties();
    all.putAll(lower.properties);
    all.putAll(properties);
    boolean hasAuthorities = tls.authorities != null || namesStore("trustStore");
    boolean hasKey = tls.certificate != null || tls.key != null || namesStore("keyStore");
    TlsFiles keys = hasKey ? tls : lower.tls;
    return new Profile(
        properties.isEmpty() ? lower.source : source,
        servers == null ? lower.servers : servers,
        // Other servers have other ports for etcd.
        servers == null && etcd.isEmpty() ? lower.etcd : etcd,
        new TlsFiles(
            hasAuthorities ? tls.authorities : lower.tls.authorities, keys.certificate, keys.key),
        jaas == null ? lower.jaas : jaas,
        credentials.isEmpty() ? lower.credentials : credentials,
        all);
  }

  private boolean namesStore(String store) {
    return properties.containsKey(ClientTls.PREFIX + store + ".location");
  }
}

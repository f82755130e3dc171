package conclave.cli.console;

import conclave.admin.connection.Hosts;
import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.Target;
import conclave.client.ClientOptions;
import conclave.client.TlsOptions;
import conclave.console.Console;
import conclave.console.ConsoleOptions;
import conclave.console.access.Backend;
import conclave.http.HttpPort;
import conclave.protocol.HostPort;
import conclave.server.auth.ClientTls;
import conclave.server.config.ConsoleSettings;
import conclave.server.config.ServerConfig;
import conclave.server.config.ServerConfig.Listener;
import conclave.server.config.TlsPort;
import java.io.IOException;
import java.net.BindException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Translates a server's configuration into the options of a console. */
public final class Consoles {
  static final int DEFAULT_PORT = 2180;
  public static final String LOOPBACK = "127.0.0.1";

  private Consoles() {}

  /**
   * Starts a console. Without {@code console.port}, it takes the default port or any free one.
   *
   * @param checks adds further checks of visitors' certificates
   */
  public static Console open(
      ServerConfig config,
      Consumer<ClientTls> checks,
      Function<ConsoleOptions.Port, ConsoleOptions> options)
      throws IOException {
    ConsoleSettings settings = config.ports().console();
    ServerConfig.Tls ofPort = TlsPort.CONSOLE.settings(config);
    ClientTls stores =
        ofPort == null ? null : ClientTls.forOperators("the console", ofPort, () -> config);
    Optional.ofNullable(stores).ifPresent(checks);
    HttpPort.Tls tls = stores == null ? null : stores::newHandler;
    Function<Listener, ConsoleOptions> at =
        port ->
            options.apply(
                new ConsoleOptions.Port(
                    port.toSocketAddress(),
                    tls,
                    settings.readOnly(),
                    settings.origins(),
                    settings.corsOrigins()));
    Listener configured = settings.port();
    if (configured != null) {
      return new Console(at.apply(configured));
    }
    try {
      return new Console(at.apply(new Listener(LOOPBACK, DEFAULT_PORT)));
    } catch (BindException inUse) {
      return new Console(at.apply(new Listener(LOOPBACK, 0)));
    }
  }

  public static Backend backend(String servers, ClientOptions client, ServerConfig config) {
    return new Backend(
        Target.of(servers, client),
        config.security().digestAlgorithm(),
        config.limits().juteMaxBufferBytes());
  }

  /** Returns the address that a port is bound to, or {@code otherwise} if it is bound to all. */
  public static String host(@Nullable String bound, String otherwise) {
    return bound == null || Hosts.isWildcard(bound) ? otherwise : bound;
  }

  public static String address(String host, int port) {
    return new HostPort(host, port).toString();
  }

  public static HttpEndpoint endpoint(
      String host, int port, String path, @Nullable TlsOptions tls) {
    return new HttpEndpoint(
        URI.create((tls == null ? "http://" : "https://") + address(host, port) + path), tls);
  }

  /** Returns a target that begins with one port for etcd. */
  public static Target etcd(String host, int port, @Nullable TlsOptions tls) {
    URI url = URI.create((tls == null ? "http://" : "https://") + address(host, port));
    ClientOptions options = ClientOptions.defaults();
    return Target.of(url.toString(), tls == null ? options : options.withTls(tls))
        .withEtcd(List.of(url));
  }

  public static String reason(Exception failure) {
    Throwable cause = failure.getCause();
    return failure.getMessage()
        + (failure instanceof BindException && cause != null ? ": " + cause.getMessage() : "");
  }
}

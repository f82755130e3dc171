package conclave.etcd.json;

import conclave.etcd.auth.ClientIdentity;
import conclave.etcd.call.RpcMethods;
import conclave.etcd.rpc.RpcMethod;
import conclave.etcd.values.EtcdVersions;
import conclave.http.Exchange;
import conclave.http.Page;
import conclave.http.PageThread;
import conclave.http.PrometheusText;
import conclave.http.RequestHead;
import conclave.http.Routes;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** The pages for HTTP/1.1: gRPC's methods with JSON, the version, health and metrics. */
public final class Gateway {
  static final String JSON = "application/json";

  /** Hosts whose address no website can change. */
  private static final Pattern FIXED_HOST =
      Pattern.compile("(localhost|[0-9.]+|\\[[0-9a-fA-F:.]+])(:\\d+)?");

  private final RpcMethods methods;

  /** The process's metrics come from files. */
  private final PageThread metricsThread;

  public Gateway(RpcMethods methods, PageThread metricsThread) {
    this.metricsThread = metricsThread;
    this.methods = methods;
  }

  public Routes routes() {
    return monitoringRoutes()
        // Otherwise any website could write keys through a visitor's browser.
        .forbid(Gateway::isFromWebsite, Page.plain(403, "Forbidden\n"))
        .duplex(this::isStreaming)
        .add(Routes.POST, path -> methods.findByJsonPath(path) != null, this::call)
        .add(Routes.GET, "/version"::equals, exchange -> exchange.respond(version()));
  }

  private boolean isStreaming(String path) {
    RpcMethod<?> method = methods.findByJsonPath(path);
    return method != null && method.isStreaming();
  }

  /**
   * Libraries for WebSockets name the server as the origin. So could a website that rebinds its
   * name, unless TLS is used.
   */
  private static boolean isFromWebsite(RequestHead request) {
    String origin = String.join(",", request.headers("Origin"));
    String host = String.join(",", request.headers("Host"));
    boolean isOwn =
        origin.equals("https://" + host)
            || origin.equals("http://" + host) && FIXED_HOST.matcher(host).matches();
    return !request.headers("Origin").isEmpty() && !(request.isWebSocket() && isOwn);
  }

  /** Only the pages for probes and Prometheus. */
  public Routes monitoringRoutes() {
    Routes routes =
        new Routes(
            Page.plain(404, "404 page not found\n"), Page.plain(405, "Method Not Allowed\n"));
    routes.options(Page.plain(200, ""));
    methods.healthPages().addTo(routes);
    return routes.add(Routes.GET, "/metrics"::equals, metricsThread.running(request -> metrics()));
  }

  private void call(Exchange exchange) {
    RequestHead request = exchange.request();
    RpcMethod<?> method = Objects.requireNonNull(methods.findByJsonPath(request.path()));
    JsonCall<?> call = new JsonCall<>(exchange, method, methods, identity(request));
    call.start();
  }

  private ClientIdentity identity(RequestHead request) {
    List<String> tokens = request.authorizations();
    return new ClientIdentity(
        tokens.isEmpty() ? webSocketToken(request) : tokens.get(0), methods.userOf(request.tls()));
  }

  private static String webSocketToken(RequestHead request) {
    String[] protocols = String.join(",", request.headers("Sec-WebSocket-Protocol")).split(",", -1);
    return protocols.length == 2 && protocols[0].equals("Bearer") ? protocols[1].strip() : "";
  }

  /** Clients take from it which path the API has. */
  public static Page version() {
    String version = EtcdVersions.SERVER;
    String cluster = version.substring(0, version.lastIndexOf('.')) + ".0";
    return new Page(
        200, JSON, "{\"etcdserver\":\"" + version + "\",\"etcdcluster\":\"" + cluster + "\"}");
  }

  private Page metrics() {
    return new Page(200, PrometheusText.CONTENT_TYPE, methods.metrics().text());
  }
}

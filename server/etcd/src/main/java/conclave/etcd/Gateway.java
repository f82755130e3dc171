package conclave.etcd;

import conclave.http.Exchange;
import conclave.http.Page;
import conclave.http.PrometheusText;
import conclave.http.RequestHead;
import conclave.http.Routes;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;

/** The pages for HTTP/1.1: gRPC's methods with JSON, the version, health and metrics. */
final class Gateway {
  static final String JSON = "application/json";

  private final RpcMethods methods;

  Gateway(RpcMethods methods) {
    this.methods = methods;
  }

  Routes routes() {
    return new Routes(
            Page.plain(404, "404 page not found\n"), Page.plain(405, "Method Not Allowed\n"))
        // Otherwise any website could write keys through a visitor's browser.
        .forbid(request -> !request.headers("Origin").isEmpty(), Page.plain(403, "Forbidden\n"))
        .add(Routes.POST, path -> methods.findByJsonPath(path) != null, this::call)
        .add(Routes.GET, "/version"::equals, exchange -> exchange.respond(version()))
        .add(
            Routes.GET, "/health"::equals, exchange -> exchange.respond(health(exchange.request())))
        .add(Routes.GET, "/metrics"::equals, exchange -> exchange.respond(metrics()));
  }

  private void call(Exchange exchange) {
    RequestHead request = exchange.request();
    RpcMethod<?> method = Objects.requireNonNull(methods.findByJsonPath(request.path()));
    JsonCall<?> call = new JsonCall<>(exchange, method, methods, identity(request));
    call.start();
  }

  private static ClientIdentity identity(RequestHead request) {
    List<String> tokens = request.authorizations();
    X509Certificate certificate = request.certificate();
    return new ClientIdentity(
        tokens.isEmpty() ? "" : tokens.get(0),
        certificate == null
            ? ""
            : ClientIdentity.commonName(certificate.getSubjectX500Principal()));
  }

  /** Clients take from it which path the API has. */
  private static Page version() {
    String version = ServerMethods.VERSION;
    String cluster = version.substring(0, version.lastIndexOf('.')) + ".0";
    return new Page(
        200, JSON, "{\"etcdserver\":\"" + version + "\",\"etcdcluster\":\"" + cluster + "\"}");
  }

  private Page health(RequestHead request) {
    boolean isHealthy = methods.isHealthy(request.parameters("exclude").contains("NOSPACE"));
    return new Page(isHealthy ? 200 : 503, JSON, "{\"health\":\"" + isHealthy + "\"}");
  }

  private Page metrics() {
    return new Page(200, PrometheusText.CONTENT_TYPE, methods.metrics());
  }
}

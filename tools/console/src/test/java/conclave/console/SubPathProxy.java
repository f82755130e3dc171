package conclave.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import conclave.harness.Http;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;

/** A reverse proxy that serves a console below a path, without compression. */
final class SubPathProxy implements AutoCloseable {
  private static final String PATH = "/ops/zk/";
  private static final Set<String> OWN_HEADERS =
      Set.of("host", "connection", "content-length", "transfer-encoding", "accept-encoding");

  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
  private final ExecutorService threads = Executors.newCachedThreadPool();

  SubPathProxy() throws IOException {}

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + PATH;
  }

  void start(String target) {
    server.setExecutor(threads);
    server.createContext(PATH, exchange -> forward(exchange, target));
    server.start();
  }

  private static void forward(HttpExchange exchange, String target) throws IOException {
    Http console = Http.at(target);
    var request =
        console.request(
            exchange.getRequestMethod(),
            exchange.getRequestURI().toString().substring(PATH.length()),
            HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
    copy(exchange.getRequestHeaders(), request::header);
    var response = console.sendAsync(request, HttpResponse.BodyHandlers.ofInputStream()).join();
    copy(response.headers().map(), exchange.getResponseHeaders()::add);
    exchange.getResponseHeaders().add("Connection", "close");
    try (exchange;
        InputStream body = response.body()) {
      exchange.sendResponseHeaders(
          response.statusCode(), Set.of(204, 304).contains(response.statusCode()) ? -1 : 0);
      byte[] buffer = new byte[64 << 10];
      for (int length = body.read(buffer); length >= 0; length = body.read(buffer)) {
        exchange.getResponseBody().write(buffer, 0, length);
        exchange.getResponseBody().flush();
      }
    }
  }

  private static void copy(Map<String, List<String>> headers, BiConsumer<String, String> to) {
    headers.forEach((name, values) -> {
      if (!OWN_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
        to.accept(name, values.get(0));
      }
    });
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}

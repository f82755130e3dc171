package conclave.console.web;

import static java.util.Objects.requireNonNullElse;

import conclave.http.Exchange;
import conclave.http.TextFiles;
import conclave.protocol.Paths;
import conclave.report.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A request to the API. One thread uses it at a time. */
public final class Call {
  private final Exchange exchange;
  private final String path;
  private final Fields query;
  private final byte[] body;
  private final CallMemory memory;
  private final Map<String, String> replyHeaders;
  private final CompletableFuture<Void> answered = new CompletableFuture<>();
  private final AuditEntry audit = new AuditEntry();

  Call(Exchange exchange, String path, Map<String, String> replyHeaders, CallMemory memory) {
    this.memory = memory;
    this.exchange = exchange;
    this.path = path;
    this.query = new Fields(exchange.request().parameters());
    this.body = exchange.takeBytes();
    this.replyHeaders = replyHeaders;
  }

  /** Returns the path if it is valid for a znode. */
  public static String validPath(String path) {
    String problem = Paths.problem(path);
    if (problem != null) {
      throw Kind.BAD_REQUEST.because(Json.line(path) + ": " + problem + ".");
    }
    return path;
  }

  /** The znode in the URL. */
  public String path() {
    return validPath(path);
  }

  /** The rest of the URL, decoded. For a sequential znode, it may end with a slash. */
  public String uncheckedPath() {
    return path;
  }

  public Fields query() {
    return query;
  }

  /** Whether the query has {@code name} or {@code name=true}. */
  public boolean isSet(String name) {
    return switch (query.text(name, "false")) {
      case "", "true" -> true;
      case "false" -> false;
      default -> throw Fields.wrong(name, "true or false");
    };
  }

  /** The size of a page. */
  public int limit() {
    return (int) query.number("limit", 200, 1, Limits.PAGE_ITEMS);
  }

  public @Nullable String header(String name) {
    List<String> values = exchange.request().headers(name);
    return values.isEmpty() ? null : String.join(",", values);
  }

  /** Whether this type is the first in {@code Accept}. */
  public boolean prefers(String contentType) {
    return requireNonNullElse(header("Accept"), "").startsWith(contentType);
  }

  /** Returns the versions in a header such as {@code If-Match}; empty without the header. */
  public List<String> versions(String name) {
    String tags = header(name);
    // A proxy that compresses makes tags weak, and shells remove their quotes.
    return tags == null ? List.of() : List.of(tags.replaceAll("W/|[\"\\s]", "").split(",", -1));
  }

  /** Whether {@code If-Match} is missing or accepts this version. */
  public boolean accepts(String version) {
    List<String> expected = versions("If-Match");
    return expected.isEmpty() || expected.contains("*") || expected.contains(version);
  }

  /** For a deletion of many znodes or keys, which have no common version. */
  public void refuseIfMatch() {
    if (header("If-Match") != null) {
      throw Kind.BAD_REQUEST.because("A recursive deletion has no If-Match. Set count instead.");
    }
  }

  public byte[] body() {
    return body;
  }

  /** The body as text: UTF-8, or what a byte-order mark says, as editors save files. */
  public String text() {
    try {
      return TextFiles.decode(body);
    } catch (IOException e) {
      throw Kind.BAD_REQUEST.because("The body can't be read: " + e.getMessage() + ".");
    }
  }

  public Fields json() {
    String text = text();
    memory.reserve(Json.bytesOfValues(text));
    return Fields.parse(text);
  }

  public Exchange exchange() {
    return exchange;
  }

  /** The headers that every answer to this request needs. */
  public Map<String, String> replyHeaders() {
    return replyHeaders;
  }

  public CallMemory memory() {
    return memory;
  }

  public AuditEntry audit() {
    return audit;
  }

  /** Runs a task when the answer is ready, or its stream has begun. */
  public void onAnswered(Runnable task) {
    answered.thenRun(task);
  }

  void markAnswered() {
    memory.close();
    answered.complete(null);
  }

  /** Completes if the client disconnects before the answer. For {@link Router#async} handlers. */
  public CompletableFuture<Void> disconnection() {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    exchange.listen(
        new Exchange.Listener() {
          @Override
          public void onWritabilityChanged() {}

          @Override
          public void onClosed() {
            closed.complete(null);
          }
        });
    return closed;
  }
}

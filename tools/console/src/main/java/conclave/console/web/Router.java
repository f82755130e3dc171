package conclave.console.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.http.Exchange;
import conclave.http.Page;
import conclave.protocol.Paths;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Passes requests to the handlers of the API's operations. Paths, methods and parameters come from
 * the OpenAPI document. Every method except GET counts as a change, which is audited and which a
 * read-only console refuses, unless the document marks it with {@code x-changes-nothing}.
 */
public final class Router {
  public static final String PREFIX = "/api/v1";
  private static final String PATH = "/{path}";
  private static final int SMALL_REPLY_BYTES = 8 << 10;

  /** The operations that need no admission. */
  private static final Set<String> PUBLIC = Set.of("logIn", "logOut", "readOpenApi");

  /** Decides which visitors may use the API. */
  public interface Gate {
    /** Whether the visitor is admitted without a request to a server. */
    boolean isAdmitted(Call call);

    /** Fails unless a server confirms the visitor's password. Blocks. */
    void verify(Call call);
  }

  private record Operation(String id, Set<String> parameters, boolean isChange) {
    String target(Call call) {
      return parameters.contains("key") ? call.query().text("key", "") : call.uncheckedPath();
    }
  }

  private final Map<String, Map<String, Operation>> byPathAndMethod = new HashMap<>();
  private final Map<String, Function<Call, CompletableFuture<Page>>> handlers = new HashMap<>();
  private final Workers workers;
  private final BodyMemory memory;
  private final BodyMemory unsent;
  private final SharedHeap heap;
  private final boolean isReadOnly;
  private final Gate gate;

  public Router(
      Workers workers, BodyMemory memory, SharedHeap heap, boolean isReadOnly, Gate gate) {
    this.gate = gate;
    this.heap = heap;
    this.unsent = new BodyMemory(heap);
    this.workers = workers;
    this.memory = memory;
    this.isReadOnly = isReadOnly;
    byte[] document = requireNonNull(Assets.resource("openapi.json"));
    Fields api = Fields.parse(new String(document, UTF_8));
    Fields paths = api.object("paths");
    Fields parameters = api.object("components").object("parameters");
    paths
        .names()
        .forEach(path -> byPathAndMethod.put(path, operations(paths.object(path), parameters)));
    async("readOpenApi", call -> completedFuture(Page.binary(Replies.JSON, document)));
  }

  private static Map<String, Operation> operations(Fields methods, Fields definitions) {
    Map<String, Operation> operations = new TreeMap<>();
    for (String method : methods.names()) {
      Fields operation = methods.object(method);
      Set<String> parameters =
          operation.objects("parameters").stream()
              .map(reference -> definitions.object(Paths.name(reference.text("$ref"))))
              .filter(parameter -> parameter.text("in", "").equals("query"))
              .map(parameter -> parameter.text("name"))
              .collect(Collectors.toCollection(TreeSet::new));
      boolean isChange = !method.equals("get") && !operation.isTrue("x-changes-nothing");
      operations.put(
          method.toUpperCase(Locale.ROOT),
          new Operation(operation.text("operationId"), parameters, isChange));
    }
    return operations;
  }

  /** Adds a handler that runs on the event loop. Its page is ignored if it has begun a stream. */
  public void async(String operationId, Function<Call, CompletableFuture<Page>> handler) {
    handlers.put(operationId, handler);
  }

  /** Adds a handler that blocks for a few requests to a server. */
  public void blocking(String operationId, Function<Call, Page> handler) {
    on(workers.requests(), operationId, handler);
  }

  /** Adds a handler that may read a large part of the tree. */
  public void scanning(String operationId, Function<Call, Page> handler) {
    on(workers.scans(), operationId, handler);
  }

  public void on(Executor threads, String operationId, Function<Call, Page> handler) {
    async(operationId, call -> CompletableFuture.supplyAsync(() -> handler.apply(call), threads));
  }

  /** Fails unless the document and the handlers have the same operations. */
  public void checkComplete() {
    Set<String> documented = new TreeSet<>();
    byPathAndMethod
        .values()
        .forEach(all -> all.values().forEach(each -> documented.add(each.id())));
    if (!documented.equals(handlers.keySet())) {
      throw new IllegalStateException(
          "documented=" + documented + " handled=" + new TreeSet<>(handlers.keySet()));
    }
  }

  /** Serves a request below {@link #PREFIX}, and adds the headers to its answer. */
  public void serve(Exchange exchange, Map<String, String> headers) {
    String rest = exchange.request().path().substring(PREFIX.length());
    int slash = rest.indexOf('/', 1);
    String template =
        byPathAndMethod.containsKey(rest)
            ? rest
            : (slash < 0 ? rest : rest.substring(0, slash)) + PATH;
    Map<String, Operation> methods = byPathAndMethod.getOrDefault(template, Map.of());
    String method = exchange.request().method();
    Operation operation = methods.get(method.equals("HEAD") ? "GET" : method);
    if (operation == null) {
      exchange.respond(noOperation(methods.keySet()).withHeaders(headers));
      return;
    }
    Call call =
        new Call(
            exchange,
            slash < 0 ? Paths.ROOT : rest.substring(slash),
            headers,
            new CallMemory(heap));
    completedFuture(call)
        .thenCompose(same -> run(operation, call))
        .whenCompleteAsync(
            (page, failure) -> {
              Problem problem = failure == null ? null : Problem.of(failure);
              call.markAnswered();
              if (operation.isChange()) {
                call.audit().write(call, operation.id(), operation.target(call), problem);
              }
              if (!exchange.isStreaming()) {
                respond(call, operation, problem == null ? page : problem.page());
              }
            },
            exchange.eventLoop());
  }

  /** Refuses a large read while clients haven't taken earlier ones, which occupy memory. */
  private void respond(Call call, Operation operation, Page page) {
    byte[] binary = page.bytes();
    int size = binary == null ? page.text().length() : binary.length;
    if (size <= SMALL_REPLY_BYTES || operation.isChange()) {
      call.exchange().respond(page.withHeaders(call.replyHeaders()));
    } else if (unsent.take(size)) {
      call.exchange()
          .respond(page.withHeaders(call.replyHeaders()))
          .addListener(sent -> unsent.release(size));
    } else {
      respond(
          call,
          operation,
          Kind.LIMIT.because("Too many large answers are being sent. Try again later.").page());
    }
  }

  private static Page noOperation(Set<String> methods) {
    String allowed = String.join(", ", methods);
    return methods.isEmpty()
        ? Kind.NOT_FOUND.because(PREFIX + "/openapi.json lists the API's paths.").page()
        : Kind.WRONG_METHOD
            .because("Use " + allowed + ".")
            .page()
            .withHeaders(Map.of("Allow", allowed));
  }

  private CompletableFuture<Page> run(Operation operation, Call call) {
    if (operation.isChange() && isReadOnly) {
      throw Kind.READ_ONLY.because("It was started with console.readOnly or --read-only.");
    }
    for (String name : call.query().names()) {
      if (!operation.parameters().contains(name)) {
        throw Kind.BAD_REQUEST.because(
            "Unknown parameter "
                + name
                + "; this operation has "
                + operation.parameters()
                + ". Write ? in a name as %3F.");
      }
    }
    int bytes = call.body().length;
    if (!memory.take(bytes)) {
      throw Kind.LIMIT.because("Too many large requests are in flight. Try again later.");
    }
    call.onAnswered(() -> memory.release(bytes));
    call.memory().reserve((long) CallMemory.JSON_COPIES * bytes);
    if (operation.isChange() && !call.exchange().request().method().equals("DELETE")) {
      reserveAncestors(call);
    }
    Function<Call, CompletableFuture<Page>> handler = requireNonNull(handlers.get(operation.id()));
    return PUBLIC.contains(operation.id()) || gate.isAdmitted(call)
        ? handler.apply(call)
        : CompletableFuture.runAsync(() -> gate.verify(call), workers.requests())
            .thenComposeAsync(verified -> handler.apply(call), call.exchange().eventLoop());
  }

  /** The paths of all ancestors together grow with the square of the depth. */
  private static void reserveAncestors(Call call) {
    long levels = call.uncheckedPath().chars().filter(c -> c == '/').count();
    if (levels > Limits.LEVELS) {
      throw Kind.TOO_LARGE.because("The path of a change may have " + Limits.LEVELS + " levels.");
    }
    call.memory().reserve(levels * call.uncheckedPath().length());
  }
}

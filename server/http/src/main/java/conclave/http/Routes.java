package conclave.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the handler for a request: that of the first route for its path. Complete the routes
 * before a port serves them.
 */
public final class Routes {
  public static final Predicate<String> READ = Set.of("GET", "HEAD")::contains;
  public static final Predicate<String> GET = "GET"::equals;
  public static final Predicate<String> POST = "POST"::equals;
  public static final Predicate<String> ANY_METHOD = method -> true;

  /** Answers requests, at once or later. Called on an event loop; must not block. */
  public interface Handler {
    void serve(Exchange exchange);
  }

  private record Route(Predicate<String> method, Predicate<String> path, Handler handler) {}

  /** See {@link #upload}. */
  record UploadRoute(
      Predicate<String> path, PageThread thread, Function<RequestHead, UploadDecision> receiver) {}

  private final List<Route> routes = new ArrayList<>();
  private final Page notFound;
  private final Page wrongMethod;
  private Predicate<RequestHead> isForbidden = request -> false;
  private Page forbidden = Page.FORBIDDEN;
  private Predicate<RequestHead> hasForeignHost = request -> false;
  private Page foreignHost = Page.FORBIDDEN;
  private @Nullable UploadRoute uploads;
  private Predicate<String> isDuplex = path -> false;
  private @Nullable Page options;
  private UnaryOperator<Page> refusals = UnaryOperator.identity();

  /**
   * @param notFound the answer if no route has the path
   * @param wrongMethod the answer if the path's route is for other methods
   */
  public Routes(Page notFound, Page wrongMethod) {
    this.notFound = notFound;
    this.wrongMethod = wrongMethod;
  }

  /** Adds a route for the requests whose method and decoded path match. */
  public Routes add(Predicate<String> method, Predicate<String> path, Handler handler) {
    routes.add(new Route(method, path, handler));
    return this;
  }

  /**
   * Sets the POST paths whose handlers answer while the request continues. They are served before a
   * body of unknown length has arrived, and also as WebSockets, with a message for each line.
   */
  public Routes duplex(Predicate<String> paths) {
    isDuplex = paths;
    return this;
  }

  public boolean isDuplex(RequestHead request) {
    return isDuplex.test(request.path()) && refusalOf(request) == null;
  }

  /** Sets the answer to the method OPTIONS, for all paths. */
  public Routes options(Page answer) {
    options = answer;
    return this;
  }

  /** Sets the requests that get {@code answer}, whatever their path. */
  public Routes forbid(Predicate<RequestHead> requests, Page answer) {
    isForbidden = requests;
    forbidden = answer;
    return this;
  }

  /**
   * Refuses requests for unknown hosts at a plain port on loopback, whose only protection is that
   * other machines can't reach it.
   *
   * @param exemptPaths are served for any host
   * @param advice ends the refusal
   */
  public Routes checkHosts(HostNames known, Predicate<String> exemptPaths, String advice) {
    hasForeignHost =
        request ->
            request.isPlainAndLocal() && !known.admit(request) && !exemptPaths.test(request.path());
    foreignHost = Page.plain(403, "The header Host has an unknown name. " + advice + "\n");
    return this;
  }

  private @Nullable Page refusalOf(RequestHead request) {
    return isForbidden.test(request)
        ? forbidden
        : hasForeignHost.test(request) ? foreignHost : null;
  }

  /**
   * Sets the route for POST requests whose body may exceed the memory. It takes precedence over the
   * other routes.
   *
   * @param thread runs {@code receiver}, and the {@link Upload} that it returns
   */
  public Routes upload(
      Predicate<String> path, PageThread thread, Function<RequestHead, UploadDecision> receiver) {
    uploads = new UploadRoute(path, thread, receiver);
    // Reached only by other methods, and by forbidden requests.
    routes.add(0, new Route(method -> false, path, exchange -> {}));
    return this;
  }

  /** Sets the format in which HTTP/1.1 refuses malformed and oversized requests. */
  public Routes formatRefusals(UnaryOperator<Page> format) {
    refusals = format;
    return this;
  }

  Page refusal(Page plain) {
    return refusals.apply(plain);
  }

  @Nullable UploadRoute uploads() {
    return uploads;
  }

  boolean isUpload(RequestHead request) {
    return uploads != null
        && POST.test(request.method())
        && uploads.path().test(request.path())
        && refusalOf(request) == null;
  }

  void serve(Exchange exchange) {
    RequestHead request = exchange.request();
    Page refusal = refusalOf(request);
    if (refusal != null) {
      exchange.respond(refusal);
      return;
    }
    if (options != null && request.method().equals("OPTIONS")) {
      exchange.respond(options);
      return;
    }
    for (Route route : routes) {
      if (route.path().test(request.path())) {
        if (route.method().test(request.method())
            || exchange.hasOpenBody() && request.isWebSocket()) {
          route.handler().serve(exchange);
        } else {
          exchange.respond(wrongMethod);
        }
        return;
      }
    }
    exchange.respond(notFound);
  }
}

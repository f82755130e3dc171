package conclave.console.web;

import static java.util.Objects.requireNonNullElse;

import conclave.admin.keys.KeyException;
import conclave.admin.subtree.SubtreeException;
import conclave.client.ConclaveException;
import conclave.client.RefusedException;
import conclave.client.SessionEndedException;
import conclave.client.SessionState;
import conclave.client.TooLargeException;
import conclave.http.Page;
import conclave.keyspace.Refusal;
import conclave.protocol.ErrorCode;
import conclave.protocol.Excerpt;
import conclave.protocol.SequenceCounter;
import conclave.report.json.Inline;
import conclave.report.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends a request with an answer in the format of RFC 9457. Immutable. */
public final class Problem extends RuntimeException {
  private static final Logger LOG = LoggerFactory.getLogger(Problem.class);

  private final Kind kind;
  private final Map<String, Object> members;

  Problem(Kind kind, String detail, Map<String, Object> members) {
    super(Excerpt.of(detail), null, false, false);
    this.kind = kind;
    this.members = members;
  }

  /** Explains the failure of a request that changes nothing. */
  public static Problem of(@Nullable Throwable failure) {
    Throwable cause = ConclaveException.causeOf(failure);
    if (cause instanceof Problem problem) {
      return problem;
    }
    if (cause instanceof RefusedException refused) {
      Problem problem = of(refused.error(), refused.path());
      return refused.error() == ErrorCode.BAD_ARGUMENTS && refused.op().createsZnode()
          ? problem
              .kind()
              .because(problem.getMessage() + " " + SequenceCounter.cureFor(refused.path()) + ".")
          : problem;
    }
    if (cause instanceof KeyException keys) {
      return ofKeys(keys);
    }
    if (cause instanceof SubtreeException subtree) {
      Kind kind =
          switch (subtree.kind()) {
            case INVALID -> Kind.BAD_REQUEST;
            case INVALID_ACL -> Kind.INVALID_ACL;
            case FORBIDDEN -> Kind.FORBIDDEN;
            case TOO_LARGE -> Kind.TOO_LARGE;
            case CHANGED -> Kind.CONFLICT;
            case DISK -> Kind.LIMIT;
          };
      return kind.because(subtree.text());
    }
    if (cause instanceof TooLargeException) {
      return Kind.TOO_LARGE.because(cause.getMessage() + ".");
    }
    if (cause instanceof SessionEndedException ended && ended.state() == SessionState.AUTH_FAILED) {
      return of(ErrorCode.AUTH_FAILED, "");
    }
    if (cause instanceof ConclaveException) {
      return Kind.UNAVAILABLE.because("The ensemble did not answer: " + cause.getMessage() + ".");
    }
    if (cause instanceof CancellationException) {
      return Kind.CONFLICT.because("The request was withdrawn.");
    }
    if (cause instanceof RejectedExecutionException) {
      return Kind.LIMIT.because("Too many requests are waiting. Try again later.");
    }
    LOG.error("Internal error in the console", cause);
    return Kind.INTERNAL.because("See the console's log.");
  }

  private static Problem ofKeys(KeyException failure) {
    return switch (failure.kind()) {
      case INVALID, REFUSED -> Kind.BAD_REQUEST.because(failure.text());
      case UNAUTHENTICATED ->
          Kind.UNAUTHENTICATED.because(
              failure.is(Refusal.LOGIN_FAILED)
                  ? failure.text()
                  : "etcd's users are enabled. Log in as one of them.");
      case FORBIDDEN ->
          Kind.FORBIDDEN.because(
              "Your roles in etcd don't cover all these keys. Go to a prefix that they cover.");
      case CONFLICT -> Kind.CONFLICT.because(failure.text());
      case EXISTS -> Kind.NODE_EXISTS.because(failure.text());
      case CHANGED -> Kind.CHANGED.because(failure.text());
      case EXHAUSTED, BUSY -> Kind.LIMIT.because(failure.text());
      case ANSWER_TOO_LARGE -> Kind.TOO_LARGE.because(failure.text());
      case UNAVAILABLE -> Kind.UNAVAILABLE.because(failure.text());
      case OUTCOME_UNKNOWN -> Kind.OUTCOME_UNKNOWN.because(failure.text());
    };
  }

  /** Explains the failure of a write that may have reached a server. */
  public static Problem ofWrite(Throwable failure) {
    Throwable cause = ConclaveException.causeOf(failure);
    return cause instanceof ConclaveException && !(cause instanceof RefusedException)
        ? unknownOutcome(cause)
        : of(cause);
  }

  public static Problem unknownOutcome(Throwable cause) {
    return Kind.OUTCOME_UNKNOWN.because(
        "The answer was lost: "
            + requireNonNullElse(cause.getMessage(), "timeout")
            + ". Read before you repeat the change.");
  }

  /** Explains a server's refusal. */
  public static Problem of(ErrorCode error, String path) {
    return switch (error) {
      case NO_NODE -> Kind.NO_NODE.because(path + " does not exist.");
      case NODE_EXISTS -> Kind.NODE_EXISTS.because(path + " exists already.");
      case NOT_EMPTY -> Kind.NOT_EMPTY.because(path + " has children.");
      case BAD_VERSION -> Kind.CHANGED.because(path + " has changed since you read it.");
      case NO_CHILDREN_FOR_EPHEMERALS ->
          Kind.EPHEMERAL_PARENT.because("The parent of " + path + " is ephemeral.");
      case NO_AUTH ->
          Kind.FORBIDDEN.because(
              "An ACL doesn't permit this for " + path + ". Log in as a user that the ACL names.");
      case INVALID_ACL ->
          Kind.INVALID_ACL.because(
              "The ACL for "
                  + path
                  + " is empty, has an invalid entry, or has auth without a login.");
      case AUTH_FAILED, SESSION_CLOSED_REQUIRE_SASL_AUTH ->
          Kind.UNAUTHENTICATED.because("The server requires other credentials.");
      case QUOTA_EXCEEDED ->
          Kind.QUOTA_EXCEEDED.because(path + " exceeds a quota, or the tree is full.");
      case BAD_ARGUMENTS ->
          Kind.BAD_REQUEST.because(
              "The server doesn't allow this for "
                  + path
                  + ". Its tenant or the tree may be full.");
      case UNIMPLEMENTED ->
          Kind.NOT_CONFIGURED.because(
              "The server lacks this operation. A time to live needs extendedTypesEnabled.");
      case THROTTLED_OP -> Kind.LIMIT.because("The server is overloaded. Try again later.");
      default -> Kind.REFUSED.because("The server answered " + error + " for " + path + ".");
    };
  }

  /** Reformats a refusal of the HTTP layer. */
  public static Page reformat(Page plain) {
    Problem problem =
        switch (plain.status()) {
          case 413 -> Kind.TOO_LARGE.because("A body may have " + Limits.BODY_BYTES + " bytes.");
          case 429 -> Kind.LIMIT.because(plain.text().strip());
          default ->
              Kind.BAD_REQUEST.because(
                  "The request is malformed, or its URL is too long. Write % in a name as %25.");
        };
    return problem.page();
  }

  /** Turns problems of these kinds into an empty result. */
  public static <T> CompletableFuture<Optional<T>> tolerating(
      CompletableFuture<T> result, Kind... kinds) {
    return result.handle((value, failure) -> {
      if (failure == null) {
        return Optional.of(value);
      }
      Problem problem = of(failure);
      if (!List.of(kinds).contains(problem.kind)) {
        throw problem;
      }
      return Optional.empty();
    });
  }

  public Kind kind() {
    return kind;
  }

  /** Returns this problem with another member in its JSON. */
  public Problem with(String name, Object value) {
    Map<String, Object> more = new LinkedHashMap<>(members);
    more.put(name, value);
    return new Problem(kind, String.valueOf(getMessage()), more);
  }

  /** Returns this problem for a request whose first writes have succeeded. */
  public Problem after(int applied) {
    return applied == 0 ? this : with("applied", applied);
  }

  String outcome() {
    if (kind == Kind.OUTCOME_UNKNOWN || kind == Kind.INTERNAL) {
      return "unknown";
    }
    return members.containsKey("applied") ? "partly-applied" : "not-applied";
  }

  private record Shown(
      String type,
      String code,
      String title,
      int status,
      @Nullable String detail,
      String outcome,
      @Inline Map<String, Object> members) {}

  public Page page() {
    Shown json =
        new Shown(
            "urn:conclave:problem:" + kind.code(),
            kind.code(),
            kind.title,
            kind.status,
            getMessage(),
            outcome(),
            members);
    Page page = new Page(kind.status, "application/problem+json", Json.line(json) + "\n");
    // A challenge for Basic would open the browser's own dialog.
    return kind == Kind.UNAUTHENTICATED
        ? page.withHeaders(Map.of("WWW-Authenticate", "Conclave-Login"))
        : page;
  }
}

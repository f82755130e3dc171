package conclave.admin.keys;

import conclave.admin.keys.KeyException.Kind;
import conclave.keyspace.Refusal;
import conclave.keyspace.UnavailableException.Reason;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Gives types to the errors of etcd's API. Many errors share a code of gRPC, so this class also
 * compares etcd's fixed texts, as etcd's own client does. No other class reads them.
 */
final class Refusals {
  /** etcd's answer to a token that is older than the last change of users or roles. */
  private static final String OLD_TOKEN = "revision of auth store is old";

  private static final int INVALID_ARGUMENT = 3;

  private Refusals() {}

  /** Returns the failure for a code of gRPC and its text. */
  static KeyException of(long grpcCode, String text) {
    Refusal refusal = refusalIn(text);
    Kind kind = kind(refusal == null ? grpcCode : refusal.grpcCode(), refusal, text);
    boolean isAnswer = kind != Kind.UNAVAILABLE && kind != Kind.OUTCOME_UNKNOWN;
    return new KeyException(
        kind, refusal, (isAnswer ? "The server refused: " + text + "." : text), null);
  }

  static KeyException of(Refusal refusal) {
    return of(refusal.grpcCode(), refusal.text());
  }

  /** Returns the failure for a watch that the server has cancelled. Its reason has no code. */
  static KeyException ofCancelledWatch(String reason) {
    return of(INVALID_ARGUMENT, reason);
  }

  private static @Nullable Refusal refusalIn(String text) {
    return text.endsWith(OLD_TOKEN)
        ? Refusal.INVALID_TOKEN
        : Arrays.stream(Refusal.values())
            .filter(each -> text.contains(each.text()))
            .findFirst()
            .orElse(null);
  }

  private static Kind kind(long grpcCode, @Nullable Refusal refusal, String text) {
    if (refusal == Refusal.EMPTY_USER || refusal == Refusal.LOGIN_FAILED) {
      return Kind.UNAUTHENTICATED;
    }
    return switch ((int) grpcCode) {
      case INVALID_ARGUMENT, 5, 11, 12 -> Kind.REFUSED;
      case 6, 9 -> Kind.CONFLICT;
      case 7 -> Kind.FORBIDDEN;
      case 8 -> text.startsWith(Reason.TOO_MANY_REQUESTS.text()) ? Kind.BUSY : Kind.EXHAUSTED;
      case 16 -> Kind.UNAUTHENTICATED;
      default -> text.startsWith(Reason.NO_LEADER.text()) ? Kind.UNAVAILABLE : Kind.OUTCOME_UNKNOWN;
    };
  }
}

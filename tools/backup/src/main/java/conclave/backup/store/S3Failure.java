package conclave.backup.store;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.Objects;
import java.util.Set;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Classifies an exception of the SDK.
 *
 * @param status of HTTP; 0 without an answer
 * @param code S3's error code; empty if the answer has none
 */
record S3Failure(RuntimeException cause, int status, String code, String reason) {
  private static final int REQUESTED_RANGE_NOT_SATISFIABLE = 416;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int INSUFFICIENT_STORAGE = 507;
  private static final Set<String> PASSING_CODES =
      Set.of("RequestTimeout", "IncompleteBody", "BadDigest", "InternalError", "SlowDown");

  static S3Failure of(RuntimeException e) {
    if (!(e instanceof S3Exception answer) || answer.awsErrorDetails() == null) {
      String text = Objects.requireNonNullElse(e.getMessage(), e.toString());
      return new S3Failure(e, 0, "", text.replaceFirst(" \\(SDK Attempt Count: \\d+\\)$", ""));
    }
    String code = Objects.requireNonNullElse(answer.awsErrorDetails().errorCode(), "");
    String text =
        Objects.requireNonNullElse(
            answer.awsErrorDetails().errorMessage(), "the request has failed");
    // An answer without a code may be the proxy's.
    String advice = code.isEmpty() ? header(e, AwsHttp.ADVICE) : "";
    return new S3Failure(
        e,
        answer.statusCode(),
        code,
        text.replaceFirst("\\.$", "")
            + " ("
            + (answer.statusCode() + " " + code).strip()
            + ")"
            + advice);
  }

  private static String header(RuntimeException e, String name) {
    return e instanceof AwsServiceException answer && answer.awsErrorDetails() != null
        ? answer.awsErrorDetails().sdkHttpResponse().firstMatchingHeader(name).orElse("")
        : "";
  }

  boolean isMissingFile() {
    return code.equals("NoSuchKey");
  }

  boolean isMissingUpload() {
    return code.equals("NoSuchUpload");
  }

  boolean isWrongRegion() {
    return code.equals("AuthorizationHeaderMalformed") || code.equals("InvalidRegion");
  }

  /** Some stores report a wrong region as a wrong signature, or redirect the request. */
  boolean mayBeWrongRegion() {
    return status >= HttpURLConnection.HTTP_MOVED_PERM
        && status <= HttpURLConnection.HTTP_FORBIDDEN;
  }

  boolean isOffsetAtEnd() {
    return status == REQUESTED_RANGE_NOT_SATISFIABLE;
  }

  boolean isNotImplemented() {
    return status == HttpURLConnection.HTTP_NOT_IMPLEMENTED || code.equals("NotImplemented");
  }

  boolean isFailedCondition() {
    return status == HttpURLConnection.HTTP_PRECON_FAILED
        || status == HttpURLConnection.HTTP_CONFLICT
        || isMissingFile();
  }

  private boolean mayPass() {
    return status == 0
        || status == HttpURLConnection.HTTP_CLIENT_TIMEOUT
        || status == TOO_MANY_REQUESTS
        || (status >= HttpURLConnection.HTTP_INTERNAL_ERROR && !isNotImplemented())
        || PASSING_CODES.contains(code);
  }

  /** MinIO also sends Retry-After with SlowDownRead, its code for a damaged object. */
  private boolean isThrottled() {
    return (cause instanceof AwsServiceException answer && answer.isThrottlingException())
        || (!header(cause, "Retry-After").isEmpty() && !code.equals("SlowDownRead"));
  }

  IOException ofRead(ObjectStore store, String name) {
    return mayPass() || code.equals("NoSuchBucket")
        ? of(store, "read " + name)
        : new UnreadableFileException(name, reason, cause);
  }

  IOException ofWrite(ObjectStore store, String name) {
    return status == INSUFFICIENT_STORAGE || code.endsWith("QuotaExceeded")
        ? new FullStoreException(store, name + ": " + reason, cause)
        : of(store, "write " + name);
  }

  /**
   * @param action a verb and its object
   */
  IOException of(ObjectStore store, String action) {
    return mayPass()
        ? new UnreachableStoreException(store.toString(), reason, cause, isThrottled())
        : new IOException(store + " refuses to " + action + ": " + reason, cause);
  }
}

package conclave.etcd.rpc;

import conclave.keyspace.Refusal;
import conclave.keyspace.UnavailableException;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.CompletionException;

/** How a call ended: a status code of gRPC, and a text that clients of etcd parse. */
public record GrpcStatus(int code, String message) {
  public static final int UNKNOWN = 2;
  public static final int INVALID_ARGUMENT = 3;
  public static final int RESOURCE_EXHAUSTED = 8;
  public static final int FAILED_PRECONDITION = 9;
  public static final int UNIMPLEMENTED = 12;
  public static final int INTERNAL = 13;
  public static final int UNAVAILABLE = 14;

  public static final GrpcStatus OK = new GrpcStatus(0, "");
  public static final GrpcStatus CANCELLED = new GrpcStatus(1, "context canceled");

  /** Refuses a request that no state of the keyspace could make valid. */
  public static GrpcStatus invalid(String why) {
    return new GrpcStatus(INVALID_ARGUMENT, "etcdserver: " + why);
  }

  /** Refuses a request that the state of the ensemble doesn't permit. */
  public static GrpcStatus failedPrecondition(String why) {
    return new GrpcStatus(FAILED_PRECONDITION, "etcdserver: " + why);
  }

  public static GrpcStatus of(Refusal refusal) {
    return new GrpcStatus(refusal.grpcCode(), refusal.text());
  }

  public static GrpcStatus of(UnavailableException.Reason reason) {
    return new GrpcStatus(reason.grpcCode(), reason.text());
  }

  public static GrpcStatus of(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return cause instanceof UnavailableException unavailable
        ? new GrpcStatus(unavailable.reason().grpcCode(), String.valueOf(cause.getMessage()))
        : new GrpcStatus(UNKNOWN, String.valueOf(cause.getMessage()));
  }

  /** The status of HTTP that grpc-gateway gives to a code, in the version of etcd 3.4. */
  public HttpResponseStatus httpStatus() {
    return switch (code) {
      case 0 -> HttpResponseStatus.OK;
      case 3, 11 -> HttpResponseStatus.BAD_REQUEST;
      case 5 -> HttpResponseStatus.NOT_FOUND;
      case 6, 10 -> HttpResponseStatus.CONFLICT;
      case 7 -> HttpResponseStatus.FORBIDDEN;
      case 8 -> HttpResponseStatus.TOO_MANY_REQUESTS;
      case 9 -> HttpResponseStatus.PRECONDITION_FAILED;
      case 12 -> HttpResponseStatus.NOT_IMPLEMENTED;
      case 14 -> HttpResponseStatus.SERVICE_UNAVAILABLE;
      case 16 -> HttpResponseStatus.UNAUTHORIZED;
      default -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
    };
  }

  public boolean isOk() {
    return code == 0;
  }
}

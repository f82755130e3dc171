package conclave.etcd.metrics;

import conclave.etcd.rpc.GrpcStatus;
import conclave.etcd.rpc.RpcMethod;
import conclave.http.DurationHistogram;
import conclave.http.PrometheusText;
import conclave.keyspace.UnavailableException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Counts the calls of one method. Thread-safe. */
public final class MethodMetrics {
  /** gRPC's status codes, by their names in Go. */
  private static final List<String> CODES =
      List.of(
          "OK",
          "Canceled",
          "Unknown",
          "InvalidArgument",
          "DeadlineExceeded",
          "NotFound",
          "AlreadyExists",
          "PermissionDenied",
          "ResourceExhausted",
          "FailedPrecondition",
          "Aborted",
          "OutOfRange",
          "Unimplemented",
          "Internal",
          "Unavailable",
          "DataLoss",
          "Unauthenticated");

  private static final GrpcStatus OVERLOADED =
      GrpcStatus.of(UnavailableException.Reason.TOO_MANY_REQUESTS);

  public final LongAdder started = new LongAdder();
  final LongAdder received = new LongAdder();
  final LongAdder receivedBytes = new LongAdder();
  public final LongAdder sent = new LongAdder();
  public final LongAdder sentBytes = new LongAdder();
  public final LongAdder pendingWrites = new LongAdder();
  final LongAdder failedWrites = new LongAdder();
  final DurationHistogram duration =
      new DurationHistogram(
          5_000,
          10_000,
          25_000,
          50_000,
          100_000,
          250_000,
          500_000,
          1_000_000,
          2_500_000,
          5_000_000,
          10_000_000);

  private final List<LongAdder> handled = CODES.stream().map(code -> new LongAdder()).toList();
  private final List<String> labels;

  MethodMetrics(RpcMethod<?> method) {
    String[] path = method.path().split("/", -1);
    this.labels =
        List.of(
            "grpc_method",
            path[2],
            "grpc_service",
            path[1],
            "grpc_type",
            method.kind().name().toLowerCase(Locale.ROOT));
  }

  public void countRequest(long bytes) {
    received.increment();
    receivedBytes.add(bytes);
  }

  public void countEnd(GrpcStatus status, long nanos, boolean isWrite) {
    handled.get(status.code()).increment();
    duration.record(nanos);
    if (isWrite) {
      pendingWrites.decrement();
      if (status.code() == GrpcStatus.UNAVAILABLE || status.equals(OVERLOADED)) {
        failedWrites.increment();
      }
    }
  }

  /** The method's labels after others. */
  String[] labels(String... first) {
    return Stream.concat(Stream.of(first), labels.stream()).toArray(String[]::new);
  }

  /** Includes zeros, because Prometheus sees no increase in the first sample of a series. */
  void writeHandled(PrometheusText text) {
    for (int code = 0; code < CODES.size(); code++) {
      text.sample(
          EtcdMetric.GRPC_SERVER_HANDLED_TOTAL,
          handled.get(code).sum(),
          labels("grpc_code", CODES.get(code)));
    }
  }
}

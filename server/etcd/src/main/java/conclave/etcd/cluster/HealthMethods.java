package conclave.etcd.cluster;

import com.google.protobuf.Int32Value;
import com.google.protobuf.StringValue;
import conclave.etcd.rpc.CallHandler;
import conclave.etcd.rpc.GrpcStatus;
import conclave.etcd.rpc.ReplyStream;
import conclave.etcd.rpc.RpcMethod;
import conclave.keyspace.Health;
import conclave.keyspace.KeyspaceService;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The service {@code grpc.health.v1.Health}. As in etcd, the only service name is the empty one,
 * and its status doesn't depend on a leader: clients would otherwise drop every member during an
 * election.
 *
 * <p>The request is one string and the reply one enum, so protobuf's wrappers have their encoding.
 */
public final class HealthMethods {
  public static final String CHECK = "/grpc.health.v1.Health/Check";
  public static final String WATCH = "/grpc.health.v1.Health/Watch";

  private static final Int32Value SERVING = Int32Value.of(1);
  private static final Int32Value NOT_SERVING = Int32Value.of(2);
  private static final Int32Value SERVICE_UNKNOWN = Int32Value.of(3);
  private static final GrpcStatus NOT_FOUND = new GrpcStatus(5, "unknown service");
  private static final long WATCH_INTERVAL_MS = 5_000;

  private final KeyspaceService service;

  public HealthMethods(KeyspaceService service) {
    this.service = service;
  }

  public List<RpcMethod<?>> all() {
    return List.of(
        RpcMethod.unary(CHECK, StringValue.getDefaultInstance(), this::check),
        new RpcMethod<>(
            WATCH,
            StringValue.getDefaultInstance(),
            RpcMethod.Kind.SERVER_STREAM,
            StatusWatch::new));
  }

  private void check(StringValue name, ReplyStream replies) {
    if (name.getValue().isEmpty()) {
      replies.await(status(), replies::reply);
    } else {
      replies.end(NOT_FOUND);
    }
  }

  private CompletionStage<Int32Value> status() {
    return service
        .health()
        .runAll(Health.LIVE)
        .thenApply(all -> all.stream().allMatch(Health.Result::hasPassed) ? SERVING : NOT_SERVING);
  }

  /** Sends the status, and then each change of it. */
  private final class StatusWatch implements CallHandler<StringValue> {
    private final ReplyStream replies;
    private @Nullable Int32Value sent;

    StatusWatch(ReplyStream replies) {
      this.replies = replies;
    }

    @Override
    public void onMessage(StringValue name) {
      if (!name.getValue().isEmpty()) {
        replies.send(SERVICE_UNKNOWN);
        return;
      }
      Future<?> checks =
          replies
              .eventLoop()
              .scheduleWithFixedDelay(
                  () -> replies.await(status(), this::report),
                  0,
                  WATCH_INTERVAL_MS,
                  TimeUnit.MILLISECONDS);
      replies.onEnd(() -> checks.cancel(false));
    }

    @Override
    public void onRequestsEnd() {
      replies.end(new GrpcStatus(GrpcStatus.INTERNAL, "the call has no request"));
    }

    private void report(Int32Value status) {
      if (!status.equals(sent)) {
        sent = status;
        replies.send(status);
      }
    }
  }
}

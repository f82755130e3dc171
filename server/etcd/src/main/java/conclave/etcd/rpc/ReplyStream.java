package conclave.etcd.rpc;

import com.google.protobuf.Message;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import io.netty.util.concurrent.EventExecutor;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Takes the replies to one call. Belongs to the event loop of the connection. */
public interface ReplyStream {

  /**
   * The request has taken effect, so a lack of memory for its reply must not look like a refusal.
   */
  void markExecuted();

  /** The user that makes the call; empty without one. */
  String user();

  /** Checks the call's token again, and updates {@link #user}; returns false if it isn't valid. */
  boolean authenticate();

  /**
   * Runs an action with reserved memory. If there is none, ends the call and returns false instead.
   */
  boolean withMemory(long bytes, Runnable action);

  /** Sends a message. Ignored after the call has ended. */
  void send(Message reply);

  /** Sends a message of any size, piece by piece. */
  void send(LazyMessage reply);

  /**
   * Sends messages that are made as the client takes them, and ends the call.
   *
   * @param heldBytes the memory of the iterator beside the keyspace
   */
  void replyAll(Iterator<? extends Message> replies, long heldBytes);

  /**
   * Ends the call; a failure discards large replies that weren't sent. Ignored after the call has
   * ended.
   */
  void end(GrpcStatus status);

  /** Runs an action when the call has ended, for any reason. There can be one. */
  void onEnd(Runnable action);

  /** Lets the handler receive the next message, when the client takes replies. */
  void proceed();

  /** Whether the client takes its replies; if not, {@code CallHandler.onWritable} follows. */
  boolean isWritable();

  /** The event loop of the connection. */
  EventExecutor eventLoop();

  /** Counts a new watcher; returns false if the connection or its tenant has too many. */
  boolean addWatcher();

  void removeWatchers(int count);

  /**
   * Executes a change as the call's user, in its tenant's turn. It is dropped if the call ends
   * before a leader has it. The result completes on the event loop.
   */
  CompletionStage<Reply> execute(Request request);

  /**
   * Like {@link #execute}, but first reads the connection again. After a pause of this server, the
   * client's cancellation may be waiting there behind the request.
   */
  CompletionStage<Reply> executeUnlessCancelled(Request request);

  /** Runs a task that may visit so many keys, in its tenant's turn, unless the call ends first. */
  default void scan(long keys, Runnable task) {
    task.run();
  }

  /** What the call has awaited has arrived. */
  default void resumed() {}

  /** Counts events of these keys towards the server's traffic. */
  default void sentEvents(List<byte[]> keys, long bytes) {}

  /**
   * Counts a message of a stream towards the server's traffic.
   *
   * @param result empty for success
   */
  default void count(String operation, byte[] key, String result) {}

  /** Sends the only message of a reply, and ends the call. */
  default void reply(Message reply) {
    send(reply);
    end(GrpcStatus.OK);
  }

  default void reply(LazyMessage reply) {
    send(reply);
    end(GrpcStatus.OK);
  }

  /** Continues with the value of a stage on the event loop, or ends the call with its failure. */
  default <T> void await(CompletionStage<T> stage, Consumer<T> next) {
    stage.whenComplete((value, failure) -> {
      if (eventLoop().inEventLoop()) {
        finish(value, failure, next);
      } else {
        eventLoop().execute(() -> finish(value, failure, next));
      }
    });
  }

  private <T> void finish(T value, @Nullable Throwable failure, Consumer<T> next) {
    resumed();
    if (failure == null) {
      next.accept(value);
    } else {
      end(GrpcStatus.of(failure));
    }
  }
}

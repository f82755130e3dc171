package conclave.etcd;

import com.google.protobuf.Message;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Takes the replies to one call. Belongs to the event loop of the connection. */
interface ReplyStream {

  /**
   * Reserves memory for the next reply before it is built.
   *
   * @return false if the replies that clients haven't taken occupy too much, or the call has ended
   */
  boolean reserve(long bytes);

  /** The user that makes the call; empty without one. */
  String user();

  /** Sends a message. Ignored after the call has ended. */
  void send(Message reply);

  /** Ends the call. Ignored after the call has ended. */
  void end(GrpcStatus status);

  /** Runs an action when the call has ended, for any reason. There can be one. */
  void onEnd(Runnable action);

  /** Lets the handler receive the next message, when the client takes replies. */
  void proceed();

  /** Whether the client takes its replies; if not, {@link CallHandler#onWritable} follows. */
  boolean isWritable();

  /** The event loop of the connection. */
  EventExecutor eventLoop();

  /** Counts the watchers of the connection. */
  Budget watchers();

  /** Sends the only message of a reply, and ends the call. */
  default void reply(Message reply) {
    send(reply);
    end(GrpcStatus.OK);
  }

  /** Continues with the value of a stage on the event loop, or ends the call with its failure. */
  default <T> void await(CompletionStage<T> stage, Consumer<T> next) {
    stage.whenComplete(
        (value, failure) -> {
          if (eventLoop().inEventLoop()) {
            finish(value, failure, next);
          } else {
            eventLoop().execute(() -> finish(value, failure, next));
          }
        });
  }

  private <T> void finish(T value, @Nullable Throwable failure, Consumer<T> next) {
    if (failure == null) {
      next.accept(value);
    } else {
      end(GrpcStatus.of(failure));
    }
  }
}

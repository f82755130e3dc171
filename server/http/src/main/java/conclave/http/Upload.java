package conclave.http;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** Stores a request's body piece by piece, on the thread of its route. May block. */
public non-sealed interface Upload extends UploadDecision {

  /** Stores the next piece. Returns the answer after the last one or a failure, otherwise null. */
  @Nullable Page take(ByteBuf piece, boolean isLast);

  /** Deletes what was stored. Called once at the end, whatever the result. */
  void abandon();
}

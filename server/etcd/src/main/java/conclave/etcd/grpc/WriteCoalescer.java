package conclave.etcd.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;

/**
 * Joins small writes until the next flush. Netty writes a gRPC reply as six buffers, and each costs
 * more in the channel's queue than a copy of its bytes. Belongs to the connection's event loop.
 */
final class WriteCoalescer extends ChannelOutboundHandlerAdapter {
  /** Far below the channel's water marks, which don't count the writes that wait here. */
  static final int MAX_BYTES = 4_096;

  private record Write(ByteBuf bytes, ChannelPromise promise) {}

  private List<Write> waiting = new ArrayList<>();
  private int waitingBytes;

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof ByteBuf bytes && waitingBytes + bytes.readableBytes() <= MAX_BYTES) {
      waiting.add(new Write(bytes, promise));
      waitingBytes += bytes.readableBytes();
    } else {
      passOn(context);
      context.write(message, promise);
    }
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    passOn(context);
    context.flush();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    passOn(context);
  }

  private void passOn(ChannelHandlerContext context) {
    if (waiting.isEmpty()) {
      return;
    }
    ByteBuf joined = context.alloc().ioBuffer(waitingBytes);
    List<Write> writes = waiting;
    waiting = new ArrayList<>();
    waitingBytes = 0;
    for (Write write : writes) {
      joined.writeBytes(write.bytes, write.bytes.readerIndex(), write.bytes.readableBytes());
      write.bytes.release();
    }
    context.write(joined).addListener(result -> complete(writes, result));
  }

  private static void complete(List<Write> writes, Future<?> result) {
    Throwable failure = result.cause();
    for (Write write : writes) {
      if (failure == null) {
        write.promise.trySuccess();
      } else {
        write.promise.tryFailure(failure);
      }
    }
  }
}

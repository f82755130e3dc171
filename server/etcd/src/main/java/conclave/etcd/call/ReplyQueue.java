package conclave.etcd.call;

import conclave.etcd.host.EtcdOptions;
import conclave.etcd.rpc.GrpcStatus;
import conclave.etcd.rpc.PieceEncoder;
import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.UnavailableException.Reason;
import conclave.replica.admission.Budget;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The large replies of a call, and the replies behind them. A piece is encoded only when the socket
 * has taken the one before it. Belongs to the call's event loop.
 *
 * <p>A reply is a view of an immutable keyspace, and keeps values in memory that were replaced
 * since. So its call ends when the ensemble has compacted more than {@link EtcdOptions#maxBytes} of
 * later revisions. That bounds the memory of all slow clients together.
 */
final class ReplyQueue {
  private static final Logger LOG = LoggerFactory.getLogger(ReplyQueue.class);
  private static final long CHECK_MS = 100;

  /** The memory of an entry beside its lists. */
  private static final long ENTRY_BYTES = 1_000;

  /** The time that each piece adds to the limit for a call with one reply. */
  private static final long PIECE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * @param historyMark {@link Keyspace#totalHistoryBytes} when it was added
   */
  private record Entry(Iterator<?> messages, long heldBytes, long historyMark) {}

  private final Call<?> call;
  private final KeyspaceService service;
  private final EtcdOptions options;
  private final Budget memory;
  private final Budget pieceMemory;
  private final ArrayDeque<Entry> entries = new ArrayDeque<>();
  private final Future<?> timer;
  private @Nullable PieceEncoder encoder;
  private boolean isPieceInFlight;
  private boolean isClosed;
  private long deadlineNanos;

  ReplyQueue(Call<?> call, RpcMethods methods) {
    this.call = call;
    this.service = methods.service();
    this.options = methods.options();
    this.memory = methods.memory();
    this.pieceMemory = methods.pieceMemory();
    this.deadlineNanos =
        System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(options.requestTimeoutMs());
    this.timer =
        call.eventLoop().scheduleWithFixedDelay(this::check, 0, CHECK_MS, TimeUnit.MILLISECONDS);
  }

  /**
   * Adds messages or lazy messages; returns false if other calls occupy the memory.
   *
   * @param heldBytes what they occupy beside the keyspace
   */
  boolean add(Iterator<?> messages, long heldBytes) {
    // Capped, so that every reply fits when the server is idle.
    long bytes = Math.min(ENTRY_BYTES + heldBytes, options.maxBytes() / 4);
    if (!memory.take(bytes)) {
      return false;
    }
    entries.add(new Entry(messages, bytes, service.applied().totalHistoryBytes()));
    return true;
  }

  /** Whether only a part of a message was sent. */
  boolean isInMessage() {
    return encoder != null && encoder.hasNext();
  }

  private void check() {
    boolean isLate = !call.method().isStreaming() && System.nanoTime() - deadlineNanos > 0;
    if (isLate || isOutdated(entries.getFirst())) {
      call.end(GrpcStatus.of(Reason.TIMED_OUT));
    } else {
      proceed();
    }
  }

  private boolean isOutdated(Entry entry) {
    Keyspace now = service.applied();
    long laterBytes = now.totalHistoryBytes() - entry.historyMark;
    // The count begins again when the server loads another state.
    return now.isReleased()
        || laterBytes < 0
        || laterBytes - now.historyBytes() > options.maxBytes();
  }

  private void proceed() {
    if (isClosed || isPieceInFlight) {
      return;
    }
    while (!isInMessage() && !entries.isEmpty() && !entries.getFirst().messages.hasNext()) {
      memory.release(entries.removeFirst().heldBytes);
    }
    long bytes = Math.min(PieceEncoder.PIECE_BYTES, options.maxBytes() / 4);
    if (entries.isEmpty()) {
      close();
      call.onDrained();
    } else if (pieceMemory.take(bytes)) {
      sendPiece(bytes);
    }
  }

  private void sendPiece(long reservedBytes) {
    byte[] piece;
    try {
      if (encoder == null || !encoder.hasNext()) {
        encoder = call.encoder(entries.getFirst().messages.next());
        call.metrics().sent.increment();
      }
      piece = encoder.next();
    } catch (RuntimeException e) {
      LOG.error("Cannot encode a reply: method={}", call.method().path(), e);
      pieceMemory.release(reservedBytes);
      call.end(new GrpcStatus(GrpcStatus.INTERNAL, "internal error"));
      return;
    }
    call.countSent(piece.length);
    isPieceInFlight = true;
    deadlineNanos += PIECE_NANOS;
    long writtenNanos = System.nanoTime();
    call.writePiece(piece)
        .addListener(sent -> {
          call.probe().waitedForSocket(System.nanoTime() - writtenNanos);
          pieceMemory.release(reservedBytes);
          if (sent.isSuccess()) {
            isPieceInFlight = false;
            // Unlike execute(), this lets the event loop read its sockets first.
            call.eventLoop().schedule(this::proceed, 0, TimeUnit.MILLISECONDS);
          }
        });
  }

  /** Discards what wasn't sent. */
  void close() {
    isClosed = true;
    timer.cancel(false);
    entries.forEach(entry -> memory.release(entry.heldBytes));
    entries.clear();
    encoder = null;
  }
}

package conclave.console.events;

import conclave.console.web.Call;
import conclave.console.web.CallMemory;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.http.Exchange;
import conclave.http.Page;
import io.netty.channel.ChannelFuture;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * The streams that share a set of watches. Each has a position in one log, so a slow stream delays
 * no other and has no queue of its own. Belongs to the event loop.
 */
final class Feed {
  private static final int BYTES_PER_CHAR = 2;
  private static final int STREAM_BYTES = 4 << 10;
  private static final long RETAINED_CHARS = 1 << 20;
  private static final long ALL_RETAINED_CHARS = 16 << 20;

  /** What all feeds of a console use together. */
  static final class Totals {
    int streams;
    long retainedChars;
  }

  private final EventLog log = new EventLog();
  private final Set<Subscriber> subscribers = new LinkedHashSet<>();
  private final Executor loop;
  private final Totals totals;
  private final CallMemory memory;
  private long countedChars;
  private boolean isDeliveryDue;
  private boolean isClosed;

  /**
   * @param memory for the streams and the retained events; its owner closes it
   */
  Feed(Executor loop, Totals totals, CallMemory memory) {
    this.memory = memory;
    this.loop = loop;
    this.totals = totals;
  }

  boolean hasStreams() {
    return !subscribers.isEmpty();
  }

  /** Begins a stream with {@code ready}, or with {@code reset} if it can't be continued. */
  void subscribe(Call call, BooleanSupplier isLoginValid, CompletableFuture<Void> disconnection) {
    if (totals.streams >= Limits.STREAMS) {
      throw Kind.LIMIT.because("The console serves at most " + Limits.STREAMS + " streams.");
    }
    String lastId = call.header("Last-Event-ID");
    OptionalLong position = lastId == null ? OptionalLong.of(log.end()) : log.positionAfter(lastId);
    Subscriber subscriber =
        new Subscriber(call.exchange(), isLoginValid, position.orElse(log.end()));
    // The exchange keeps its URL, also in decoded form.
    subscriber.own.reserve(
        STREAM_BYTES + 4 * CallMemory.bytesOf(call.exchange().request().parameters("path")));
    call.exchange()
        .beginStream(
            new Page(200, "text/event-stream", "")
                .withHeaders(call.replyHeaders())
                .withHeaders(Map.of("X-Accel-Buffering", "no")));
    subscriber.send(
        log.encode(subscriber.position, position.isPresent() ? "ready" : "reset", Map.of()));
    subscribers.add(subscriber);
    totals.streams++;
    disconnection.thenRunAsync(() -> remove(subscriber), loop);
    subscriber.catchUp(log::read);
  }

  private void remove(Subscriber subscriber) {
    if (subscribers.remove(subscriber)) {
      totals.streams--;
      subscriber.own.close();
    }
  }

  /** An aborted exchange reports no disconnection. */
  private void drop(Predicate<Subscriber> isDropped) {
    for (Subscriber subscriber : subscribers.stream().filter(isDropped).toList()) {
      remove(subscriber);
      subscriber.exchange.abort();
    }
  }

  /** Events that arrive during one delivery share the next, and one write for each stream. */
  void publish(String type, Object data) {
    log.append(type, data);
    if (!isDeliveryDue) {
      isDeliveryDue = true;
      loop.execute(this::deliver);
    }
  }

  private void deliver() {
    isDeliveryDue = false;
    drop(each -> !each.isLoginValid.getAsBoolean());
    Map<Long, EventLog.Chunk> chunks = new HashMap<>();
    subscribers.forEach(each -> each.catchUp(from -> chunks.computeIfAbsent(from, log::read)));
    totals.retainedChars -= countedChars;
    memory.release(BYTES_PER_CHAR * countedChars);
    // Kept events only help slow readers, so they leave most of the memory to requests.
    long allChars = Math.min(ALL_RETAINED_CHARS, memory.limitBytes() / (8 * BYTES_PER_CHAR));
    log.trimTo(
        isClosed ? 0 : Math.min(RETAINED_CHARS, Math.max(0, allChars - totals.retainedChars)));
    if (!memory.tryReserve(BYTES_PER_CHAR * log.chars())) {
      log.trimTo(0);
    }
    countedChars = log.chars();
    totals.retainedChars += countedChars;
    drop(each -> isClosed || each.position < log.start());
  }

  /** Keeps proxies from closing silent streams, and finds broken connections. */
  void sendHeartbeats() {
    subscribers.stream()
        .filter(each -> each.exchange.isWritable())
        .forEach(each -> each.send(":\n\n"));
  }

  void close() {
    isClosed = true;
    deliver();
  }

  private final class Subscriber {
    final CallMemory own = memory.part();
    final Exchange exchange;
    final BooleanSupplier isLoginValid;
    long position;

    Subscriber(Exchange exchange, BooleanSupplier isLoginValid, long position) {
      this.exchange = exchange;
      this.isLoginValid = isLoginValid;
      this.position = position;
    }

    void catchUp(LongFunction<EventLog.Chunk> read) {
      while (position >= log.start() && position < log.end() && exchange.isWritable()) {
        EventLog.Chunk chunk = read.apply(position);
        position = chunk.end();
        send(chunk.text());
      }
    }

    void send(String text) {
      ChannelFuture sent = exchange.sendChunk(text);
      if (!sent.isDone()) {
        sent.addListener(done -> loop.execute(this::resume));
      }
    }

    private void resume() {
      if (subscribers.contains(this)) {
        catchUp(log::read);
      }
    }
  }
}

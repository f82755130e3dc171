package conclave.console.events;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.client.Registration;
import conclave.client.WatchEvent;
import conclave.client.WatchMode;
import conclave.console.access.ClientPool;
import conclave.console.access.Credentials;
import conclave.console.access.GuardedClient;
import conclave.console.access.Visitors;
import conclave.console.web.Call;
import conclave.console.web.CallMemory;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.console.web.SharedHeap;
import conclave.http.Page;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Opens event streams, and keeps the watches behind them. Belongs to the event loop. */
public final class EventApi {
  private static final int HEARTBEAT_S = 15;
  private static final int WATCH_BYTES = 1_000;

  /** Watches outlast their last stream by this many heartbeats, so that it can be continued. */
  private static final int LINGER_HEARTBEATS = 4;

  private record Topic(Credentials credentials, Set<String> paths, WatchMode mode) {}

  private final Visitors visitors;
  private final EventLoop loop;
  private final CallMemory memory;
  private final Map<Topic, Source> sources = new HashMap<>();
  private final Feed.Totals totals = new Feed.Totals();
  private int watchedPaths;

  public EventApi(Visitors visitors, EventLoop loop, SharedHeap heap) {
    this.memory = new CallMemory(heap);
    this.visitors = visitors;
    this.loop = loop;
    loop.scheduleWithFixedDelay(
        () -> List.copyOf(sources.values()).forEach(Source::tick),
        HEARTBEAT_S,
        HEARTBEAT_S,
        TimeUnit.SECONDS);
  }

  public void addTo(Router router) {
    router.async("streamEvents", this::stream);
  }

  private CompletableFuture<Page> stream(Call call) {
    Topic topic = topic(call);
    CompletableFuture<Void> disconnection = call.disconnection();
    Source source = sources.computeIfAbsent(topic, Source::new);
    source.idleHeartbeats = 0;
    return source
        .watching
        .thenCompose(client -> requireReadable(client, topic))
        .thenApplyAsync(
            readable -> {
              if (source.closed.isDone()) {
                throw Kind.UNAVAILABLE.because("The connection to the servers was lost.");
              }
              if (call.exchange().request().method().equals("GET")) {
                source.feed.subscribe(call, visitors.loginValidity(call), disconnection);
              }
              return new Page(200, "text/event-stream", "");
            },
            loop);
  }

  private Topic topic(Call call) {
    Set<String> paths = Set.copyOf(call.exchange().request().parameters("path"));
    boolean isRecursive = call.isSet("recursive");
    if (paths.isEmpty() || paths.size() > Limits.PATHS_PER_STREAM) {
      throw Kind.BAD_REQUEST.because(
          "Give the parameter path 1 to " + Limits.PATHS_PER_STREAM + " times.");
    }
    paths.forEach(Call::validPath);
    return new Topic(
        visitors.credentials(call),
        paths,
        isRecursive ? WatchMode.PERSISTENT_RECURSIVE : WatchMode.PERSISTENT);
  }

  /** Refuses a stream that could only be silent. */
  private static CompletableFuture<?> requireReadable(GuardedClient client, Topic topic) {
    return topic.paths().size() > 1
        ? completedFuture(true)
        : Problem.tolerating(client.stat(topic.paths().iterator().next()), Kind.NO_NODE);
  }

  private record Change(String type, String path, @Nullable String zxid) {}

  /** The watches of a topic, and their feed. */
  private final class Source implements VisibleChanges.Sink {
    final Topic topic;
    final CallMemory own = memory.part();
    final Feed feed = new Feed(loop, totals, own);
    final CompletableFuture<Void> closed = new CompletableFuture<>();
    final CompletableFuture<GuardedClient> watching;
    int idleHeartbeats;

    Source(Topic topic) {
      if (watchedPaths + topic.paths().size() > Limits.WATCHED_PATHS) {
        throw Kind.LIMIT.because("The console watches at most " + Limits.WATCHED_PATHS + " paths.");
      }
      this.topic = topic;
      ClientPool.Loan loan = visitors.borrow(topic.credentials());
      try {
        own.reserve(
            topic.paths().stream().mapToLong(path -> WATCH_BYTES + 4L * path.length()).sum());
      } catch (Problem full) {
        loan.release().run();
        throw full;
      }
      closed.thenRun(loan.release());
      watchedPaths += topic.paths().size();
      watching = loan.client().thenCompose(this::watch);
      watching.whenComplete((client, failure) -> {
        if (failure != null) {
          onLoop(this::close);
        }
      });
    }

    private CompletableFuture<GuardedClient> watch(GuardedClient client) {
      VisibleChanges changes = new VisibleChanges(client, topic.paths(), this);
      return CompletableFuture.allOf(
              topic.paths().stream()
                  .map(path ->
                      client
                          .unguarded()
                          .addWatch(path, topic.mode(), changes)
                          .thenAccept(this::keep))
                  .toArray(CompletableFuture<?>[]::new))
          .thenApply(set -> closeWithConnection(client));
    }

    /** Silence must not look like "nothing has changed", so streams end with the connection. */
    private GuardedClient closeWithConnection(GuardedClient client) {
      keep(
          client
              .unguarded()
              .onSession(event -> {
                if (!event.state().isConnected()) {
                  onLoop(this::close);
                }
              }));
      return client;
    }

    private void keep(Registration registration) {
      closed.thenRun(registration::close);
    }

    private void onLoop(Runnable task) {
      if (!loop.isShuttingDown()) {
        loop.execute(task);
      }
    }

    @Override
    public void changed(WatchEvent event) {
      Object data =
          new Change(
              Replies.word(event.type()).replace("node-", ""),
              event.path(),
              event.zxid() < 0 ? null : Replies.hex(event.zxid()));
      onLoop(() -> feed.publish("change", data));
    }

    @Override
    public void reset() {
      onLoop(() -> feed.publish("reset", Map.of()));
    }

    void tick() {
      feed.sendHeartbeats();
      idleHeartbeats = feed.hasStreams() ? 0 : idleHeartbeats + 1;
      if (idleHeartbeats > LINGER_HEARTBEATS) {
        close();
      }
    }

    void close() {
      if (closed.complete(null)) {
        sources.remove(topic);
        watchedPaths -= topic.paths().size();
        feed.close();
        own.close();
      }
    }
  }
}

package conclave.failover;

import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Fences the old active node: tries the configured methods in order, until one succeeds. */
final class Fencing {
  private final FailoverConfig config;
  private final Roster roster;
  private final Action.Fence fence;
  private final HttpClient http;
  private final Metrics metrics;
  private volatile boolean cancelled;
  private volatile @Nullable RunningCall current;

  Fencing(
      FailoverConfig config, Roster roster, Action.Fence fence, HttpClient http, Metrics metrics) {
    this.config = config;
    this.roster = roster;
    this.fence = fence;
    this.http = http;
    this.metrics = metrics;
  }

  /** Cancels the running method, and tries no further ones. */
  void cancel() {
    cancelled = true;
    RunningCall call = current;
    if (call != null) {
      call.cancel();
    }
  }

  Input.FencingEnded run() {
    String name = roster.nodeOf(fence.old());
    NodeConfig old = name == null ? null : config.find(name);
    if (old == null) {
      return failed(whyUnknown());
    }
    Map<String, String> variables = Variables.fence(config.self(), old, fence.token());
    List<String> tried = new ArrayList<>();
    tried.add(old.name());
    for (FencingMethod method : config.fencing()) {
      CallResult result = attempt(method, variables, tried);
      if (result.isDone()) {
        return new Input.FencingEnded(fence.id(), true, String.join("; ", tried));
      }
      if (result.detail().contains(ControlServer.NEWER_LOCK)) {
        // This controller was suspended, and the other node has become active meanwhile.
        tried.add("no other method is tried, because that node holds the lock");
        return new Input.FencingEnded(fence.id(), false, String.join("; ", tried));
      }
      if (result.detail().contains(ControlServer.OTHER_MACHINE)) {
        tried.add("no other method is tried, because it would fence the wrong machine");
        break;
      }
      if (cancelled) {
        break;
      }
    }
    return failed(
        String.join("; ", tried) + ". If the service of " + old.name() + " has stopped for good");
  }

  private CallResult attempt(
      FencingMethod method, Map<String, String> variables, List<String> tried) {
    Map<String, String> environment = new TreeMap<>(variables);
    if (method.call() instanceof Call.Graceful) {
      environment.put(Variables.TARGET_DATA, fence.old());
    }
    RunningCall call = new RunningCall(method.call(), environment, http, config.secret());
    current = call;
    if (cancelled) {
      call.cancel();
    }
    long beganNanos = System.nanoTime();
    CallResult result = call.make();
    long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
    metrics.fencing(method.name(), result.isDone(), tookMs);
    tried.add(
        method.name()
            + (result.isDone() ? " succeeded, " + tookMs + " ms" : " failed: " + result.detail()));
    return result;
  }

  private String whyUnknown() {
    Identity writer = Identity.parse(fence.old());
    String named = "the breadcrumb names " + Identity.quoted(writer.node());
    if (roster.isNamesake(fence.old())) {
      return named
          + ", which is this node's name, but another host or service wrote it: "
          + Identity.quoted(writer.address())
          + ". Give each node a unique name and unique addresses, equal in all configurations;"
          + " or, if that service has stopped for good";
    }
    return named
        + ", which is not in "
        + config.file()
        + ". Add the node there; or, if its service has stopped for good";
  }

  /** Appends the last resort, deleting the breadcrumb, to the reason {@code why}. */
  private Input.FencingEnded failed(String why) {
    return new Input.FencingEnded(
        fence.id(), false, why + ", delete " + config.parent() + "/" + ClientZnodes.BREADCRUMB);
  }
}

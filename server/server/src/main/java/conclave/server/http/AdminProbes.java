package conclave.server.http;

import conclave.http.Exchange;
import conclave.http.Page;
import conclave.keyspace.Health;
import conclave.server.admin.ServerView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The AdminServer's {@code /live} and {@code /ready}. The fields {@code status} and {@code details}
 * are those of ClickHouse Keeper's {@code /ready}.
 */
public final class AdminProbes {
  private static final Map<String, List<Health.Check>> CHECKS =
      Map.of("/live", Health.LIVE, "/ready", Health.READY);

  private final Health health;
  private final ServerView view;

  public AdminProbes(Health health, ServerView view) {
    this.health = health;
    this.view = view;
  }

  static boolean isProbe(String path) {
    return CHECKS.containsKey(path);
  }

  void serve(Exchange exchange) {
    List<Health.Check> checks = Objects.requireNonNull(CHECKS.get(exchange.request().path()));
    exchange.respondLater(health.runAll(checks).thenApplyAsync(this::page, exchange.eventLoop()));
  }

  private Page page(List<Health.Result> results) {
    List<String> reasons =
        results.stream().map(Health.Result::failure).filter(Objects::nonNull).distinct().toList();
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("role", view.mode());
    details.put("hasLeader", view.isServing() && !view.isReadOnly());
    details.putAll(view.assessment().details());
    details.put(
        "hasData", view.lastProcessedZxid() > 0 || Boolean.TRUE.equals(details.get("hasData")));
    return answer(details, reasons);
  }

  static Page answer(Map<String, Object> details, List<String> reasons) {
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    members.put("status", reasons.isEmpty() ? "ok" : "fail");
    members.put("details", details);
    members.put("reasons", reasons);
    return AdminSite.json(reasons.isEmpty() ? 200 : 503, members);
  }
}

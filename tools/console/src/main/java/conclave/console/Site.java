package conclave.console;

import conclave.console.access.Overseers;
import conclave.console.access.Visitors;
import conclave.console.coordination.ClaimApi;
import conclave.console.coordination.CoordinationApi;
import conclave.console.coordination.RecipeApi;
import conclave.console.coordination.SessionApi;
import conclave.console.ensemble.ActivityApi;
import conclave.console.ensemble.ClientsApi;
import conclave.console.ensemble.EphemeralPaths;
import conclave.console.ensemble.Members;
import conclave.console.ensemble.Sampler;
import conclave.console.ensemble.SecurityApi;
import conclave.console.ensemble.ServerConnections;
import conclave.console.ensemble.ServerProtections;
import conclave.console.ensemble.TenantApi;
import conclave.console.events.EventApi;
import conclave.console.history.HistoryApi;
import conclave.console.history.KeyUndoApi;
import conclave.console.history.Past;
import conclave.console.history.UndoApi;
import conclave.console.keys.Gateway;
import conclave.console.keys.KeyApi;
import conclave.console.keys.LeaseApi;
import conclave.console.keys.PrefixApi;
import conclave.console.web.Assets;
import conclave.console.web.BodyMemory;
import conclave.console.web.OriginGuard;
import conclave.console.web.Problem;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.console.web.Workers;
import conclave.console.znodes.ChildrenApi;
import conclave.console.znodes.QuotaApi;
import conclave.console.znodes.SubtreeApi;
import conclave.console.znodes.TransactionApi;
import conclave.console.znodes.TransferApi;
import conclave.console.znodes.WithdrawalCheck;
import conclave.console.znodes.ZnodeApi;
import conclave.http.Exchange;
import conclave.http.RequestHead;
import conclave.protocol.status.MemberState.Protected;
import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Connects the parts of the console. Every request passes its guards here. */
final class Site implements AutoCloseable {
  private static final long EXPIRY_INTERVAL_MS = 100;

  private final Workers workers = new Workers();
  private final Assets assets = new Assets();
  private final OriginGuard guard;
  private final Visitors visitors;
  private final Sampler sampler;
  private final Router router;

  Site(ConsoleOptions options, @Nullable String token, BodyMemory memory, EventLoop loop) {
    ConsoleOptions.Port port = options.port();
    guard =
        new OriginGuard(
            port.scheme(), port.address().getHostString(), port.origins(), port.corsOrigins());
    Members members = new Members(options.members(), options.monitoring(), workers.probes());
    Members atClientPorts =
        options.monitoring().equals(options.etcd())
            ? Members.listedIn(options.backend().own(), workers.probes())
            : members;
    visitors =
        new Visitors(
            options.backend(),
            () -> members.servers(options.backend().own()),
            new ServerProtections(members)::get,
            new ServerConnections(atClientPorts),
            options.sockets());
    sampler = new Sampler(members, visitors.ownSessions());
    ServerProtections ofKeys = new ServerProtections(members, Protected.KEYS);
    Gateway gateway =
        new Gateway(options.etcd(), visitors, () -> ofKeys.get().join().contains(Protected.KEYS));
    Overseers overseers = new Overseers(visitors, gateway::isRoot);
    Admission admission = new Admission(token, visitors, overseers, gateway);
    router = new Router(workers, memory, options.heap(), port.isReadOnly(), admission);

    WithdrawalCheck withdrawals =
        new WithdrawalCheck(call ->
            overseers.withPasswords(
                call, options.backend().own().at(members.servers(options.backend().own()))));

    new LoginApi(options, visitors, gateway, admission).addTo(router);
    new ZnodeApi(visitors).addTo(router);
    new ChildrenApi(visitors).addTo(router);
    new TransactionApi(visitors).addTo(router);
    new SubtreeApi(visitors).addTo(router);
    new TransferApi(visitors, withdrawals).addTo(router);
    new QuotaApi(visitors).addTo(router);
    new EventApi(visitors, loop, options.heap()).addTo(router);
    ClaimApi claims = new ClaimApi(visitors, options.heap());
    new SessionApi(visitors, claims).addTo(router);
    claims.addTo(router);
    new RecipeApi(visitors).addTo(router);
    new CoordinationApi(visitors, new EphemeralPaths(overseers, atClientPorts)).addTo(router);
    new KeyApi(gateway).addTo(router);
    new PrefixApi(gateway).addTo(router);
    new LeaseApi(gateway).addTo(router);
    new ClientsApi(overseers, atClientPorts).addTo(router);
    new ActivityApi(overseers, members).addTo(router);
    new TenantApi(overseers, members).addTo(router);
    new SecurityApi(overseers, members).addTo(router);
    Past past = new Past(options.archive(), overseers, gateway, workers.replays());
    new HistoryApi(past, members::lastZxid).addTo(router);
    new UndoApi(past, visitors, withdrawals).addTo(router);
    new KeyUndoApi(past).addTo(router);
    sampler.addTo(router);
    router.checkComplete();
    loop.scheduleWithFixedDelay(
        () -> visitors.expire(System.nanoTime()), 0, EXPIRY_INTERVAL_MS, TimeUnit.MILLISECONDS);
  }

  void startMonitoring() {
    sampler.start();
  }

  void serve(Exchange exchange) {
    RequestHead request = exchange.request();
    try {
      guard.checkHost(request);
      if (!request.path().startsWith(Router.PREFIX + "/")) {
        exchange.respond(assets.serve(request));
      } else if (request.method().equals("OPTIONS")) {
        exchange.respond(Replies.NO_CONTENT.withHeaders(guard.checkOrigin(request)));
      } else {
        router.serve(exchange, guard.checkOrigin(request));
      }
    } catch (Problem problem) {
      exchange.respond(problem.page());
    }
  }

  @Override
  public void close() {
    sampler.close();
    workers.close();
    visitors.close();
  }
}

package conclave.console.ensemble;

import conclave.admin.activity.Activity;
import conclave.admin.activity.ActivityClient;
import conclave.admin.activity.Client;
import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.Target;
import conclave.console.access.Credentials;
import conclave.console.access.Overseers;
import conclave.console.web.Call;
import conclave.console.web.Fields;
import conclave.console.web.JsonEndpoint;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.http.Page;
import conclave.protocol.HostPort;
import conclave.recipes.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The lists of {@code conclave top}, and the clients behind changes. For administrators. */
public final class ActivityApi {
  /** A member's answer with full lists, as text and as values. */
  private static final int ANSWER_BYTES = 2 << 20;

  private final Overseers overseers;
  private final Members members;

  public ActivityApi(Overseers overseers, Members members) {
    this.overseers = overseers;
    this.members = members;
  }

  public void addTo(Router router) {
    router.scanning("readActivity", this::activity);
    router.scanning("listAuthors", this::authors);
  }

  private Page activity(Call call) {
    // On an open server every visitor gets here, and ACLs deeper in the tree still hide names.
    String command =
        overseers.isAdministrator(overseers.require(call)) ? "activity" : "activity?anonymous";
    ActivityClient client = clientFor(call);
    call.memory().reserve((long) ANSWER_BYTES * client.servers().size());
    return Replies.json(
        200, Activity.of(client.askAll(command), System.currentTimeMillis()).fields());
  }

  private Page authors(Call call) {
    overseers.require(call);
    ActivityClient client = clientFor(call);
    return Replies.object(
        "sessions", json(client.clientsOfSessions(ids(call, "session"))),
        "deletions", json(client.deletersOfKeys(ids(call, "zxid"))));
  }

  private static List<Long> ids(Call call, String name) {
    List<String> typed = call.exchange().request().parameters(name);
    if (typed.size() > Limits.PAGE_ITEMS) {
      throw Kind.BAD_REQUEST.because("Give " + name + " at most " + Limits.PAGE_ITEMS + " times.");
    }
    return typed.stream().map(id -> new Fields(Map.of(name, id)).hex(name)).toList();
  }

  private static List<?> json(Map<Long, Client> clients) {
    return clients.entrySet().stream()
        .map(
            each -> Json.object("id", Replies.hex(each.getKey()), "client", each.getValue().json()))
        .toList();
  }

  /** A console inside a server has no credentials, so the visitor's passwords go along. */
  private ActivityClient clientFor(Call call) {
    Credentials credentials = overseers.visitors().credentials(call);
    Target target = members.target();
    for (Credentials.Scheme scheme : List.of(Credentials.Scheme.DIGEST, Credentials.Scheme.ETCD)) {
      Credentials.Account account = credentials.in(scheme);
      if (account != null) {
        byte[] secret =
            (account.user() + ":" + account.password()).getBytes(StandardCharsets.UTF_8);
        target = target.with(options -> options.withCredentials("digest", secret));
      }
    }
    return clientOf(members.all(), target);
  }

  static ActivityClient clientOf(List<Member> members, Target target) {
    Map<HostPort, HttpEndpoint> given = new HashMap<>();
    for (Member member : members) {
      JsonEndpoint commands = member.commands();
      if (commands != null && !member.asksAdminServer()) {
        given.put(member.address(), commands.port());
      }
    }
    return new ActivityClient(
        target, members.stream().map(Member::address).toList(), Member.TIMEOUT_MS, given::get);
  }
}

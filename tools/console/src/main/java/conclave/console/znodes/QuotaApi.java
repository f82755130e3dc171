package conclave.console.znodes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.subtree.TreeWalk;
import conclave.admin.subtree.Write;
import conclave.admin.text.Quota;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.console.access.GuardedClient;
import conclave.console.access.GuardedWriter;
import conclave.console.access.Visitors;
import conclave.console.web.Call;
import conclave.console.web.Fields;
import conclave.console.web.Kind;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.http.Page;
import conclave.protocol.Acl;
import conclave.protocol.Paths;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Reads and changes the quota of a subtree, in ZooKeeper's znodes for it. */
public final class QuotaApi {
  private final Visitors visitors;

  public QuotaApi(Visitors visitors) {
    this.visitors = visitors;
  }

  public void addTo(Router router) {
    router.blocking("readQuota", this::read);
    router.blocking("setQuota", this::set);
    router.blocking("deleteQuota", this::delete);
  }

  private record Found(@Nullable Usage quota) {}

  private record Usage(String path, long usedCount, long usedBytes, QuotaLimits limits) {}

  private record QuotaLimits(long count, long bytes, long countHardLimit, long byteHardLimit) {}

  private Page read(Call call) {
    GuardedClient client = visitors.client(call);
    String path = limitedAtOrAbove(client, call.path());
    if (path == null) {
      return Replies.ok(new Found(null));
    }
    Quota limits = Quota.parse(client.node(Quota.limitsOf(path)).join().data());
    Quota used = Quota.parse(client.node(Quota.statisticsOf(path)).join().data());
    return Replies.ok(
        new Found(
            new Usage(
                path,
                used.count(),
                used.bytes(),
                new QuotaLimits(
                    limits.count(),
                    limits.bytes(),
                    limits.countHardLimit(),
                    limits.byteHardLimit()))));
  }

  private static @Nullable String limitedAtOrAbove(GuardedClient client, String start) {
    // A path may have thousands of levels, of which few have a znode for quotas.
    String place = client.nearestExisting(Quota.place(start)).join();
    String deepest = place.startsWith(Paths.QUOTA + "/") ? Quota.pathOf(place) : Paths.ROOT;
    for (String path = deepest; !path.equals(Paths.ROOT); path = Paths.parent(path)) {
      if (client.exists(Quota.limitsOf(path)).join()) {
        return path;
      }
    }
    return null;
  }

  private Page set(Call call) {
    String path = call.path();
    Fields body = call.json().only("count", "bytes", "countHardLimit", "byteHardLimit");
    if (path.equals(Paths.ROOT) || (path + "/").startsWith(Paths.ZOOKEEPER + "/")) {
      throw Kind.BAD_REQUEST.because(path + " can't have a quota.");
    }
    GuardedClient client = visitors.client(call);
    GuardedWriter writer = client.writer();
    client.stat(path).join();
    String limits = Quota.limitsOf(path);
    if (client.exists(limits).join()) {
      Node before = client.node(limits).join();
      writer.apply(
          new Write.SetData(
              limits, encode(body, Quota.parse(before.data())), before.stat().version()));
    } else {
      refuseNesting(call, client, path);
      List<Write> writes = writer.missingAncestors(limits, Acl.OPEN);
      writes.add(Write.Create.persistent(limits, encode(body, Quota.NONE), Acl.OPEN));
      writes.add(
          Write.Create.persistent(
              Quota.statisticsOf(path), Quota.NO_STATISTICS.getBytes(UTF_8), Acl.OPEN));
      writer.commit(writes);
    }
    return Replies.NO_CONTENT;
  }

  private static byte[] encode(Fields body, Quota before) {
    ToLongFunction<String> limit = name -> body.number(name, -1, -1, Long.MAX_VALUE);
    Quota quota =
        new Quota(
            limit.applyAsLong("count"),
            limit.applyAsLong("bytes"),
            limit.applyAsLong("countHardLimit"),
            limit.applyAsLong("byteHardLimit"),
            before.others());
    return quota.markedFor(quota).toBytes();
  }

  /** Servers apply only one quota between a znode and the root. */
  private void refuseNesting(Call call, GuardedClient client, String path) {
    String other = limitedAtOrAbove(client, path);
    if (other == null && client.exists(Quota.place(path)).join()) {
      try (var walk = TreeWalk.ofStats(VisitorSession.of(visitors, call), Quota.place(path))) {
        for (var visit = walk.next(); visit != null && other == null; visit = walk.next()) {
          other =
              visit.children().stream().anyMatch(Quota::isLimits)
                  ? Quota.pathOf(visit.path())
                  : null;
        }
      }
    }
    if (other != null) {
      throw Kind.CONFLICT.because(other + " has a quota, and quotas can't be nested.");
    }
  }

  private Page delete(Call call) {
    visitors
        .client(call)
        .writer()
        .commit(
            List.of(
                new Write.Delete(Quota.limitsOf(call.path()), ConclaveClient.ANY_VERSION),
                new Write.Delete(Quota.statisticsOf(call.path()), ConclaveClient.ANY_VERSION)));
    return Replies.NO_CONTENT;
  }
}

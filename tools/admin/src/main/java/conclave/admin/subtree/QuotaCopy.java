package conclave.admin.subtree;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.text.Quota;
import conclave.client.Node;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Copies the quotas of a subtree's znodes. Servers keep them apart, below {@link Paths#QUOTA}. */
final class QuotaCopy implements AutoCloseable {
  private final Place source;
  private final Place destination;

  /** The limits to write, by the destination's path that they apply to. */
  private final SortedZnodes differing;

  private final Findings skipped;

  QuotaCopy(Place source, Place destination) {
    this.source = source;
    this.destination = destination;
    this.differing = new SortedZnodes(source.session().memory());
    this.skipped = new Findings(source.session().memory());
    forEachQuota(source.session(), source.top(), this::compare, this::skipUnreadable);
  }

  private void skipUnreadable(String path) {
    skipped.add(source.map(path, destination), "no permission to read its quotas at the source");
  }

  /** Visits the limits at and below a path, each under the path that it applies to. */
  private static void forEachQuota(
      TreeSession session, String top, Consumer<Znode> action, Consumer<String> unreadable) {
    try (ZnodeReader reader = ZnodeReader.ifPresent(session, Quota.place(top))) {
      for (Znode znode = reader.next(); znode != null; znode = reader.next()) {
        boolean isLimits = Quota.isLimits(Paths.name(znode.path()));
        String path = Quota.pathOf(isLimits ? Paths.parent(znode.path()) : znode.path());
        if (!znode.hasData()) {
          unreadable.accept(path);
        } else if (isLimits) {
          action.accept(znode.at(path));
        }
      }
    } catch (CompletionException e) {
      if (session.refusal(e) != ErrorCode.NO_AUTH) {
        throw e;
      }
      unreadable.accept(top);
    }
  }

  private @Nullable Node presentLimits(String path) {
    TreeSession session = destination.session();
    return Futures.await(
            session.unless(
                session.node(Quota.limitsOf(path)), ErrorCode.NO_NODE, ErrorCode.NO_AUTH))
        .orElse(null);
  }

  private void compare(Znode limits) {
    String path = source.map(limits.path(), destination);
    Node present = presentLimits(path);
    if (present != null && Arrays.equals(present.data(), limits.data())) {
      return;
    }
    String obstacle = obstacle(path, limits);
    if (obstacle == null) {
      differing.add(limits.at(path));
    } else {
      skipped.add(path, "its quota isn't copied, because " + obstacle);
    }
  }

  private @Nullable String obstacle(String path, Znode limits) {
    TreeSession session = destination.session();
    if (session.isKeeper()) {
      return "Keeper has no quotas";
    }
    if (path.equals(Paths.ROOT)) {
      return "the root can't have one";
    }
    if (Acls.hidesHash(limits.acl())) {
      return "the source hides a password hash in the quota's ACL";
    }
    List<String> others = new ArrayList<>();
    Optional.ofNullable(quotaAbove(session, path)).ifPresent(others::add);
    forEachQuota(session, path, other -> others.add(other.path()), unreadable -> {});
    others.remove(path);
    return others.isEmpty() ? null : others.get(0) + " has one, and quotas can't be nested";
  }

  /** Returns the ancestor that has a quota, or null. */
  static @Nullable String quotaAbove(TreeSession session, String start) {
    for (String path = Paths.parent(start); !path.equals(Paths.ROOT); path = Paths.parent(path)) {
      if (Futures.await(session.find(Quota.limitsOf(path))).isPresent()) {
        return path;
      }
    }
    return null;
  }

  /** The paths whose quotas differ. */
  Iterable<Znode> differing() {
    return differing;
  }

  int count() {
    return differing.count();
  }

  Findings skipped() {
    return skipped;
  }

  /** Writes the quotas whose hard limits only rise, so that the old limits refuse no znode. */
  void raise() {
    TreeSession session = destination.session();
    for (Znode limits : differing) {
      Node present = presentLimits(limits.path());
      if (present != null
          && permitsAllOf(Quota.parse(limits.data()), Quota.parse(present.data()))) {
        write(session, limits, (path, reportedByTheLaterWrite) -> {});
      }
    }
  }

  private static boolean permitsAllOf(Quota wanted, Quota present) {
    // As an unsigned number, the -1 for no limit is the highest.
    return Long.compareUnsigned(wanted.countHardLimit(), present.countHardLimit()) >= 0
        && Long.compareUnsigned(wanted.byteHardLimit(), present.byteHardLimit()) >= 0;
  }

  /** Runs after the znodes are written, so that no limit refuses them. */
  void write(BiConsumer<String, String> refused) {
    differing.forEach(limits -> write(destination.session(), limits, refused));
  }

  private static void write(TreeSession session, Znode limits, BiConsumer<String, String> refused) {
    String path = limits.path();
    try (SortedZnodes znodes = new SortedZnodes(session.memory())) {
      znodes.add(Znode.withoutData(Paths.ROOT, List.of(), null));
      znodes.add(Znode.of("/" + Paths.name(Quota.limitsOf(path)), limits.data(), limits.acl()));
      if (Futures.await(session.find(Quota.statisticsOf(path))).isEmpty()) {
        znodes.add(
            Znode.of(
                "/" + Paths.name(Quota.statisticsOf(path)),
                Quota.NO_STATISTICS.getBytes(UTF_8),
                Acl.OPEN));
      }
      try (Import quota =
          new Import(session, znodes, Quota.place(path), Import.Existing.OVERWRITE)) {
        quota.write();
      }
    } catch (RuntimeException e) {
      if (session.refusal(e) == null) {
        throw e;
      }
      refused.accept(path, "the server refused its quota: " + session.refusal(e));
    }
  }

  @Override
  public void close() {
    differing.close();
    skipped.close();
  }
}

package conclave.admin.subtree;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.client.ConclaveClient;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Plans and writes the znodes of an export. A file that is refused has written nothing. */
public final class Import implements AutoCloseable {
  /** The ACLs that are remembered as valid. */
  private static final int MOST_CHECKED_ACLS = 1000;

  /** What an import does with a znode that exists. */
  public enum Existing {
    /** The caller refuses the import if there are {@link #conflicts}. */
    FAIL,
    SKIP,
    OVERWRITE
  }

  private final TreeSession session;
  private final String top;
  private final Existing policy;
  private final Plan plan;
  private @Nullable PlanWriter writer;
  private int checked;
  private int ancestors;
  private int existing;
  private int conflicts;
  private int madePersistent;
  private String firstConflict = "";

  /** The descendants of a missing znode are missing, too, which saves their requests. */
  private @Nullable String missing;

  /**
   * Compares the znodes with the servers' subtree at {@code top}.
   *
   * @param znodes with paths relative to the top
   */
  public Import(TreeSession session, SortedZnodes znodes, String top, Existing policy) {
    this.session = session;
    this.top = top;
    this.policy = policy;
    this.plan =
        Planner.plan(
            session,
            top,
            planner ->
                Windows.forEach(
                    znodes,
                    Znode::bytes,
                    window -> {
                      planWindow(planner, window);
                      session.progress(checked += window.size(), znodes.count(), "znodes checked");
                    }));
  }

  private void planWindow(Planner planner, List<Znode> window) {
    List<Znode> wanted =
        window.stream()
            .map(znode -> znode.at(TreePaths.absolute(top, znode.path())))
            .filter(znode -> !session.isServersOwn(top, znode.path()))
            .toList();
    // A server would close the connection.
    wanted.forEach(znode -> requireFit(planner, znode.dropData()));
    var lookups = wanted.stream().map(this::lookUp).toList().iterator();
    for (Znode znode : wanted) {
      Znode current = Futures.await(lookups.next()).orElse(null);
      if (current == null || policy == Existing.OVERWRITE) {
        requireFit(planner, znode);
      }
      if (current == null) {
        create(planner, znode);
      } else {
        update(
            planner,
            policy == Existing.OVERWRITE ? planner.keepPrivate(znode, current) : znode,
            current);
      }
    }
  }

  private static void requireFit(Planner planner, Znode znode) {
    if (!planner.fits(znode)) {
      throw new SubtreeException(
          SubtreeException.Kind.TOO_LARGE,
          znode.path() + " exceeds the servers' jute.maxbuffer; nothing was changed.");
    }
  }

  private boolean isKnownToBeMissing(String path) {
    return missing != null && TreePaths.contains(missing, path);
  }

  private CompletableFuture<Optional<Znode>> lookUp(Znode wanted) {
    String path = wanted.path();
    if (isKnownToBeMissing(path)) {
      return completedFuture(Optional.empty());
    }
    if (policy != Existing.OVERWRITE) {
      return session.find(path);
    }
    return session
        .find(path)
        .thenCompose(found ->
            found.isEmpty()
                ? completedFuture(found)
                : read(wanted, found.get().stat()).thenApply(Optional::of));
  }

  /** Returns an existing znode. It has data only if that is known to be the wanted data. */
  private CompletableFuture<Znode> read(Znode wanted, @Nullable Stat stat) {
    String path = wanted.path();
    byte[] data = wanted.data();
    CompletableFuture<Boolean> hasSameData =
        wanted.hasData() && stat != null && stat.dataLength() == (data == null ? 0 : data.length)
            ? session
                .unless(session.node(path), ErrorCode.NO_NODE, ErrorCode.NO_AUTH)
                .thenApply(node -> node.isPresent() && Arrays.equals(node.get().data(), data))
            : completedFuture(false);
    return session
        .unless(session.acl(path), ErrorCode.NO_NODE, ErrorCode.NO_AUTH)
        .thenApply(acl -> Znode.withoutData(path, acl.orElse(List.of()), stat))
        .thenCombine(hasSameData, (znode, isSame) -> isSame ? znode.withData(data) : znode);
  }

  private void create(Planner planner, Znode znode) {
    String path = znode.path();
    if (path.equals(top)) {
      ancestors = planner.createAncestors(znode.acl());
    } else if (!planner.hasParentOf(path)
        && Futures.await(session.find(Paths.parent(path))).isEmpty()) {
      throw new SubtreeException(
          SubtreeException.Kind.INVALID,
          "The parent of "
              + path
              + " is neither in the file nor on the servers; nothing was changed.");
    }
    missing = isKnownToBeMissing(path) ? missing : path;
    Znode created = planner.withPossibleKind(znode);
    madePersistent += created.owner() == znode.owner() ? 0 : 1;
    planner.create(planner.keepPrivate(created, null));
  }

  private void update(Planner planner, Znode znode, Znode current) {
    existing++;
    // The root always exists.
    if (policy == Existing.FAIL && !znode.path().equals(Paths.ROOT) && conflicts++ == 0) {
      firstConflict = znode.path();
    }
    Set<Action> actions = EnumSet.noneOf(Action.class);
    if (policy == Existing.OVERWRITE && znode.hasData() && !current.hasData()) {
      actions.add(Action.SET_DATA);
    }
    if (policy == Existing.OVERWRITE
        && !znode.acl().isEmpty()
        && !Acls.isAsWanted(current.acl(), znode.acl())) {
      if (actions.isEmpty()
          && Acls.hidesHash(current.acl())
          && Acls.looksLike(current.acl(), znode.acl())) {
        planner.skip(
            znode.path(), "the servers hide a password hash in its ACL, which may differ; log in");
      } else {
        actions.add(Action.SET_ACL);
      }
    }
    planner.update(znode, current, actions);
  }

  public Plan plan() {
    return plan;
  }

  /** Returns sentences about the znodes that the plan creates differently from the file. */
  public List<String> notes() {
    List<String> notes = new ArrayList<>(plan.privacyNotice().stream().toList());
    if (madePersistent > 0) {
      notes.add(
          "The servers can't create the kind of %s of the znodes, so those never expire. TTLs need extendedTypesEnabled=true."
              .formatted(madePersistent));
    }
    return notes;
  }

  /** The number of existing znodes for which {@link Existing#FAIL} refuses the import. */
  public int conflicts() {
    return conflicts;
  }

  public String firstConflict() {
    return firstConflict;
  }

  /** The number of znodes above the top that the plan creates. */
  public int ancestors() {
    return ancestors;
  }

  /** The number of the file's znodes that exist. */
  public int existing() {
    return existing;
  }

  /** The number of steps that {@link #write} has made, also after a failure. */
  public int written() {
    return writer == null ? 0 : writer.written();
  }

  /** As {@link PlanWriter#state}; empty before the first write. */
  public String state() {
    return writer == null ? "" : writer.state();
  }

  /** Writes the plan, and throws the first refusal. Returns the znodes that may still differ. */
  public Findings write() {
    if (conflicts > 0) {
      throw new IllegalStateException(firstConflict + " exists");
    }
    checkAcls();
    writer =
        new PlanWriter(
            session,
            plan,
            PlanWriter.Mode.OVERWRITE_OR_FAIL,
            PlanWriter.MOST_COUNTER_STEPS,
            plan.skipped()::add);
    writer.write();
    return plan.skipped();
  }

  /** Only the servers know their schemes. They check an ACL before they look for its znode. */
  private void checkAcls() {
    String absent = "/conclave-probe-" + UUID.randomUUID();
    Set<List<Acl>> valid = new HashSet<>();
    for (Change change : plan) {
      List<Acl> acl = change.wanted().acl();
      if (valid.size() > MOST_CHECKED_ACLS) {
        valid.clear();
      }
      if ((change.has(Action.CREATE) || change.has(Action.SET_ACL))
          && !acl.stream().allMatch(entry -> entry.id().equals(Id.ANYONE))
          && valid.add(acl)
          && Futures.await(
                  session.unless(
                      session.client().setAcl(absent, acl, ConclaveClient.ANY_VERSION),
                      ErrorCode.INVALID_ACL))
              .isEmpty()) {
        throw new SubtreeException(
            SubtreeException.Kind.INVALID_ACL,
            "Acl is not valid : "
                + change.path()
                + "; the servers refuse an id or a scheme in it. Nothing was changed.");
      }
    }
  }

  @Override
  public void close() {
    plan.close();
  }
}

package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.Created;
import conclave.client.Outcome;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import conclave.recipes.Contender.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A queue of contenders in Curator's layout: the children of a container, each the ephemeral
 * sequential znode {@code _c_UUID-NAMENNNNNNNNNN} of one contender, in the order of their numbers.
 * {@link Contender} defines the names, and which contenders wait for each other.
 *
 * @param path the container
 * @param kind the kind of this contender
 * @param rule decides which contender is granted
 * @param data the data of this contender's znode, which identifies it to other clients
 */
record ContenderQueue(String path, Kind kind, Rule rule, byte @Nullable [] data) {

  // Not a compact constructor: NullAway does not see there that the data may be null.
  ContenderQueue(String path, Kind kind, Rule rule, byte @Nullable [] data) {
    String problem = Paths.problem(path);
    if (problem != null) {
      throw new IllegalArgumentException("\"" + path + "\": " + problem);
    }
    this.path = path;
    this.kind = kind;
    this.rule = rule;
    this.data = data;
  }

  @FunctionalInterface
  interface Rule {
    /** Waits for the nearest earlier contender that excludes this one. */
    Rule IN_TURN =
        (contenders, own) -> own == 0 ? Verdict.GO : new Verdict.Behind(contenders.get(own - 1));

    Verdict judge(List<String> contenders, int own);
  }

  /** The next step of a contender. */
  sealed interface Verdict {
    Verdict GO = new Go();
    Verdict ANY_CHANGE = new AnyChange();

    record Go() implements Verdict {}

    /** The contender waits until that other contender's znode is deleted. */
    record Behind(String contender) implements Verdict {}

    /**
     * The contender waits for any change of the children. Only for queues in which one contender
     * waits at a time.
     */
    record AnyChange() implements Verdict {}
  }

  static ContenderQueue inTurn(String path, Kind kind, byte @Nullable [] data) {
    return new ContenderQueue(path, kind, Rule.IN_TURN, data);
  }

  /** Returns the next step of a contender; null when it is not among the children. */
  @SuppressWarnings("ReferenceEquality")
  @Nullable Verdict judge(String own, List<String> children) {
    if (!children.contains(own)) {
      return null;
    }
    if (rule != Rule.IN_TURN) {
      List<String> contenders = inOrder(children);
      return rule.judge(contenders, contenders.indexOf(own));
    }
    // Every waiting client asks this after each release, so the children aren't sorted.
    Contender self = Contender.of(own).orElseThrow();
    Contender nearest = null;
    for (String child : children) {
      Contender other = Contender.of(child).orElse(self);
      if (self.waitsFor(other)
          && (nearest == null || SequenceNumber.compare(other.number(), nearest.number()) >= 0)) {
        nearest = other;
      }
    }
    return nearest == null ? Verdict.GO : new Verdict.Behind(nearest.znode());
  }

  /** Returns the children that are in this queue. */
  List<String> inOrder(List<String> children) {
    return Contender.inOrder(children).stream()
        .filter(each -> kind.queuesWith(each.kind()))
        .map(Contender::znode)
        .toList();
  }

  CompletableFuture<Created> add(ConclaveClient client) {
    return RecipeCalls.createBelow(
        client, path, () -> create(client, kind.mark(), CreateMode.EPHEMERAL_SEQUENTIAL));
  }

  CompletableFuture<Outcome<Created>> create(ConclaveClient client, String named, CreateMode mode) {
    return client.createGuarded(Paths.child(path, named), data, mode, client.defaultAcl());
  }

  AttemptLoop<Held, Held> acquire(ConclaveClient client) {
    return AttemptLoop.start(
        client, () -> ContenderNode.enter(RecipeCalls.inOneSession(client), this), held -> held);
  }

  CompletableFuture<Optional<Held>> tryAcquire(ConclaveClient client, Duration within) {
    boolean waits = !RecipeCalls.isZero(within);
    return AttemptLoop.startWithin(
            client,
            () -> new ContenderNode(RecipeCalls.inOneSession(client), this, waits).enter(),
            Optional::of,
            Optional.<Held>empty(),
            within)
        .call();
  }
}

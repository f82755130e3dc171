package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.Created;
import conclave.client.Outcome;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A queue of contenders in Curator's layout: the children of a container, each the ephemeral
 * sequential znode {@code _c_UUID-NAMENNNNNNNNNN} of one contender, in the order of their numbers.
 *
 * @param path the container
 * @param name the part of this contender's znode name between mark and number
 * @param names the names of all contenders in this queue, of the same length
 * @param rule decides which contender is granted
 * @param data the data of this contender's znode, which identifies it to other clients
 */
record ContenderQueue(
    String path, String name, List<String> names, Rule rule, byte @Nullable [] data) {

  // Not a compact constructor: NullAway does not see there that the data may be null.
  ContenderQueue(String path, String name, List<String> names, Rule rule, byte @Nullable [] data) {
    String problem = Paths.problem(path);
    if (problem != null) {
      throw new IllegalArgumentException("\"" + path + "\": " + problem);
    }
    this.path = path;
    this.name = name;
    this.names = names;
    this.rule = rule;
    this.data = data;
  }

  @FunctionalInterface
  interface Rule {
    /** Waits for the previous contender. */
    Rule ONE_AT_A_TIME =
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

  static ContenderQueue oneAtATime(String path, String name, byte @Nullable [] data) {
    return new ContenderQueue(path, name, List.of(name), Rule.ONE_AT_A_TIME, data);
  }

  /** Returns the next step of a contender; null when it is not among the children. */
  @Nullable Verdict judge(String own, List<String> children) {
    if (!children.contains(own)) {
      return null;
    }
    if (rule != Rule.ONE_AT_A_TIME) {
      List<String> contenders = inOrder(children);
      return rule.judge(contenders, contenders.indexOf(own));
    }
    // Every waiting client asks this after each release, so the children aren't sorted.
    int ownNumber = number(own);
    int nearest = Integer.MIN_VALUE;
    String before = null;
    for (String child : children) {
      int distance = takesPart(child) ? number(child) - ownNumber : 0;
      if (distance < 0 && distance >= nearest) {
        before = child;
        nearest = distance;
      }
    }
    return before == null ? Verdict.GO : new Verdict.Behind(before);
  }

  List<String> inOrder(List<String> children) {
    return SequenceNumber.sort(children.stream().filter(this::takesPart).toList(), this::number);
  }

  private boolean takesPart(String child) {
    String prefix = prefix(child);
    return !prefix.isEmpty() && SequenceNumber.isNumbered(child, prefix);
  }

  int number(String contender) {
    return SequenceNumber.of(contender, prefix(contender));
  }

  /** Everything before the number; empty if the child isn't a contender. */
  private String prefix(String child) {
    for (String each : names) {
      int at = child.lastIndexOf(each);
      if (at >= 0) {
        return child.substring(0, at + each.length());
      }
    }
    return "";
  }

  CompletableFuture<Created> add(ConclaveClient client) {
    return RecipeCalls.createBelow(
        client, path, () -> create(client, name, CreateMode.EPHEMERAL_SEQUENTIAL));
  }

  CompletableFuture<Outcome<Created>> create(ConclaveClient client, String named, CreateMode mode) {
    return client.createGuarded(Paths.child(path, named), data, mode, Acl.OPEN);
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

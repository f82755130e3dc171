package conclave.console.ensemble;

import conclave.admin.EnsembleProbe;
import conclave.admin.MemberStatus;
import conclave.admin.Roster;
import conclave.admin.connection.Queries;
import conclave.admin.connection.Target;
import conclave.console.web.CallMemory;
import conclave.console.web.Fields;
import conclave.console.web.JsonEndpoint;
import conclave.protocol.MembershipText;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The members of the ensemble, and the means to query them. Thread-safe. */
public final class Members {
  private final Supplier<List<Member>> listed;
  private final Target target;
  private final Executor threads;

  /** The members that weren't listed, by id. Only the sampler's thread changes it. */
  private volatile SortedMap<Long, Member> found = new TreeMap<>();

  /**
   * @param target with the console's own credentials
   */
  public Members(Supplier<List<Member>> listed, Target target, Executor threads) {
    this.listed = listed;
    this.target = target;
    this.threads = threads;
  }

  Target target() {
    return target;
  }

  List<Member> all() {
    return Stream.concat(listed.get().stream(), found.values().stream()).toList();
  }

  /** Returns a connection string with the target's servers, and the members found from them. */
  public String servers() {
    return Stream.concat(Stream.of(target.servers()), found.values().stream().map(Member::name))
        .collect(Collectors.joining(","));
  }

  /**
   * Adds the members of a probe's configuration, and drops those that have left. Blocks.
   *
   * @return whether the members have changed
   */
  boolean complete(EnsembleProbe probe) {
    MembershipText config = probe.config();
    List<Member> given = listed.get();
    if (config == null || given.isEmpty()) {
      return false;
    }
    SortedMap<Long, Member> next = new TreeMap<>(found);
    next.keySet().retainAll(config.members().keySet());
    if (given.size() + next.size() < config.members().size()) {
      Target known = target.at(given.stream().map(Member::name).collect(Collectors.joining(",")));
      boolean asksAdminServer = given.get(0).asksAdminServer();
      Roster.unlisted(known, config, Member.TIMEOUT_MS)
          .forEach(
              (id, member) -> next.put(id, new Member(member.address(), null, asksAdminServer)));
    }
    boolean hasChanged = !next.equals(found);
    found = next;
    return hasChanged;
  }

  /** Returns the last zxid of the member that answers first; 0 if none serves. Blocks. */
  public long lastZxid() {
    return Queries.first(
            all(),
            member -> word(member, "srvr").map(MemberStatus::zxidIn).filter(zxid -> zxid != 0))
        .orElse(0L);
  }

  /** Returns the first answer of any member. */
  <T> CompletableFuture<Optional<T>> first(Function<Member, Optional<T>> query) {
    return CompletableFuture.supplyAsync(() -> Queries.first(all(), query), threads);
  }

  /** Returns the names of the members that pass a blocking test. */
  CompletableFuture<Set<String>> matching(Predicate<Member> test) {
    return CompletableFuture.supplyAsync(
        () ->
            Queries.askAll(all(), member -> Optional.of(member).filter(test)).stream()
                .flatMap(Optional::stream)
                .map(Member::name)
                .collect(Collectors.toSet()),
        threads);
  }

  /** Queries all members concurrently. Blocks. */
  <T> List<T> ask(Function<Member, T> query) {
    var answers =
        all().stream()
            .map(member -> CompletableFuture.supplyAsync(() -> query.apply(member), threads))
            .toList();
    return answers.stream().map(CompletableFuture::join).toList();
  }

  /** Sends a four-letter word; empty if it is disabled or fails. Blocks. */
  Optional<String> word(Member member, String word) {
    try {
      return Optional.of(target.ask(member.address(), word, Member.TIMEOUT_MS))
          .filter(
              answer ->
                  !answer.isEmpty()
                      && !answer.startsWith(word + " is not")
                      && !answer.startsWith("This ZooKeeper instance"));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Runs a command of the member's AdminServer; empty if it is missing or fails. Blocks. */
  Optional<Fields> command(Member member, String name, CallMemory memory) {
    try {
      Optional<JsonEndpoint> named =
          member.asksAdminServer()
              ? target.adminServer(member.address(), Member.TIMEOUT_MS).map(JsonEndpoint::new)
              : Optional.empty();
      JsonEndpoint commands = named.orElse(member.commands());
      return commands == null
          ? Optional.empty()
          : Optional.of(commands.get("/" + name, Member.TIMEOUT_MS, memory).json())
              .filter(answer -> answer.has("command") && !answer.has("error"));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}

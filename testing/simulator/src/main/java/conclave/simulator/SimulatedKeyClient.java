package conclave.simulator;

import conclave.keyspace.AuthChange;
import conclave.keyspace.Compare;
import conclave.keyspace.EventBatch;
import conclave.keyspace.KeyRange;
import conclave.keyspace.Keyspace;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import conclave.keyspace.Requester;
import conclave.replica.KeyCall;
import conclave.replica.admission.CallAccount;
import conclave.replica.admission.CallTicket;
import conclave.simulator.Randoms.Purpose;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A client of the etcd API. It sends one request at a time to any member, keeps a lease alive, and
 * watches all keys. The {@link KeyModel} checks what it gets.
 */
final class SimulatedKeyClient {
  private static final long TIMEOUT_US = 5 * Scheduler.SECOND;
  private static final int KEYS = 8;
  private static final int MAX_EVENTS = 5;
  private static final int MAX_REQUEST_BYTES = 3000;
  private static final long TTL_SECONDS = 12;

  private final Scheduler scheduler;
  private final List<Member> members;
  private final KeyModel model;
  private final SplittableRandom random;
  private final int number;
  private final long thinkUs;
  private boolean isWorking;

  /** Counts requests. A late reply is ignored. */
  private int requests;

  private boolean isWaiting;
  private long lease;
  private long watchedRevision = 2;
  private long answers;

  SimulatedKeyClient(Ensemble ensemble, int number) {
    this.scheduler = ensemble.scheduler();
    this.members = ensemble.members();
    this.model = ensemble.invariants().log().keys();
    this.random = ensemble.randoms().of(Purpose.KEY_CLIENTS, number);
    this.number = number;
    this.thinkUs = ensemble.options().thinkMs * Scheduler.MS;
  }

  void start() {
    isWorking = true;
    thinkLater();
  }

  /** Sends no more requests. */
  void rest() {
    isWorking = false;
  }

  boolean isIdle() {
    return !isWaiting;
  }

  /** The number of answered requests. */
  long answers() {
    return answers;
  }

  private void thinkLater() {
    scheduler.after(1 + random.nextLong(2 * thinkUs), this::think);
  }

  private void think() {
    if (!isWorking) {
      return;
    }
    SimulatedHost host = members.get(random.nextInt(members.size())).host();
    if (host != null) {
      watch(host);
      if (!isWaiting) {
        act(host);
      }
    }
    thinkLater();
  }

  /** Continues a watch, possibly on another member. */
  private void watch(SimulatedHost host) {
    Keyspace keyspace = host.shownKeys();
    if (keyspace == null || !host.member.isChecked()) {
      return;
    }
    model.shown(keyspace);
    if (keyspace.isReleased()) {
      return;
    }
    EventBatch batch = keyspace.events(KeyModel.ALL, watchedRevision, MAX_EVENTS);
    if (batch == null) {
      watchedRevision = keyspace.compactRevision();
    } else {
      model.watched(watchedRevision, batch);
      watchedRevision = batch.nextRevision();
    }
  }

  // --- requests

  private void act(SimulatedHost host) {
    int action = random.nextInt(100);
    if (action < 20) {
      long seen = model.seenRevision();
      send(
          host,
          (Requester by, CompletableFuture<Keyspace> answer) -> new KeyCall.Latest(answer),
          latest -> model.read(latest, seen));
    } else if (action < 35 && lease != 0) {
      keepAlive(host);
    } else if (action < 40) {
      lease = 0;
      long id = 1 + random.nextLong(Long.MAX_VALUE - 1);
      long sentUs = scheduler.nowUs();
      execute(host, new Request.LeaseGrant(id, TTL_SECONDS), "", () -> holds(id, sentUs));
    } else {
      String value = "c" + number + "." + requests;
      Request change = change(value.getBytes(StandardCharsets.ISO_8859_1));
      boolean writes = change instanceof Request.Put || change instanceof Request.Txn;
      execute(host, change, writes ? value : "", () -> {});
    }
  }

  private void keepAlive(SimulatedHost host) {
    long kept = lease;
    long sentUs = scheduler.nowUs();
    send(
        host,
        (Requester by, CompletableFuture<Long> answer) -> new KeyCall.KeepAlive(kept, answer),
        ttlSeconds -> {
          if (ttlSeconds == 0) {
            lease = 0;
          } else {
            holds(kept, sentUs);
          }
        });
  }

  /** The clocks of the members may be slightly faster. */
  private void holds(long id, long sentUs) {
    lease = id;
    model.holdsLease(id, sentUs + TTL_SECONDS * Scheduler.SECOND * 99 / 100);
  }

  /** Draws a change. A put or a transaction writes that value. */
  private Request change(byte[] value) {
    byte[] key = {'k', (byte) ('0' + random.nextInt(KEYS))};
    int action = random.nextInt(10);
    if (action == 0) {
      return new Request.DeleteRange(KeyRange.of(key), true);
    } else if (action == 1 && random.nextInt(4) == 0) {
      return new Request.Compact(model.seenRevision() - random.nextInt(4));
    } else if (action == 1 && random.nextInt(4) == 0) {
      // The digests of the members contain the roles, too.
      AuthChange.Kind kind =
          random.nextBoolean() ? AuthChange.Kind.ADD_ROLE : AuthChange.Kind.DELETE_ROLE;
      return new Request.ChangeAuth(AuthChange.of(kind, "", "role" + random.nextInt(4)));
    } else if (action < 4) {
      long expected = random.nextBoolean() ? 0 : model.seenRevision();
      Request.Put put = Request.Put.of(key, value);
      Compare compare = Compare.number(key, Compare.Target.MOD, Compare.Result.EQUAL, expected);
      // The revision may be compacted before the transaction is executed.
      long revision = random.nextInt(4) == 0 ? model.seenRevision() - random.nextInt(4) : 0;
      Request.Range get =
          new Request.Range(
              KeyModel.ALL, 0, revision, Request.Sort.NONE, Request.Filter.NONE, false, false);
      return new Request.Txn(List.of(compare), List.of(get, put), List.of(get));
    }
    return new Request.Put(key, value, action < 6 ? lease : 0, true, false, false);
  }

  private void execute(SimulatedHost host, Request request, String value, Runnable onSuccess) {
    long seen = model.seenRevision();
    send(
        host,
        (Requester by, CompletableFuture<Reply> answer) -> new KeyCall.Execute(request, by, answer),
        reply -> {
          if (!(reply instanceof Reply.Refused)) {
            long revision = reply instanceof Reply.Done ? 0 : reply.revision();
            model.replied(request, value, revision, reply, seen);
            onSuccess.run();
          }
        });
  }

  private <T> void send(
      SimulatedHost host,
      BiFunction<Requester, CompletableFuture<T>, KeyCall> call,
      Consumer<T> onAnswer) {
    int request = ++requests;
    isWaiting = true;
    CompletableFuture<T> answer = new CompletableFuture<>();
    answer.whenComplete((result, failure) ->
        later(() -> {
          boolean isExpected = isWaiting && request == requests;
          end(request);
          if (isExpected && failure == null) {
            answers++;
            onAnswer.accept(result);
          }
        }));
    later(() -> host.run(() -> admit(host, by -> call.apply(by, answer))));
    scheduler.after(TIMEOUT_US, () -> end(request));
  }

  /**
   * As etcd's port does, lets a call wait for its upload and its quota. Some calls are cancelled.
   */
  private void admit(SimulatedHost host, Function<Requester, KeyCall> call) {
    CallAccount account = host.calls().open("127.0.0." + (1 + number % 2), "");
    CallTicket ticket = account.newCall();
    KeyCall sent = call.apply(ticket);
    Runnable end =
        () -> {
          ticket.end();
          ticket.endUpload();
          account.close();
        };
    sent.answer().whenComplete((result, failure) -> host.after(1, end));
    host.after(random.nextInt(16) == 0 ? random.nextLong(Scheduler.SECOND) : TIMEOUT_US, end);
    int bytes = random.nextInt(MAX_REQUEST_BYTES);
    ticket.awaitUpload(
        bytes, () -> ticket.start(bytes, () -> host.input(() -> host.replica().submit(sent))));
  }

  private void later(Runnable task) {
    scheduler.after(1 + random.nextLong(500), task);
  }

  private void end(int request) {
    if (request == requests) {
      isWaiting = false;
    }
  }
}

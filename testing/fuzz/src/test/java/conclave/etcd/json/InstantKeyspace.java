package conclave.etcd.json;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.fuzz.KeySamples;
import conclave.keyspace.Evaluation;
import conclave.keyspace.Health;
import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.Limits;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Answers on the caller's thread, so that an input always takes the same path. */
final class InstantKeyspace implements KeyspaceService {
  private Keyspace keyspace = KeySamples.KEYSPACE;

  @Override
  public Keyspace applied() {
    return keyspace;
  }

  @Override
  public CompletionStage<Keyspace> latest() {
    return completedFuture(keyspace);
  }

  @Override
  public CompletionStage<Reply> execute(Request request) {
    Evaluation evaluation = keyspace.evaluate(request, Limits.DEFAULT, 2000);
    keyspace = evaluation.next();
    return completedFuture(evaluation.reply());
  }

  @Override
  public CompletionStage<Long> keepAlive(long lease) {
    return completedFuture(60L);
  }

  @Override
  public CompletionStage<Long> remainingMs(long lease) {
    return completedFuture(1000L);
  }

  @Override
  public Subscription subscribe(Consumer<Keyspace> listener) {
    return () -> {};
  }

  @Override
  public Health health() {
    return check -> completedFuture(new Health.Result(check, null));
  }

  @Override
  public List<Member> members() {
    return List.of(new Member(1, "a", List.of("http://a:1"), List.of("http://a:2"), false));
  }

  @Override
  public Status status() {
    return new Status(1, 1, 1, 1, 1);
  }
}

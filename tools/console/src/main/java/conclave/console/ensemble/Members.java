package conclave.console.ensemble;

import conclave.admin.target.FourLetterWord;
import conclave.client.ClientOptions;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The members of the ensemble, and the means to query them.
 *
 * @param client the console's TLS and SASL settings
 */
public record Members(Supplier<List<Member>> all, ClientOptions client, Executor threads) {
  /** Queries all members concurrently. Blocks. */
  <T> List<T> ask(Function<Member, T> query) {
    var answers =
        all.get().stream()
            .map(member -> CompletableFuture.supplyAsync(() -> query.apply(member), threads))
            .toList();
    return answers.stream().map(CompletableFuture::join).toList();
  }

  /** Sends a four-letter word; empty if it is disabled or fails. Blocks. */
  Optional<String> word(Member member, String word) {
    try {
      return Optional.of(
              FourLetterWord.ask(
                  member.address().getHostString(),
                  member.address().getPort(),
                  client.tls(),
                  word,
                  Member.TIMEOUT_MS))
          .filter(
              answer ->
                  !answer.isEmpty()
                      && !answer.startsWith(word + " is not")
                      && !answer.startsWith("This ZooKeeper instance"));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}

package conclave.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A server's answer to the four-letter word {@code ensm}.
 *
 * @param ensembleId null if the server has none, or doesn't know the word
 * @param conflicts a sentence for each server that it can't work with
 * @param advice what an operator can do about them
 * @param warnings about its data, such as files that were moved aside
 * @param position null if the server has a quorum, or is of another version
 */
public record MemberIdentity(
    @Nullable String ensembleId,
    List<String> conflicts,
    List<String> advice,
    List<String> warnings,
    @Nullable DataPosition position) {
  static final MemberIdentity UNKNOWN =
      new MemberIdentity(null, List.of(), List.of(), List.of(), null);

  static MemberIdentity parse(String answer) {
    return new MemberIdentity(
        values(answer, "Ensemble id: ").stream()
            .filter(id -> !id.equals("none"))
            .findFirst()
            .orElse(null),
        values(answer, "Conflict: "),
        values(answer, "Advice: "),
        values(answer, "Warning: "),
        DataPosition.parse(answer));
  }

  private static List<String> values(String answer, String key) {
    return answer
        .lines()
        .filter(line -> line.startsWith(key))
        .map(line -> line.substring(key.length()))
        .toList();
  }
}

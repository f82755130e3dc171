package conclave.admin.activity;

import conclave.admin.member.Item;
import conclave.recipes.json.Json;
import java.util.List;

/**
 * A subtree of znodes, or the keys with a prefix.
 *
 * @param bytes approximate memory
 * @param historyBytes an estimate; only in the answer to {@code sizes}
 * @param changes since up to three earlier times, the latest first
 */
public record Subtree(
    Api api, String path, long count, long bytes, long historyBytes, List<Change> changes) {
  /** The growth within so many seconds; negative if the subtree has shrunk. */
  public record Change(long seconds, long count, long bytes) {}

  /** Returns the sizes in an answer, the largest first. */
  public static List<Subtree> in(Answer answer) {
    return answer.body().objects("sizes").stream().map(Subtree::of).toList();
  }

  private static Subtree of(Item item) {
    List<Change> changes =
        item.objects("changes").stream()
            .map(each ->
                new Change(each.number("seconds"), each.number("count"), each.number("bytes")))
            .toList();
    return new Subtree(
        Api.in(item),
        item.text("path"),
        item.number("count"),
        item.number("bytes"),
        item.number("history_bytes"),
        changes);
  }

  /** How far its changes look back. */
  long observedSeconds() {
    return changes.stream().mapToLong(Change::seconds).max().orElse(0);
  }

  public Object json() {
    List<?> all =
        changes.stream()
            .map(each ->
                Json.object(
                    "seconds", each.seconds(), "count", each.count(), "bytes", each.bytes()))
            .toList();
    return Json.object(
        "api", api.word(), "path", path, "count", count, "bytes", bytes, "changes", all);
  }
}

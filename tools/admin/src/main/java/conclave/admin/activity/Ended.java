package conclave.admin.activity;

import conclave.admin.member.Item;
import conclave.admin.text.Amounts;
import conclave.recipes.json.Json;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A session or a lease that has ended.
 *
 * @param isLoss whether it has expired although its client meant to keep it. A lease that was never
 *     renewed is only a timer, as for Kubernetes's events
 * @param owned the number of ephemerals or keys that were deleted with it
 * @param paths the first of them
 * @param server the member that has last heard of its client; null if none remembers that
 */
public record Ended(
    Api api,
    String id,
    long timeMs,
    boolean isExpiry,
    boolean isLoss,
    Fault fault,
    String reason,
    long owned,
    List<String> paths,
    @Nullable String server,
    @Nullable Client client) {

  /** Where the cause of an expiry is. */
  public enum Fault {
    CLIENT,
    MEMBER
  }

  private record Entry(Answer answer, Item item) {
    Item contact() {
      return item.object("contact");
    }

    long heardMs() {
      return item.has("contact") ? answer.timeMs(contact(), "heard_ms") : Long.MIN_VALUE;
    }
  }

  /** Each member knows of the end, but only the client's last member knows its circumstances. */
  static List<Ended> in(List<Answer> answers) {
    return answers.stream()
        .flatMap(
            answer -> answer.body().objects("ended").stream().map(item -> new Entry(answer, item)))
        .collect(Collectors.groupingBy(each -> each.item().text("api") + each.item().text("id")))
        .values()
        .stream()
        .map(entries -> of(Collections.max(entries, Comparator.comparingLong(Entry::heardMs))))
        .sorted(Comparator.comparingLong(Ended::timeMs).reversed().thenComparing(Ended::id))
        .toList();
  }

  private static Ended of(Entry last) {
    Item item = last.item();
    boolean isKnown = item.has("contact");
    String stall = isKnown && item.isTrue("expired") ? stallOfMember(last) : null;
    return new Ended(
        Api.in(item),
        item.text("id"),
        last.answer().timeMs(item, "time_ms"),
        item.isTrue("expired"),
        item.isTrue("expired")
            && (Api.in(item) == Api.ZNODES || last.contact().text("state").equals("silent")),
        stall != null || !isKnown || last.contact().text("state").equals("dropped")
            ? Fault.MEMBER
            : Fault.CLIENT,
        stall == null
            ? reason(item)
            : "expired: its member " + last.answer().server() + " " + stall,
        item.number("owned"),
        item.texts("paths"),
        isKnown ? last.answer().server() : null,
        isKnown ? Client.of(last.contact().object("client")) : null);
  }

  /** A member that didn't serve for much of the timeout has seen only a silent client. */
  private static @Nullable String stallOfMember(Entry last) {
    long endMs = last.answer().timeMs(last.item(), "time_ms");
    long timeoutMs = last.item().number("timeout_ms");
    return Event.in(last.answer()).stream()
        .filter(each ->
            each.kind().matches("pause|election|no_leader") && each.longestMs() >= timeoutMs / 2)
        .filter(each -> each.sinceMs() < endMs && each.timeMs() > endMs - timeoutMs)
        .max(Comparator.comparingLong(Event::longestMs))
        .map(each ->
            (each.kind().equals("pause") ? "had paused for " : "had no leader for ")
                + Amounts.duration(each.longestMs()))
        .orElse(null);
  }

  private static String reason(Item item) {
    boolean isLease = Api.in(item) == Api.KEYS;
    if (!item.isTrue("expired")) {
      return isLease ? "revoked" : "closed by its client";
    }
    String timeout = Amounts.duration(item.number("timeout_ms"));
    if (isLease) {
      boolean isTimer = item.object("contact").text("state").equals("granted");
      return isTimer
          ? "expired after " + timeout + ", without any renewal"
          : "expired: it wasn't renewed for " + timeout;
    }
    Item contact = item.object("contact");
    String detail = contact.text("detail").isEmpty() ? "" : " (" + contact.text("detail") + ")";
    return "expired: "
        + switch (contact.text("state")) {
          case "silent" ->
              "its client was connected, but silent for "
                  + timeout
                  + (detail.isEmpty() ? " (paused, or cut off)" : detail);
          case "disconnected" -> "its client disconnected, and didn't return within " + timeout;
          case "dropped" ->
              "the server closed the connection"
                  + detail
                  + ", and the client didn't return within "
                  + timeout;
          default -> "no member heard of its client for " + timeout;
        };
  }

  /** Returns {@code session 0x…} or {@code lease 0x…}. */
  public String name() {
    return (api == Api.KEYS ? "lease " : "session ") + id;
  }

  /** Returns its first ephemeral or key, and the number of the others; empty without any. */
  public String lost() {
    return paths.isEmpty()
        ? ""
        : paths.get(0) + (owned > 1 ? " and " + Amounts.number((double) owned - 1) + " more" : "");
  }

  Object json() {
    return Json.object(
        "api",
        api.word(),
        "id",
        id,
        "timeMs",
        timeMs,
        "isExpiry",
        isExpiry,
        "reason",
        reason,
        "owned",
        owned,
        "paths",
        paths,
        "server",
        server,
        "client",
        Client.json(client));
  }
}

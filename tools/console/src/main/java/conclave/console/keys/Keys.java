package conclave.console.keys;

import conclave.console.access.Credentials;
import conclave.console.web.CallMemory;
import conclave.console.web.Fields;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.history.KeyClient;
import conclave.history.KeyUndo;
import conclave.keyspace.KeyRange;
import conclave.keyspace.KeyValue;
import conclave.recipes.json.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** etcd's keys as one visitor sees them, for one request. Blocks. */
public final class Keys implements KeyClient {
  /** So many of the largest values fit into one answer. */
  private static final int VALUES_PER_PAGE = 15;

  private static final long MOST_LISTED_BYTES = 32 << 20;

  /** The memory of a key beside its name and value. */
  private static final int KEY_BYTES = 100;

  private final Gateway gateway;
  private final Credentials.@Nullable Account account;

  private final CallMemory memory;

  /** The memory of the last answer, which callers don't keep beyond the next request. */
  private CallMemory answer;

  Keys(Gateway gateway, Credentials.@Nullable Account account, CallMemory memory) {
    this.memory = memory;
    this.answer = memory.part();
    this.gateway = gateway;
    this.account = account;
  }

  Fields read(String method, Object request) {
    answer.close();
    answer = memory.part();
    return gateway.call(account, method, request, false, answer);
  }

  private Fields range(KeyRange range, Object... options) {
    var request = json(range);
    request.putAll(Json.object(options));
    return read("kv/range", request);
  }

  /** The number of keys in a range, at a revision. */
  record Count(long keys, long revision, long clusterId) {}

  Count count(KeyRange range) {
    Fields answer = range(range, "count_only", true);
    Fields header = answer.object("header");
    return new Count(
        answer.number("count"),
        header.number("revision"),
        Long.parseUnsignedLong(header.text("cluster_id", "0")));
  }

  /** Fails unless the visitor may read the whole range. */
  public void requireReadable(KeyRange range) {
    count(range);
  }

  Optional<KeyValue> find(KeyRange key) {
    return parse(range(key)).stream().findFirst();
  }

  /** Returns the first keys of a range, without their values. */
  List<KeyValue> names(KeyRange range, int limit) {
    return parse(range(range, "keys_only", true, "limit", limit));
  }

  /** Returns the keys of a range that were created first. */
  List<KeyValue> oldest(KeyRange range) {
    return parse(
        range(range, "sort_target", "CREATE", "sort_order", "ASCEND", "limit", VALUES_PER_PAGE));
  }

  /** Passes on the keys of a range at one revision, until the visitor returns false. */
  void scan(KeyRange range, boolean withValues, Predicate<KeyValue> visitor) {
    long revision = 0;
    int limit = withValues ? VALUES_PER_PAGE : Limits.PAGE_ITEMS;
    for (KeyRange rest = range; ; ) {
      Fields page;
      try {
        page = range(rest, "keys_only", !withValues, "limit", limit, "revision", revision);
      } catch (Problem problem) {
        if (problem.kind() != Kind.TOO_LARGE || limit == 1) {
          throw problem;
        }
        limit /= 2;
        continue;
      }
      List<KeyValue> keys = parse(page);
      if (!keys.stream().allMatch(visitor) || !page.isTrue("more")) {
        return;
      }
      revision = revision == 0 ? page.object("header").number("revision") : revision;
      rest = after(range, keys.get(keys.size() - 1).key());
    }
  }

  static KeyRange after(KeyRange range, byte[] key) {
    return new KeyRange(Arrays.copyOf(key, key.length + 1), range.end());
  }

  @Override
  public Listing read(KeyRange range) {
    List<KeyValue> all = new ArrayList<>();
    AtomicLong bytes = new AtomicLong();
    scan(
        range,
        true,
        key -> {
          if (bytes.addAndGet((long) key.key().length + key.value().length) > MOST_LISTED_BYTES
              || all.size() >= Limits.SUBTREE_ZNODES) {
            throw Kind.TOO_LARGE.because(
                "These are too many keys for the console. Use the command line.");
          }
          memory.reserve((long) KEY_BYTES + key.key().length + key.value().length);
          return all.add(key);
        });
    return new Listing(count(range).clusterId(), all);
  }

  @Override
  public boolean write(List<KeyUndo.Step> steps) {
    List<Object> conditions = new ArrayList<>();
    List<Object> operations = new ArrayList<>();
    for (KeyUndo.Step step : steps) {
      KeyRange key = KeyRange.of(step.key());
      byte[] value = step.value();
      conditions.add(modRevision(key, "EQUAL", step.modRevision()));
      operations.add(
          value == null
              ? deletion(key)
              : Map.of(
                  "request_put",
                  Map.of(
                      "key",
                      base64(step.key()),
                      "value",
                      base64(value),
                      "ignore_lease",
                      step.modRevision() != 0)));
    }
    return commit(conditions, operations);
  }

  /** Deletes a range unless a key in it was written after a revision. */
  boolean deleteUnchanged(KeyRange range, long revision) {
    return commit(List.of(modRevision(range, "LESS", revision + 1)), List.of(deletion(range)));
  }

  private boolean commit(List<Object> conditions, List<Object> operations) {
    return gateway
        .call(
            account,
            "kv/txn",
            Map.of("compare", conditions, "success", operations),
            true,
            CallMemory.unlimited())
        .isTrue("succeeded");
  }

  private static Object modRevision(KeyRange range, String comparison, long revision) {
    var condition = json(range);
    condition.putAll(Map.of("target", "MOD", "result", comparison, "mod_revision", revision));
    return condition;
  }

  private static Object deletion(KeyRange range) {
    return Map.of("request_delete_range", json(range));
  }

  private static Map<String, @Nullable Object> json(KeyRange range) {
    return Json.object("key", base64(range.key()), "range_end", base64(range.end()));
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static List<KeyValue> parse(Fields answer) {
    return answer.objects("kvs").stream()
        .map(
            each ->
                new KeyValue(
                    each.base64("key"),
                    each.base64("value"),
                    each.number("create_revision"),
                    each.number("mod_revision"),
                    each.number("version"),
                    each.number("lease")))
        .toList();
  }
}

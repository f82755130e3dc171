package conclave.console.keys;

import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyException;
import conclave.admin.keys.KeyExport;
import conclave.admin.keys.KeyImport;
import conclave.admin.keys.KeyImport.Existing;
import conclave.admin.keys.KeyRanges;
import conclave.admin.keys.KeyText;
import conclave.console.format.TextMatch;
import conclave.console.web.Call;
import conclave.console.web.CallMemory;
import conclave.console.web.ExportFile;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.console.web.SearchResult;
import conclave.http.Page;
import conclave.keyspace.KeyRange;
import conclave.keyspace.KeyValue;
import conclave.protocol.ErrorCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Lists, searches, deletes, exports and imports the keys with a prefix. */
public record PrefixApi(Gateway gateway) {
  private static final int NAMES_PER_READ = 64;

  public void addTo(Router router) {
    router.blocking("listKeys", this::list);
    router.blocking("deleteKeys", this::delete);
    router.scanning("searchKeys", this::search);
    router.scanning("exportKeys", this::export);
    router.scanning("importKeys", this::importAll);
  }

  private static String prefix(Call call) {
    return KeyText.of(KeyText.parse(call.query().text("prefix", "")));
  }

  /** Lists names up to the next slash, and jumps over the keys behind each such folder. */
  private Page list(Call call) {
    KeyClient keys = gateway.keys(call);
    String prefix = prefix(call);
    int limit = call.limit();
    List<String> names = new ArrayList<>();
    KeyRange rest =
        call.query().has("after")
            ? afterName(prefix, call.query().text("after"))
            : KeyText.prefix(prefix);
    while (names.size() <= limit) {
      List<KeyValue> page = keys.names(rest, NAMES_PER_READ);
      List<String> more =
          page.stream().map(key -> firstSegment(relative(prefix, key))).distinct().toList();
      call.memory().reserve(CallMemory.JSON_COPIES * CallMemory.bytesOf(more));
      names.addAll(more);
      if (page.size() < NAMES_PER_READ) {
        break;
      }
      rest = afterName(prefix, names.get(names.size() - 1));
    }
    return Replies.object(
        "names",
        names.stream().limit(limit).toList(),
        "count",
        keys.count(KeyText.prefix(prefix)).keys(),
        "next",
        names.size() > limit ? names.get(limit - 1) : null);
  }

  private static String relative(String prefix, KeyValue key) {
    return KeyText.of(
        Arrays.copyOfRange(key.key(), KeyText.parse(prefix).length, key.key().length));
  }

  private static String firstSegment(String name) {
    return name.contains("/") ? name.substring(0, name.indexOf('/') + 1) : name;
  }

  private static KeyRange afterName(String prefix, String name) {
    KeyRange all = KeyText.prefix(prefix);
    return name.endsWith("/")
        ? new KeyRange(KeyText.prefix(prefix + name).end(), all.end())
        : KeyRanges.after(all, KeyText.parse(prefix + name));
  }

  private Page delete(Call call) {
    String prefix = prefix(call);
    call.audit().add("deleteKeys", prefix);
    call.refuseIfMatch();
    if (!prefix.endsWith("/")) {
      throw Kind.BAD_REQUEST.because(
          "The prefix must end with /, so that test doesn't delete test2.");
    }
    KeyClient keys = gateway.keys(call);
    KeyClient.Count found = keys.count(KeyText.prefix(prefix));
    if (call.query().number("count", found.keys(), 0, Long.MAX_VALUE) != found.keys()
        || !keys.deleteUnchanged(KeyText.prefix(prefix), found.revision())) {
      throw Problem.of(ErrorCode.BAD_VERSION, prefix);
    }
    return Replies.object("count", found.keys());
  }

  private Page search(Call call) {
    TextMatch match = new TextMatch(call.query().text("text"));
    KeyRange all = KeyText.prefix(prefix(call));
    KeyRange range =
        call.query().has("after")
            ? KeyRanges.after(all, KeyText.parse(call.query().text("after")))
            : all;
    SearchResult result = new SearchResult(call.memory());
    AtomicReference<@Nullable String> next = new AtomicReference<>();
    long startNanos = System.nanoTime();
    gateway
        .keys(call)
        .scan(
            range,
            0,
            call.isSet("values"),
            key -> {
              String name = KeyText.of(key.key());
              result.add(name, match.isIn(name), match.isInData(key.value()));
              if (result.isFull()
                  || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos)
                      > Limits.SEARCH_MS) {
                next.set(name);
              }
              return next.get() == null;
            });
    return result.page(next.get());
  }

  private Page export(Call call) {
    ExportFile file = new ExportFile(call.memory());
    KeyExport.write(gateway.keys(call), KeyText.parse(prefix(call)), file::append, leased -> {});
    return file.finish();
  }

  private Page importAll(Call call) {
    String prefix = prefix(call);
    call.audit().add("importKeys", prefix);
    Existing policy = call.query().choice("existing", Existing.FAIL);
    try {
      KeyExport file = KeyExport.read(() -> new ByteArrayInputStream(call.body()));
      KeyImport work = new KeyImport(gateway.keys(call), file, KeyText.parse(prefix), policy);
      try {
        return Replies.json(200, work.runKeyByKey().toJson());
      } catch (KeyException | Problem e) {
        throw Problem.of(e).after(work.written());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

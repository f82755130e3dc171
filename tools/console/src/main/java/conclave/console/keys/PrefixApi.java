package conclave.console.keys;

import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyException;
import conclave.admin.keys.KeyExport;
import conclave.admin.keys.KeyImport;
import conclave.admin.keys.KeyImport.Existing;
import conclave.admin.keys.KeyText;
import conclave.admin.text.StepJson;
import conclave.console.format.NameOrder;
import conclave.console.format.TextMatch;
import conclave.console.web.Call;
import conclave.console.web.ExportFile;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.console.web.SearchResult;
import conclave.http.Page;
import conclave.protocol.ErrorCode;
import conclave.report.json.Inline;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists, searches, deletes, exports and imports the keys with a prefix. */
public record PrefixApi(Gateway gateway) {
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

  private record Names(List<String> names, long count, @Nullable String next) {}

  private Page list(Call call) {
    KeyClient keys = gateway.keys(call);
    String prefix = prefix(call);
    Folder folder =
        new Folder(
            keys, prefix, gateway.readable(call, keys, KeyText.prefix(prefix)), call.memory());
    int limit = call.limit();
    List<String> names =
        folder.names(
            call.query().has("after") ? call.query().text("after") : null,
            limit,
            call.query().choice("order", NameOrder.LEXICAL));
    return Replies.ok(
        new Names(
            names.stream().limit(limit).toList(),
            folder.count(),
            names.size() > limit ? names.get(limit - 1) : null));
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
    return Replies.count(found.keys());
  }

  private Page search(Call call) {
    TextMatch match = new TextMatch(call.query().text("text"));
    SearchResult result = new SearchResult(call.memory());
    return result.page(
        KeySearch.visitForAWhile(
            gateway,
            call,
            KeyText.prefix(prefix(call)),
            call.isSet("values"),
            key -> {
              String name = KeyText.of(key.key());
              result.add(name, match.isIn(name), match.isInData(key.value()));
              return !result.isFull();
            }));
  }

  private Page export(Call call) {
    ExportFile file = new ExportFile(call.memory());
    KeyExport.write(gateway.keys(call), KeyText.parse(prefix(call)), file::append, leased -> {});
    return file.finish();
  }

  private Page importAll(Call call) {
    String prefix = prefix(call);
    boolean isDryRun = call.isSet("dryRun");
    call.audit().add(isDryRun ? "planImportKeys" : "importKeys", prefix);
    Existing policy = call.query().choice("existing", Existing.FAIL);
    try (KeyExport file = KeyExport.read(new ByteArrayInputStream(call.body()), call.memory())) {
      KeyImport work = new KeyImport(gateway.keys(call), file, KeyText.parse(prefix), policy);
      try {
        return Replies.json(200, isDryRun ? plan(work) : work.runKeyByKey());
      } catch (KeyException | Problem e) {
        throw Problem.of(e).after(work.written());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private record Plan(@Inline KeyImport.Result counts, List<StepJson> steps, long total) {}

  private static Plan plan(KeyImport work) {
    List<StepJson> steps = new ArrayList<>();
    KeyImport.Result result =
        work.plan((action, key) -> {
          if (action != KeyImport.Action.SKIP && steps.size() < Limits.PAGE_ITEMS) {
            String word = action == KeyImport.Action.CREATE ? "create" : "set-data";
            steps.add(new StepJson(word, KeyText.of(key)));
          }
        });
    return new Plan(result, steps, result.created() + result.overwritten());
  }
}

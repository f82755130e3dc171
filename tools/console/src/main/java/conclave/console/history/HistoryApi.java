package conclave.console.history;

import conclave.admin.subtree.Acls;
import conclave.admin.subtree.TreePaths;
import conclave.admin.text.DataJson;
import conclave.admin.text.Moment;
import conclave.console.access.GuardedClient;
import conclave.console.access.Identities;
import conclave.console.web.Call;
import conclave.console.web.Continuations;
import conclave.console.web.Continuations.Read;
import conclave.console.web.Fields;
import conclave.console.web.Kind;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.console.znodes.ZnodeJson;
import conclave.history.Archive;
import conclave.history.Changes;
import conclave.history.HistoryException;
import conclave.history.RecursiveDeletions;
import conclave.http.Page;
import conclave.keyspace.Event;
import conclave.keyspace.KeyRange;
import conclave.keyspace.KeyValue;
import conclave.protocol.Acl;
import conclave.protocol.Paths;
import conclave.protocol.TxnHeader;
import conclave.report.json.Inline;
import conclave.report.json.OmitNull;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Lists the changes of znodes and keys, newest first. */
public final class HistoryApi {
  private static final long MOST_AHEAD_BYTES = 64 << 20;

  private final Past past;
  private final LongSupplier ensembleZxid;
  private final Continuations<Replayed<Changes.OfZnode>> ofZnodes = new Continuations<>();
  private final Continuations<Replayed<Event>> ofKeys = new Continuations<>();

  /** The result of a replay, with what it has shown about the visitor's permissions. */
  private record Replayed<T>(ChangePage<T> changes, Predicate<ChangePage.Entry<T>> wasReadable) {}

  private interface Replay<T> {
    Replayed<T> run() throws HistoryException;
  }

  /**
   * @param ensembleZxid returns the ensemble's last zxid, or 0; it blocks
   */
  public HistoryApi(Past past, LongSupplier ensembleZxid) {
    this.past = past;
    this.ensembleZxid = ensembleZxid;
  }

  public void addTo(Router router) {
    past.add(router, "readHistory", this::ofZnodes);
    past.add(router, "readKeyHistory", this::ofKeys);
  }

  private static <T> ChangePage<T> newPage(Call call, Archive archive, ToLongFunction<T> size)
      throws HistoryException {
    Fields query = call.query();
    // Most visitors read only the first page.
    long aheadBytes =
        query.has("after") ? Math.min(MOST_AHEAD_BYTES, call.memory().limitBytes() / 4) : 0;
    return new ChangePage<>(
        call.limit(),
        call.memory().tryReserve(aheadBytes) ? aheadBytes : 0,
        query.has("after") ? query.text("after") : null,
        query.has("at") ? zxidAt(archive, query) : null,
        size);
  }

  /** Cuts a page from the replay of the previous page, or from a new one. */
  private static <T> Page page(
      Call call,
      Identities ids,
      Continuations<Replayed<T>> listings,
      Replay<T> replay,
      UnaryOperator<List<ChangePage.Entry<T>>> readableNow,
      Function<ChangePage.Entry<T>, Object> json)
      throws HistoryException {
    Map<?, ?> selection = new HashMap<>(call.query().members());
    selection.keySet().removeAll(List.of("after", "limit"));
    Function<String, Object> key = after -> List.of(call.uncheckedPath(), selection, ids, after);
    Read<Replayed<T>> known = listings.take(key.apply(call.query().text("after", "")));
    Read<Replayed<T>> read =
        known != null && known.value().changes.hasPage(call.limit())
            ? known
            : new Read<>(replay.run());
    return read.value()
        .changes
        .take(
            call.limit(),
            entries ->
                readableNow.apply(entries.stream().filter(read.value().wasReadable).toList()),
            json,
            next -> listings.put(key.apply(next), read));
  }

  private static long zxidAt(Archive archive, Fields query) throws HistoryException {
    ZoneId zone;
    try {
      zone = query.has("zone") ? ZoneId.of(query.text("zone")) : ZoneId.systemDefault();
    } catch (DateTimeException e) {
      throw Kind.BAD_REQUEST.because("zone must be a time zone, such as Europe/Berlin.");
    }
    Moment moment = Moment.parse(query.text("at"), ZonedDateTime.now(zone));
    return moment instanceof Moment.AtZxid at
        ? at.zxid()
        : archive.stateAt(moment).lastAppliedZxid();
  }

  private Page ofZnodes(Call call, Archive archive, GuardedClient client) throws HistoryException {
    Identities ids = client.identities().join();
    client.requireReach(call.path()).join();
    return page(
        call,
        ids,
        ofZnodes,
        () -> replayZnodes(call, archive, ids),
        entries -> {
          Set<String> readable =
              new CurrentAccess(client)
                  .readableOf(entries.stream().map(each -> each.change().path()));
          return entries.stream().filter(each -> readable.contains(each.change().path())).toList();
        },
        entry ->
            json(
                entry,
                Replies.word(entry.change().operation()),
                true,
                content(ids, entry.change().before()),
                content(ids, entry.change().after())));
  }

  private Replayed<Changes.OfZnode> replayZnodes(Call call, Archive archive, Identities ids)
      throws HistoryException {
    String top = call.path();
    boolean isRecursive = call.isSet("recursive");
    ChangePage<Changes.OfZnode> changes = newPage(call, archive, Changes::bytesOf);
    RecursiveDeletions deletions =
        call.isSet("grouped") ? RecursiveDeletions.find(archive, top, call.memory()) : null;
    Predicate<String> isExamined =
        path ->
            !path.equals(Paths.KEYS)
                && (path.equals(top)
                    || (isRecursive || deletions != null)
                        && TreePaths.contains(top, path)
                        && !path.equals(Paths.ZOOKEEPER));
    AclHistory acls =
        new AclHistory(
            ids,
            isExamined,
            new Rows.OfZnodes(changes, deletions, path -> isRecursive || path.equals(top)));
    ReachOfArchive reach = new ReachOfArchive(archive, ensembleZxid.getAsLong());
    Changes.ofZnodes(
        reach,
        isExamined.or(path -> TreePaths.contains(path, top) || path.equals(Paths.ZOOKEEPER)),
        acls);
    reach.shortfall().ifPresent(changes::note);
    return new Replayed<>(
        changes, entry -> acls.wasReadable(entry.change(), entry.header().zxid()));
  }

  private Replayed<Event> replayKeys(Call call, Archive archive, KeyRange range)
      throws HistoryException {
    ChangePage<Event> changes = newPage(call, archive, Changes::bytesOf);
    ReachOfArchive reach = new ReachOfArchive(archive, ensembleZxid.getAsLong());
    Rows.OfKeys rows = new Rows.OfKeys(changes, call.isSet("grouped"));
    Changes.ofKeys(reach, range, rows);
    rows.flush();
    reach.shortfall().ifPresent(changes::note);
    return new Replayed<>(changes, entry -> true);
  }

  private Page ofKeys(Call call, Archive archive, GuardedClient client) throws HistoryException {
    KeyRange range = past.keys(call);
    return page(
        call,
        client.identities().join(),
        ofKeys,
        () -> replayKeys(call, archive, range),
        entries -> entries,
        entry -> {
          Event event = entry.change();
          byte[] before = previous(event);
          String operation = event.isDelete() ? "delete" : before == null ? "create" : "set-data";
          return json(
              entry,
              operation,
              false,
              before == null || entry.row().count() > 1 ? null : DataJson.of(before),
              event.isDelete() ? null : DataJson.of(event.kv().value()));
        });
  }

  private static byte @Nullable [] previous(Event event) {
    KeyValue previous = event.previous();
    return previous == null ? null : previous.value();
  }

  private record Change(
      String zxid,
      long timeMs,
      @Nullable String session,
      String operation,
      String path,
      @Nullable Object before,
      @Nullable Object after,
      @OmitNull @Nullable Deletion deletion) {}

  private record Deletion(long count, String firstZxid) {}

  private record Content(@Inline DataJson data, List<ZnodeJson.AclEntry> acl) {}

  private static Change json(
      ChangePage.Entry<?> entry,
      String operation,
      boolean isZnode,
      @Nullable Object before,
      @Nullable Object after) {
    TxnHeader header = entry.header();
    Row<?> row = entry.row();
    return new Change(
        Replies.hex(header.zxid()),
        header.timeMs(),
        isZnode && header.clientId() != 0 ? Replies.hex(header.clientId()) : null,
        operation,
        row.path(),
        before,
        after,
        row.count() > 1 ? new Deletion(row.count(), Replies.hex(row.firstZxid())) : null);
  }

  private static @Nullable Content content(Identities ids, Changes.Content content) {
    if (content.equals(Changes.Content.ABSENT)) {
      return null;
    }
    List<Acl> acl =
        ids.isGranted(content.acl(), Acl.ADMIN) ? content.acl() : Acls.withoutHashes(content.acl());
    return new Content(DataJson.of(content.data()), ZnodeJson.acl(acl));
  }
}

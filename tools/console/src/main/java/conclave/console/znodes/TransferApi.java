package conclave.console.znodes;

import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.console.access.GuardedClient;
import conclave.console.access.GuardedWriter;
import conclave.console.access.Visitors;
import conclave.console.access.Write;
import conclave.console.format.Export;
import conclave.console.web.Call;
import conclave.console.web.ExportFile;
import conclave.console.web.ExportFile.Existing;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.http.Page;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Exports and imports subtrees, in the format of the shell's {@code export}. */
public final class TransferApi {
  private record Entry(Node node, List<Acl> acl) {}

  private final Visitors visitors;

  public TransferApi(Visitors visitors) {
    this.visitors = visitors;
  }

  public void addTo(Router router) {
    router.scanning("exportZnodes", this::export);
    router.scanning("importZnodes", this::importAll);
  }

  private Page export(Call call) {
    String top = call.path();
    GuardedClient client = visitors.client(call);
    AtomicLong requestedBytes = new AtomicLong();
    TreeWalk<Entry> walk =
        new TreeWalk<>(
            client,
            call.memory(),
            top,
            "",
            (path, children) -> {
              if (requestedBytes.addAndGet(children.stat().dataLength()) > Limits.BODY_BYTES) {
                throw ExportFile.tooLarge();
              }
              return client.node(path).thenCombine(client.acl(path), Entry::new);
            });
    ExportFile file = new ExportFile(Export.FORMAT, top, "znodes", call.memory());
    for (var visit = walk.next(); visit != null; visit = walk.next()) {
      Entry entry = visit.value();
      if (top.equals(Paths.ROOT) && visit.path().equals(Paths.ZOOKEEPER)) {
        walk.skipChildren();
      } else if (entry == null || hasHiddenHash(entry.acl())) {
        throw Kind.FORBIDDEN.because(
            "The export would be incomplete: you may not read "
                + visit.path()
                + " or its whole ACL.");
      } else if (entry.node().stat().ephemeralOwner() == 0
          && !Export.standsForKeys(visit.path(), entry.acl())) {
        String path = Export.relative(top, visit.path());
        file.add(
            (long) path.length() + entry.node().stat().dataLength(),
            () -> Export.object(path, entry.node().data(), entry.acl()));
      }
    }
    return file.finish();
  }

  private static boolean hasHiddenHash(List<Acl> acl) {
    return acl.stream()
        .map(Acl::id)
        .anyMatch(id -> id.scheme().equals("digest") && id.id().endsWith(":x"));
  }

  private Page importAll(Call call) {
    List<Export.Znode> znodes = parse(call);
    Existing policy = call.query().choice("existing", Existing.FAIL);
    GuardedClient client = visitors.client(call);
    GuardedWriter writer = client.writer();
    List<Export.Znode> existing = new ArrayList<>();
    List<Write> creations =
        znodes.isEmpty()
            ? new ArrayList<>()
            : writer.missingAncestors(call.path(), znodes.get(0).acl());
    for (int from = 0; from < znodes.size(); from += Limits.OPERATIONS) {
      List<Export.Znode> window =
          znodes.subList(from, Math.min(znodes.size(), from + Limits.OPERATIONS));
      var found = window.stream().map(znode -> client.exists(znode.path())).toList().iterator();
      for (Export.Znode znode : window) {
        if (!found.next().join()) {
          creations.add(Write.Create.persistent(znode.path(), znode.data(), znode.acl()));
        } else if (policy == Existing.FAIL && !znode.path().equals(Paths.ROOT)) {
          throw Problem.of(ErrorCode.NODE_EXISTS, znode.path());
        } else {
          existing.add(znode);
        }
      }
    }
    List<Export.Znode> replaced = policy == Existing.OVERWRITE ? existing : List.of();
    overwrite(client, writer, replaced);
    writer.commitInBatches(creations);
    return Replies.object(
        "created",
        creations.size(),
        "overwritten",
        replaced.size(),
        "skipped",
        existing.size() - replaced.size());
  }

  /** The ACLs come first, so that data is never less protected than in the export. */
  private static void overwrite(
      GuardedClient client, GuardedWriter writer, List<Export.Znode> znodes) {
    for (Export.Znode znode :
        znodes.stream()
            .filter(each -> !client.acl(each.path()).join().equals(each.acl()))
            .toList()) {
      writer.setAcl(znode.path(), znode.acl(), ConclaveClient.ANY_VERSION);
    }
    writer.commitInBatches(
        znodes.stream()
            .<Write>map(
                znode -> new Write.SetData(znode.path(), znode.data(), ConclaveClient.ANY_VERSION))
            .toList());
  }

  /** Returns the znodes with their absolute paths, parents first. */
  private static List<Export.Znode> parse(Call call) {
    String top = call.path();
    try {
      return Export.parse(call.text()).stream()
          .map(
              znode ->
                  new Export.Znode(Export.absolute(top, znode.path()), znode.data(), znode.acl()))
          .sorted(Comparator.comparing(Export.Znode::path))
          .toList();
    } catch (IllegalArgumentException e) {
      throw Kind.BAD_REQUEST.because("This is not an export of znodes: " + e.getMessage() + ".");
    }
  }
}

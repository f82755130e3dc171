package conclave.console.znodes;

import static java.util.Objects.requireNonNullElse;

import conclave.admin.subtree.TopZnodes;
import conclave.admin.subtree.Write;
import conclave.admin.text.DataJson;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.TransactionOutcome;
import conclave.console.access.GuardedClient;
import conclave.console.access.GuardedWriter;
import conclave.console.access.Visitors;
import conclave.console.web.Call;
import conclave.console.web.CallMemory;
import conclave.console.web.Fields;
import conclave.console.web.Kind;
import conclave.console.web.Problem;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.http.Page;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.EphemeralOwner;
import conclave.protocol.ErrorCode;
import conclave.protocol.Stat;
import conclave.report.json.Inline;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads and changes single znodes and their ACLs. */
public final class ZnodeApi {
  /** Concurrent requests may create the same missing parents. */
  private static final int PARENT_ATTEMPTS = 10;

  private enum Consistency {
    SEQUENTIAL,
    LINEARIZABLE
  }

  private final Visitors visitors;

  public ZnodeApi(Visitors visitors) {
    this.visitors = visitors;
  }

  public void addTo(Router router) {
    router.async("readZnode", this::read);
    router.blocking("createZnode", this::create);
    router.blocking("setZnode", this::set);
    router.blocking("deleteZnode", this::delete);
    router.blocking("readAcl", this::readAcl);
    router.blocking("setAcl", this::setAcl);
  }

  /** Returns the client when its server is as current as the parameter {@code consistency} asks. */
  static CompletableFuture<GuardedClient> forRead(Visitors visitors, Call call) {
    return isLinearizable(call)
        ? visitors.connect(call).thenCompose(client -> client.sync().thenApply(synced -> client))
        : visitors.connect(call);
  }

  static boolean isLinearizable(Call call) {
    return call.query().choice("consistency", Consistency.SEQUENTIAL) == Consistency.LINEARIZABLE;
  }

  private CompletableFuture<Page> read(Call call) {
    String path = call.path();
    boolean isRaw = call.isSet("raw") || call.prefers(Replies.BYTES);
    return forRead(visitors, call)
        .thenCompose(client -> client.node(path))
        .thenApply(node -> {
          call.memory().reserve((isRaw ? 1L : CallMemory.JSON_COPIES) * node.stat().dataLength());
          return tagged(isRaw ? raw(call, node) : json(path, node), node.stat());
        });
  }

  /** Only the bytes can be "not modified": a stat also changes with children and the ACL. */
  private static Page raw(Call call, Node node) {
    return call.versions("If-None-Match").contains(Replies.hex(node.stat().mzxid()))
        ? Replies.NOT_MODIFIED
        : Replies.download(Replies.BYTES, requireNonNullElse(node.data(), new byte[0]));
  }

  private record Shown(String path, @Inline DataJson data, ZnodeJson.@Nullable ShownStat stat) {}

  private static Page json(String path, Node node) {
    return Replies.ok(new Shown(path, DataJson.of(node.data()), ZnodeJson.stat(node.stat())));
  }

  private static Page tagged(Page page, @Nullable Stat stat) {
    return stat == null ? page : Replies.tagged(page, Replies.hex(stat.mzxid()));
  }

  private Page create(Call call) {
    Write.Create given =
        creation(call, call.uncheckedPath(), call.body(), ZnodeJson.aclInQuery(call), call.query());
    GuardedClient client = visitors.client(call);
    Write.Create create = given.acl().isEmpty() ? inheriting(client, given) : given;
    TransactionOutcome.Result result =
        call.isSet("parents")
            ? createWithParents(client, create, given.acl().isEmpty())
            : client.writer().apply(create);
    call.audit().add("createZnode", result.path());
    return tagged(Replies.json(201, ZnodeJson.result(result)), result.stat());
  }

  private static Write.Create inheriting(GuardedClient client, Write.Create create) {
    // The parent or its ACL may be newer than this server's tree.
    return create.with(
        client.sync().thenCompose(synced -> client.inheritedAcl(create.path())).join());
  }

  /** Validates a creation whose {@code mode} and {@code ttlMs} are in {@code options}. */
  static Write.Create creation(
      Call call, String path, byte @Nullable [] data, List<Acl> acl, Fields options) {
    CreateMode mode = options.choice("mode", CreateMode.PERSISTENT);
    Call.validPath(mode.isSequential() ? path + "0" : path);
    if (mode.isTtl() != options.has("ttlMs")) {
      throw Kind.BAD_REQUEST.because("ttlMs and a mode that ends with -with-ttl need each other.");
    }
    if (mode.isEphemeral() && !Visitors.hasSession(call)) {
      throw Visitors.sessionNeeded();
    }
    return new Write.Create(
        path, data, mode, acl, options.number("ttlMs", 0, 1, EphemeralOwner.MAX_TTL_MS));
  }

  private static TransactionOutcome.Result createWithParents(
      GuardedClient client, Write.Create create, boolean inherits) {
    for (int attempt = 1; ; attempt++) {
      GuardedWriter writer = client.writer();
      // An open parent would let any visitor delete the znode.
      List<Write> writes = writer.missingAncestors(create.path(), create.acl());
      if (inherits && !writes.isEmpty() && TopZnodes.isTop(writes.get(0).path())) {
        writes.set(0, inheriting(client, (Write.Create) writes.get(0)));
      }
      writes.add(create);
      try {
        return writer.commit(writes).get(writes.size() - 1);
      } catch (Problem problem) {
        if (problem.kind() != Kind.NODE_EXISTS
            || writes.size() == 1
            || attempt == PARENT_ATTEMPTS) {
          throw problem;
        }
      }
    }
  }

  private Page set(Call call) {
    if (call.header("If-None-Match") != null) {
      throw Kind.BAD_REQUEST.because("PUT only replaces data. Create a znode with POST.");
    }
    GuardedClient client = visitors.client(call);
    GuardedWriter writer = client.writer();
    TransactionOutcome.Result result =
        writer.apply(new Write.SetData(call.path(), call.body(), expectedVersion(call, client)));
    return tagged(Replies.json(200, ZnodeJson.result(result)), result.stat());
  }

  private Page delete(Call call) {
    GuardedClient client = visitors.client(call);
    GuardedWriter writer = client.writer();
    writer.apply(new Write.Delete(call.path(), expectedVersion(call, client)));
    return Replies.NO_CONTENT;
  }

  /** Translates {@code If-Match} into a version, which is all that servers can compare. */
  static int expectedVersion(Call call, GuardedClient client) {
    List<String> expected = call.versions("If-Match");
    return expected.isEmpty() || expected.contains("*")
        ? ConclaveClient.ANY_VERSION
        : versionAt(client, call.path(), expected);
  }

  /** Returns the znode's version if its mzxid is one of these. */
  static int versionAt(GuardedClient client, String path, List<String> mzxids) {
    Stat stat = client.stat(path).join();
    if (!mzxids.contains(Replies.hex(stat.mzxid()))) {
      throw Problem.of(ErrorCode.BAD_VERSION, path);
    }
    return stat.version();
  }

  private record ShownAcl(List<ZnodeJson.AclEntry> acl, @Nullable String etag) {}

  private Page readAcl(Call call) {
    GuardedClient client = forRead(visitors, call).join();
    // The stat comes first, so that the tag is never newer than the ACL.
    Optional<String> tag =
        GuardedClient.ifVisible(client.stat(call.path())).join().map(ZnodeApi::aclTag);
    Page page =
        Replies.ok(new ShownAcl(ZnodeJson.acl(client.acl(call.path()).join()), tag.orElse(null)));
    return tag.map(known -> Replies.tagged(page, known)).orElse(page);
  }

  private Page setAcl(Call call) {
    List<Acl> acl = ZnodeJson.parseAcl(call.json().only("acl", "etag"));
    GuardedClient client = visitors.client(call);
    GuardedWriter writer = client.writer();
    int aversion = ConclaveClient.ANY_VERSION;
    if (call.header("If-Match") != null) {
      Stat stat = client.stat(call.path()).join();
      if (!call.accepts(aclTag(stat))) {
        throw Problem.of(ErrorCode.BAD_VERSION, "The ACL of " + call.path());
      }
      aversion = stat.aversion();
    }
    return Replies.tagged(Replies.NO_CONTENT, aclTag(writer.setAcl(call.path(), acl, aversion)));
  }

  private static String aclTag(Stat stat) {
    return Replies.hex(stat.czxid()) + "-" + stat.aversion();
  }
}

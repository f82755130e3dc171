package conclave.console.znodes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.admin.memory.Memory;
import conclave.admin.subtree.TreeSession;
import conclave.admin.subtree.Write;
import conclave.admin.subtree.Znode;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.client.RefusedException;
import conclave.client.TransactionOutcome;
import conclave.console.access.Credentials;
import conclave.console.access.GuardedClient;
import conclave.console.access.GuardedWriter;
import conclave.console.access.Visitors;
import conclave.console.web.Call;
import conclave.console.web.Problem;
import conclave.console.web.Tokens;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Stat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Works on subtrees with the visitor's rights and the memory of one request. */
public final class VisitorSession implements TreeSession {
  private final Visitors visitors;
  private final Call call;
  private final GuardedClient guarded;
  private final boolean checksReads;
  private String moment = "";
  private @Nullable GuardedWriter writer;

  private VisitorSession(Visitors visitors, Call call, GuardedClient guarded, boolean checksReads) {
    this.visitors = visitors;
    this.call = call;
    this.guarded = guarded;
    this.checksReads = checksReads;
  }

  public static VisitorSession of(Visitors visitors, Call call) {
    return new VisitorSession(visitors, call, visitors.client(call), true);
  }

  /** Returns a session that may read more than the visitor. Check what you show of it. */
  public VisitorSession withUncheckedReads() {
    return new VisitorSession(visitors, call, guarded, false);
  }

  /** Returns this session as the writer of an undo to a moment. */
  public VisitorSession forUndoTo(String to) {
    moment = to;
    return forWriting();
  }

  public GuardedClient guarded() {
    return guarded;
  }

  /**
   * Returns this session when its server has all committed writes; see {@link
   * GuardedClient#writer}.
   */
  public VisitorSession forWriting() {
    writer();
    return this;
  }

  private GuardedWriter writer() {
    if (writer == null) {
      writer = guarded.writer();
    }
    return writer;
  }

  @Override
  public ConclaveClient client() {
    return guarded.unguarded();
  }

  @Override
  public String chroot() {
    return "";
  }

  @Override
  public Memory memory() {
    return call.memory();
  }

  @Override
  public CompletableFuture<?> requireRead(String path) {
    return checksReads ? guarded.require(path, Acl.READ) : completedFuture(path);
  }

  @Override
  public CompletableFuture<Optional<Znode>> find(String path) {
    return unless(guarded.requireReach(path), ErrorCode.NO_AUTH)
        .thenCompose(reached ->
            reached.isPresent()
                ? TreeSession.super.find(path)
                : completedFuture(Optional.of(Znode.withoutData(path, List.of(), null))));
  }

  @Override
  public CompletableFuture<Node> node(String path) {
    return checksReads ? guarded.node(path) : client().getData(path).thenApply(Outcome::orThrow);
  }

  @Override
  public CompletableFuture<List<Acl>> acl(String path) {
    return checksReads ? guarded.acl(path) : client().getAcl(path).thenApply(Outcome::orThrow);
  }

  @Override
  public CompletableFuture<List<TransactionOutcome.Result>> commit(List<Write> writes) {
    return CompletableFuture.supplyAsync(() -> writer().commit(writes), Runnable::run);
  }

  @Override
  public CompletableFuture<Stat> setAcl(String path, List<Acl> acl, int aversion) {
    return CompletableFuture.supplyAsync(() -> writer().setAcl(path, acl, aversion), Runnable::run);
  }

  @Override
  public List<Acl> topAcl() {
    return guarded.topAcl().join();
  }

  @Override
  public boolean accepts(long requestBytes) {
    return writer().accepts(requestBytes);
  }

  @Override
  public TreeSession loggedIn(String user, String password) {
    Credentials login =
        Credentials.NONE.with(Credentials.Scheme.DIGEST, new Credentials.Account(user, password));
    return new VisitorSession(visitors, call, visitors.borrow(call, login).join(), checksReads);
  }

  /** All visitors share the console's secret, so a job includes what it writes. */
  @Override
  public String job(String top) {
    return String.join("\n", top, Tokens.hash("SHA-256", call.body()), moment);
  }

  /** The pool closes the client when it has been idle. */
  @Override
  public void logOut() {}

  @Override
  public @Nullable ErrorCode refusal(Throwable failure) {
    Throwable cause = ConclaveException.causeOf(failure);
    if (cause instanceof RefusedException refused) {
      return refused.error();
    }
    if (!(cause instanceof Problem problem)) {
      return null;
    }
    return switch (problem.kind()) {
      case FORBIDDEN -> ErrorCode.NO_AUTH;
      case UNAUTHENTICATED -> ErrorCode.AUTH_FAILED;
      case INVALID_ACL -> ErrorCode.INVALID_ACL;
      case NO_NODE -> ErrorCode.NO_NODE;
      case NODE_EXISTS -> ErrorCode.NODE_EXISTS;
      case NOT_EMPTY -> ErrorCode.NOT_EMPTY;
      case EPHEMERAL_PARENT -> ErrorCode.NO_CHILDREN_FOR_EPHEMERALS;
      case CHANGED -> ErrorCode.BAD_VERSION;
      case QUOTA_EXCEEDED -> ErrorCode.QUOTA_EXCEEDED;
      case BAD_REQUEST -> ErrorCode.BAD_ARGUMENTS;
      case NOT_CONFIGURED -> ErrorCode.UNIMPLEMENTED;
      default -> null;
    };
  }
}

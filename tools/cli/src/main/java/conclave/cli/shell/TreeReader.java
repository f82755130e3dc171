package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.Permission;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.client.Refusal;
import conclave.console.format.Export;
import conclave.protocol.Acl;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads a subtree with data and ACLs, parents first, with many requests in flight. */
final class TreeReader {
  private static final int AT_A_TIME = 64;

  /** Receives each znode. */
  interface Taker {
    void take(String path, Node node, List<Acl> acl) throws CommandFailure, Console.Stopped;
  }

  private record Asked(
      String path,
      CompletableFuture<Outcome<Node>> node,
      CompletableFuture<Outcome<List<Acl>>> acl) {}

  private final Shell shell;
  private final Taker taker;
  private final Deque<Asked> asked = new ArrayDeque<>();

  private TreeReader(Shell shell, Taker taker) {
    this.shell = shell;
    this.taker = taker;
  }

  /**
   * Reads a subtree. Znodes that are deleted meanwhile are skipped.
   *
   * @throws CommandFailure if the top does not exist
   */
  static void read(Shell shell, String top, Taker taker) throws CommandFailure, Console.Stopped {
    new TreeReader(shell, taker).read(top);
  }

  private void read(String top) throws CommandFailure, Console.Stopped {
    ConclaveClient client = shell.client();
    Walk.below(
        shell,
        top,
        (path, stat, children, depth) -> {
          asked.add(new Asked(path, client.getData(path), client.getAcl(path)));
          if (asked.size() == AT_A_TIME) {
            takeOne();
          }
        });
    while (!asked.isEmpty()) {
      takeOne();
    }
  }

  private void takeOne() throws CommandFailure, Console.Stopped {
    Asked first = asked.remove();
    Outcome<Node> node = shell.await(Permission.orNull(first.node));
    Outcome<List<Acl>> acl = shell.await(Permission.orNull(first.acl));
    if (node == null || acl == null) {
      // The ACL has changed since the children were listed.
      Walk.skipped(shell, first.path);
    } else if (!node.was(Refusal.NO_NODE) && !acl.was(Refusal.NO_NODE)) {
      if (Export.standsForKeys(Walk.onServer(shell, first.path), shell.result(first.acl))) {
        Walk.skipped(shell, first.path);
      } else {
        taker.take(first.path, shell.result(first.node), shell.result(first.acl));
      }
    }
  }
}

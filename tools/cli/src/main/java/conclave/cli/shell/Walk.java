package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.Permission;
import conclave.client.ChildPage;
import conclave.client.ConclaveClient;
import conclave.client.ConnectString;
import conclave.client.Outcome;
import conclave.client.Refusal;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Traverses a subtree depth first, with sorted children. The result is not a consistent snapshot:
 * znodes that are deleted meanwhile are skipped. It sends requests in advance, so that not every
 * znode takes a round trip. It uses no recursion, because a tree can be deeper than the stack. Its
 * memory grows only with the depth.
 */
final class Walk {
  private static final int ASK_AHEAD = 64;

  /** The children that one request asks for. */
  static final int PAGE = 2000;

  /** Receives each znode. */
  interface Visitor {
    /** Visits a znode, after its children were listed and before they are visited. */
    void visit(String path, Stat stat, int children, int depth)
        throws CommandFailure, Console.Stopped;

    /** Visits a znode whose children the ACL doesn't let the session list. */
    default void refused(String path, int depth) throws Console.Stopped {}
  }

  private record Step(String path, CompletableFuture<Outcome<ChildPage>> firstPage) {}

  /** A parent, with its children that are not yet requested, and those that are. */
  private record Level(String path, ExternalSort names, Deque<Step> asked) {}

  private final Shell shell;
  private final Function<String, CompletableFuture<Outcome<ChildPage>>> ask;
  private final int maxDepth;
  private final Visitor visitor;
  private final Deque<Level> levels = new ArrayDeque<>();
  private long visited;
  private long found = 1;

  /**
   * @param ask requests the first page of children, and may also set a watch
   */
  Walk(
      Shell shell,
      Function<String, CompletableFuture<Outcome<ChildPage>>> ask,
      int maxDepth,
      Visitor visitor) {
    this.shell = shell;
    this.ask = ask;
    this.maxDepth = maxDepth;
    this.visitor = visitor;
  }

  /**
   * Traverses a subtree.
   *
   * @throws CommandFailure if the top does not exist
   */
  static void below(Shell shell, String top, Visitor visitor)
      throws CommandFailure, Console.Stopped {
    below(shell, top, Integer.MAX_VALUE, visitor);
  }

  /** Traverses a subtree down to a depth; that of the top is 0. */
  static void below(Shell shell, String top, int maxDepth, Visitor visitor)
      throws CommandFailure, Console.Stopped {
    ConclaveClient client = shell.client();
    new Walk(shell, path -> client.getChildrenPage(path, "", PAGE, false), maxDepth, visitor)
        .run(top);
  }

  void run(String top) throws CommandFailure, Console.Stopped {
    try {
      visit(top, shell.result(ask.apply(top)));
      while (!levels.isEmpty()) {
        Level level = levels.element();
        askAhead(level);
        Step step = level.asked.poll();
        if (step == null) {
          levels.pop().names.close();
        } else {
          take(step);
        }
      }
    } finally {
      levels.forEach(level -> level.names.close());
    }
  }

  private void take(Step step) throws CommandFailure, Console.Stopped {
    Outcome<ChildPage> outcome = shell.await(Permission.orNull(step.firstPage));
    if (outcome == null) {
      skipped(shell, step.path);
      visitor.refused(step.path, levels.size());
    } else if (!outcome.was(Refusal.NO_NODE)) {
      visit(step.path, shell.result(step.firstPage));
    }
  }

  private void visit(String path, ChildPage first) throws CommandFailure, Console.Stopped {
    int depth = levels.size();
    int children = first.stat().numChildren();
    if (depth < maxDepth && !first.names().isEmpty()) {
      ExternalSort names = new ExternalSort();
      levels.push(new Level(path, names, new ArrayDeque<>()));
      list(shell, first, names);
      children = names.count();
      found += children;
    }
    visitor.visit(path, first.stat(), children, depth);
    if (++visited % ASK_AHEAD == 0) {
      shell.showProgress(visited, found, "znodes");
    }
  }

  /** Adds the names of a page and of all that follow it. */
  static void list(Shell shell, ChildPage first, ExternalSort names)
      throws CommandFailure, Console.Stopped {
    for (ChildPage page = first; page != null; page = after(shell, page)) {
      for (String name : page.names()) {
        names.add(name);
      }
      if (page.hasMore()) {
        shell.showProgress(names.count(), page.stat().numChildren(), "children listed");
      }
    }
  }

  /** The next page; null after the last, or if the parent was deleted meanwhile. */
  static @Nullable ChildPage after(Shell shell, ChildPage page)
      throws CommandFailure, Console.Stopped {
    return page.hasMore() ? shell.await(page.next()).orNullIf(Refusal.NO_NODE) : null;
  }

  /**
   * Reports a znode that is missing in the result, and sets the exit code to a failure. The znode
   * that stands for the keys of the etcd API is no failure, because it belongs to the servers.
   */
  static void skipped(Shell shell, String path) {
    if (onServer(shell, path).equals(Paths.KEYS)) {
      shell.tell(
          "Skipped " + path + ": the keys of etcd's clients aren't znodes. A snapshot has them.");
      return;
    }
    shell.tell("Skipped " + path + ": its ACL doesn't let this session read it.");
    shell.exitCode(ExitCode.REFUSED);
  }

  /** The path with the session's chroot. */
  static String onServer(Shell shell, String path) {
    return ConnectString.parse(shell.servers()).chroot() + path;
  }

  private void askAhead(Level level) throws CommandFailure, Console.Stopped {
    // In bursts, so that requests share system calls.
    for (int more = level.asked.size() > ASK_AHEAD / 2 ? 0 : ASK_AHEAD / 2; more > 0; more--) {
      String name = level.names.take();
      if (name == null) {
        return;
      }
      String path = Paths.child(level.path, name);
      level.asked.add(new Step(path, ask.apply(path)));
    }
  }
}

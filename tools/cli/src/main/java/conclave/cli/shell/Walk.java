package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.Permission;
import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.ConnectString;
import conclave.client.Outcome;
import conclave.client.Refusal;
import conclave.protocol.Paths;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Traverses a subtree depth first, with sorted children. The result is not a consistent snapshot:
 * znodes that are deleted meanwhile are skipped. It sends requests in advance, so that not every
 * znode takes a round trip. It uses no recursion, because a tree can be deeper than the stack.
 */
final class Walk {
  private static final int ASK_AHEAD = 64;

  /** Receives each znode. */
  interface Visitor {
    /** Visits a znode and returns whether to visit its children. */
    boolean visit(String path, Children children, int depth) throws CommandFailure, Console.Stopped;

    /** Visits a znode whose children the ACL doesn't let the session list. */
    default void refused(String path, int depth) throws Console.Stopped {}
  }

  private static final class Step {
    final String path;
    final int depth;
    @Nullable CompletableFuture<Outcome<Children>> answer;

    Step(String path, int depth) {
      this.path = path;
      this.depth = depth;
    }
  }

  private final Shell shell;
  private final Function<String, CompletableFuture<Outcome<Children>>> ask;
  private final Deque<Step> steps = new ArrayDeque<>();

  private Walk(Shell shell, Function<String, CompletableFuture<Outcome<Children>>> ask) {
    this.shell = shell;
    this.ask = ask;
  }

  /**
   * Traverses a subtree.
   *
   * @throws CommandFailure if the top does not exist
   */
  static void below(Shell shell, String top, Visitor visitor)
      throws CommandFailure, Console.Stopped {
    ConclaveClient client = shell.client();
    new Walk(shell, client::getChildren).run(top, visitor);
  }

  /** Traverses a subtree with the caller's request for children, which may also set watches. */
  static void below(
      Shell shell,
      String top,
      Function<String, CompletableFuture<Outcome<Children>>> ask,
      Visitor visitor)
      throws CommandFailure, Console.Stopped {
    new Walk(shell, ask).run(top, visitor);
  }

  private void run(String top, Visitor visitor) throws CommandFailure, Console.Stopped {
    steps.push(new Step(top, 0));
    while (!steps.isEmpty()) {
      askAhead();
      Step step = steps.pop();
      CompletableFuture<Outcome<Children>> answer = step.answer;
      if (answer == null) {
        throw new IllegalStateException("not asked: path=" + step.path);
      }
      Outcome<Children> outcome =
          step.depth == 0 ? shell.await(answer) : shell.await(Permission.orNull(answer));
      if (outcome == null) {
        skipped(shell, step.path);
        visitor.refused(step.path, step.depth);
        continue;
      }
      if (step.depth > 0 && outcome.was(Refusal.NO_NODE)) {
        continue;
      }
      Children children = shell.result(answer);
      if (visitor.visit(step.path, children, step.depth)) {
        List<String> names = children.names().stream().sorted().toList();
        for (int i = names.size() - 1; i >= 0; i--) {
          steps.push(new Step(Paths.child(step.path, names.get(i)), step.depth + 1));
        }
      }
    }
  }

  /**
   * Reports a znode that is missing in the result, and sets the exit code to a failure. The znode
   * that stands for the keys of the etcd API is no failure, because no session can read it.
   */
  static void skipped(Shell shell, String path) {
    if (path.equals(Paths.KEYS) && ConnectString.parse(shell.servers()).chroot().isEmpty()) {
      shell.tell(
          "Skipped " + path + ": the keys of etcd's clients aren't znodes. A snapshot has them.");
      return;
    }
    shell.tell("Skipped " + path + ": its ACL doesn't let this session read it.");
    shell.exitCode(ExitCode.REFUSED);
  }

  private void askAhead() {
    Iterator<Step> next = steps.iterator();
    for (int i = 0; i < ASK_AHEAD && next.hasNext(); i++) {
      Step step = next.next();
      if (step.answer == null) {
        step.answer = ask.apply(step.path);
      }
    }
  }
}

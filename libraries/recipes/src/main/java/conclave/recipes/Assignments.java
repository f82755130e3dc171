package conclave.recipes;

import static conclave.recipes.TaskDistribution.ASSIGNMENTS;
import static conclave.recipes.TaskDistribution.PROGRESS;
import static conclave.recipes.TaskDistribution.RESULTS;
import static conclave.recipes.TaskDistribution.TASKS;
import static conclave.recipes.TaskDistribution.WORKERS;
import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Refusal;
import conclave.client.Transaction;
import conclave.client.TransactionOutcome;
import conclave.client.TransactionOutcome.RolledBack;
import conclave.protocol.CreateMode;
import conclave.protocol.OpCode;
import conclave.protocol.Stat;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The transactions on the assigned tasks of a {@link TaskDistribution}. Each depends on the version
 * of the assignment, so that an outdated dispatcher or worker changes nothing.
 *
 * <p>A transaction that finds a znode missing or left over, because another client has deleted
 * znodes, repairs that before it reports the rollback. Other refusals fail the future.
 */
record Assignments(ConclaveClient client, TaskDistribution work) {
  private static final int ANY = ConclaveClient.ANY_VERSION;

  /**
   * The worker of a task in one of its sessions. In its next session it doesn't continue the task.
   */
  record Assignee(String worker, long sessionId) {
    byte[] toData() {
      return (worker + "\n" + Long.toHexString(sessionId)).getBytes(UTF_8);
    }

    /** If the znode has other data, the result is a worker that doesn't exist. */
    static Assignee of(Node assignment) {
      String[] lines = RetriedReads.text(assignment).split("\n", 2);
      try {
        return new Assignee(lines[0], Long.parseUnsignedLong(lines[lines.length - 1], 16));
      } catch (NumberFormatException e) {
        return new Assignee(lines[0], 0);
      }
    }
  }

  /**
   * A task with its worker.
   *
   * @param version of its znode: the number of earlier attempts
   */
  record Assignment(String task, Assignee to, int version) {
    static Assignment of(String task, Node node) {
      return new Assignment(task, Assignee.of(node), node.stat().version());
    }
  }

  /**
   * Assigns a task, unless the worker has changed its capacity.
   *
   * @param workerVersion of the worker's znode
   */
  CompletableFuture<TransactionOutcome> assign(Assignment next, int workerVersion) {
    String task = next.task();
    Transaction transaction =
        client.transaction().check(work.at(WORKERS, next.to().worker()), workerVersion);
    if (next.version() == 0) {
      transaction
          .check(work.at(TASKS, task), ANY)
          .create(work.at(ASSIGNMENTS, task), next.to().toData(), CreateMode.PERSISTENT)
          .create(work.at(PROGRESS, task), new byte[0], CreateMode.PERSISTENT);
    } else {
      transaction.setData(work.at(ASSIGNMENTS, task), next.to().toData(), next.version() - 1);
    }
    return commit(next, transaction);
  }

  CompletableFuture<TransactionOutcome> report(Assignment of, String progress) {
    return commit(
        of, check(of).setData(work.at(PROGRESS, of.task()), progress.getBytes(UTF_8), ANY));
  }

  /** Replaces the task with its result. */
  CompletableFuture<TransactionOutcome> finish(Assignment of, TaskResult result) {
    String task = of.task();
    return commit(
        of,
        remove(of)
            .delete(work.at(TASKS, task), ANY)
            .create(work.at(RESULTS, task), result.toData(), CreateMode.PERSISTENT));
  }

  /** Whether a transaction was rolled back because the assignment has changed or is deleted. */
  boolean hasEnded(Assignment of, TransactionOutcome outcome) {
    return outcome instanceof RolledBack refused
        && refused.path().equals(work.at(ASSIGNMENTS, of.task()));
  }

  /**
   * Records that the worker hasn't died, but leaves. The task's version counts these attempts,
   * because older releases read every other znode's data and version.
   */
  CompletableFuture<?> handBack(Assignment of) {
    String task = work.at(TASKS, of.task());
    return RetriedReads.node(client, task)
        .thenCompose(found ->
            found.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : RecipeCalls.untilAnswered(
                    client,
                    () ->
                        check(of)
                            .setData(task, found.get().data(), found.get().stat().version())
                            .commit()));
  }

  /** The number of attempts whose workers have died, if that of the last attempt is missing. */
  CompletableFuture<Integer> deaths(Assignment last) {
    return client
        .exists(work.at(TASKS, last.task()))
        .thenApply(task -> last.version() + 1 - task.map(Stat::version).orElse(0));
  }

  private Transaction check(Assignment of) {
    return client.transaction().check(work.at(ASSIGNMENTS, of.task()), of.version());
  }

  private Transaction remove(Assignment of) {
    return client
        .transaction()
        .delete(work.at(ASSIGNMENTS, of.task()), of.version())
        .delete(work.at(PROGRESS, of.task()), ANY);
  }

  private CompletableFuture<TransactionOutcome> commit(Assignment of, Transaction transaction) {
    return transaction
        .commit()
        .thenCompose(outcome -> {
          CompletableFuture<?> repaired =
              outcome instanceof RolledBack refused ? repair(of, refused) : null;
          return repaired == null
              ? CompletableFuture.completedFuture(outcome)
              : repaired.thenApply(done -> outcome);
        });
  }

  /** Returns null if another dispatcher or worker was faster, and nothing is wrong. */
  private @Nullable CompletableFuture<?> repair(Assignment of, RolledBack refused) {
    String progress = work.at(PROGRESS, of.task());
    boolean isMissing = refused.because(Refusal.NO_NODE);
    if (!isMissing
        && !refused.because(Refusal.NODE_EXISTS)
        && !refused.because(Refusal.BAD_VERSION)) {
      refused.orThrow();
    }
    if (isMissing && refused.op().createsZnode()) {
      return work.ensureLayout();
    }
    if (refused.path().equals(progress)) {
      return isMissing
          ? work.ensureLayout()
              .thenCompose(
                  made -> check(of).create(progress, new byte[0], CreateMode.PERSISTENT).commit())
          : client.delete(progress, ANY);
    }
    boolean taskIsDeleted =
        refused.op() == OpCode.DELETE && refused.path().equals(work.at(TASKS, of.task()));
    return taskIsDeleted ? remove(of).commit() : null;
  }
}

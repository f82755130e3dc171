package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.compat.EtcdHosts.Program;
import conclave.harness.Sweep;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs random sequences of an operator's steps on etcd and on Conclave. Where a step asks for the
 * program, or avoids a situation, docs/operate/start-as-etcd.md or docs/operate/recovery.md has the
 * difference.
 */
@Tag("slow")
@Timeout(840)
class EtcdSequencesTest {
  private static final int STEPS = 8;
  private static final int MAX_MEMBERS = 4;

  private enum Step {
    ADD,
    ADD_LEARNER,
    PROMOTE,
    REMOVE,
    REPLACE,
    EMPTY,
    RESTART,
    RESTART_ALL,
    LOSE_QUORUM,
    SNAPSHOT,
    RESTORE,
    RESTORE_ELSEWHERE,
    FORCE,
    FOUND_AGAIN,
    CHANGE_SCHEME,
    CHANGE_SECOND_URL,
    CLEAR_ALARM,
    ROLL_BACK
  }

  @Test
  void membersHealthAndKeysAgree(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) {
    Sweep.run(Duration.ofMinutes(5), seed -> compare(seed, dir.resolve("seed" + seed)));
  }

  private static void compare(long seed, Path dir) throws Exception {
    Files.createDirectories(dir);
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try (EtcdOperator etcd = new EtcdOperator(dir.resolve("etcd"), Program.ETCD);
        EtcdOperator conclave = new EtcdOperator(dir.resolve("conclave"), Program.CONCLAVE)) {
      var reports =
          threads.invokeAll(List.of(new Sequence(etcd, seed), new Sequence(conclave, seed)));
      assertThat(reports.get(1).get()).containsExactlyElementsOf(reports.get(0).get());
    } finally {
      threads.shutdownNow();
    }
  }

  private static final class Sequence implements Callable<List<String>> {
    private final EtcdOperator operator;
    private final EtcdCluster cluster;
    private final SplittableRandom random;
    private final List<String> steps = new ArrayList<>();
    private final List<String> report = new ArrayList<>();

    Sequence(EtcdOperator operator, long seed) {
      this.operator = operator;
      this.cluster = operator.cluster;
      this.random = new SplittableRandom(seed);
    }

    @Override
    public List<String> call() {
      try {
        operator.useFlags(
            cluster.issuePeerCertificate()
                + " --auth-token-ttl=300 --experimental-enable-lease-checkpoint");
        operator.found(any(List.of(1, 2, 3, 3)), "first");
        operator.saveSnapshot();
        while (steps.size() < STEPS) {
          next();
        }
        System.out.println(operator.program + " " + steps);
        return report;
      } catch (Exception | AssertionError e) {
        throw new AssertionError(
            operator.program + " after " + steps + " in " + cluster.data(1).getParent(), e);
      }
    }

    private void next() throws Exception {
      Step step =
          hasLearner() && random.nextInt(3) == 0 ? Step.PROMOTE : any(List.of(Step.values()));
      List<Integer> fitting =
          IntStream.rangeClosed(1, MAX_MEMBERS).filter(each -> fits(step, each)).boxed().toList();
      if (!fitting.isEmpty()) {
        int member = any(fitting);
        steps.add(step + " " + member);
        Object clusterId = operator.header("cluster_id");
        perform(step, member);
        operator.write();
        report.addAll(operator.check());
        report.add(
            step + " keeps the cluster id: " + clusterId.equals(operator.header("cluster_id")));
      }
    }

    private boolean hasLearner() {
      return operator.voters().size() < operator.members().size();
    }

    private boolean fits(Step step, int member) {
      int voters = operator.voters().size();
      boolean exists = operator.members().contains(member);
      boolean votes = operator.voters().contains(member);
      return switch (step) {
        case ADD -> !exists;
        case ADD_LEARNER -> !exists && !hasLearner();
        case PROMOTE -> exists && !votes;
        case REMOVE -> exists && (!votes || voters > 1);
        case REPLACE -> exists && (!votes || voters > 2);
        case EMPTY -> votes && voters > 2;
        case LOSE_QUORUM -> votes && voters > 1;
        case FORCE -> votes && (voters > 1 || !hasLearner());
        case CHANGE_SCHEME, CHANGE_SECOND_URL -> votes;
        default -> exists;
      };
    }

    private void perform(Step step, int member) throws Exception {
      String token = "token" + steps.size();
      switch (step) {
        case ADD, ADD_LEARNER -> operator.add(member, step == Step.ADD_LEARNER);
        case PROMOTE -> operator.promote(member);
        case REMOVE -> operator.remove(member);
        case REPLACE -> operator.replace(member);
        case EMPTY -> empty(member);
        case RESTART -> operator.restart(member, "");
        case RESTART_ALL -> {
          operator.stopAll();
          operator.startAll();
        }
        case LOSE_QUORUM -> loseQuorum(member);
        case SNAPSHOT -> operator.saveSnapshot();
        case RESTORE -> operator.restore("etcdutl snapshot restore", random.nextBoolean(), token);
        case RESTORE_ELSEWHERE -> operator.restore(operator.ownRestore(), true, token);
        case FORCE -> {
          operator.forceNewCluster(member);
          operator.check();
          operator.restart(member, "");
        }
        case FOUND_AGAIN -> operator.found(3, token);
        case CHANGE_SCHEME ->
            operator.update(
                member, operator.peerUrls(member).stream().map(Sequence::withOtherScheme).toList());
        case CHANGE_SECOND_URL -> changeSecondUrl(member);
        case CLEAR_ALARM -> clearAlarm();
        case ROLL_BACK -> rollBack(member);
      }
    }

    private void empty(int member) throws Exception {
      cluster.kill(member);
      operator.deleteFolder(member);
      operator.start(member, "");
      if (operator.program == Program.ETCD) {
        // etcd exits, or stays outside its cluster.
        operator.replace(member);
      }
    }

    private void loseQuorum(int survivor) throws Exception {
      List<Integer> others = operator.voters().stream().filter(each -> each != survivor).toList();
      others.forEach(cluster::kill);
      cluster.await(
          "bad health", () -> cluster.page(survivor, "/health").contains("'health':'false'"));
      for (int member : others) {
        operator.start(member, "");
      }
    }

    private static String withOtherScheme(String url) {
      return url.startsWith("https") ? url.replace("https", "http") : url.replace("http", "https");
    }

    private void changeSecondUrl(int member) throws Exception {
      List<String> urls = operator.peerUrls(member);
      String second =
          cluster.hosts().expand(urls.get(0).replaceFirst("\\d+$", "{second" + member + "}"));
      operator.update(member, urls.size() > 1 ? urls.subList(0, 1) : List.of(urls.get(0), second));
    }

    private void clearAlarm() throws Exception {
      int first = operator.voters().get(0);
      String alarm = "{'action':'%s','alarm':'NOSPACE','memberID':'" + operator.id(first) + "'}";
      operator.call("maintenance/alarm", alarm.formatted("ACTIVATE"));
      report.add(cluster.page(first, "/health").strip());
      cluster.call(
          first, "kv/compaction", "{'revision':'%s'}".formatted(operator.header("revision")));
      cluster
          .hosts()
          .run("etcdctl", "defrag --command-timeout 60s --endpoints " + cluster.clientUrl(first));
      operator.call("maintenance/alarm", alarm.formatted("DEACTIVATE"));
    }

    /** Each program refuses the directory of the other, and leaves it intact. */
    private void rollBack(int member) throws Exception {
      cluster.use(operator.program == Program.ETCD ? Program.CONCLAVE : Program.ETCD);
      operator.restart(member, "");
      assertThat(cluster.awaitExit(member)).isNotZero();
      cluster.use(operator.program);
      operator.start(member, "");
    }

    private <T> T any(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }
  }
}

package conclave.launch.container;

import conclave.admin.MemberChanges;
import conclave.admin.connection.Target;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Node;
import conclave.client.RefusedException;
import conclave.launch.LaunchException;
import conclave.launch.container.RunPlan.Action;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.EnsembleMember;
import conclave.protocol.ErrorCode;
import conclave.protocol.MembershipText;
import conclave.protocol.Zxid;
import conclave.replica.LogPosition;
import conclave.server.ConclaveServer;
import conclave.server.Supervisor;
import conclave.server.admin.Assessment;
import conclave.server.admin.DaemonThreads;
import conclave.server.admin.ServerView;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out a pod's {@link RunPlan}, in its own thread. It opens a session only to change
 * something.
 */
final class PodSupervisor implements Supervisor {
  private static final Logger LOG = LoggerFactory.getLogger(PodSupervisor.class);
  private static final long PAUSE_MS = 1_000;
  private static final long SETTLED_PAUSE_MS = 3_000;

  /** A state that lasts for fewer rounds is part of an ordinary start or election. */
  private static final int LASTING_ROUNDS = 10;

  private static final Duration CHANGE_LIMIT = Duration.ofSeconds(10);

  private static final String ADVICE =
      "Start the pods that don't answer. If all answer and a majority of the volumes is lost, `conclave status` and the pods' logs print the chart's value recover; see docs/operate/recovery.md.";

  private final Pod pod;
  private final PodVolume volume;
  private final OtherPods others;
  private final PodTools tools;
  private volatile Assessment assessment;
  private RunPlan.Memory memory = RunPlan.Memory.NEW;
  private PeerWait peerWait = PeerWait.NEW;
  private int roundsWithSameWarnings;
  private int roundsNeedingRestart;
  private String lastFailure = "";

  PodSupervisor(PodVolume volume, OtherPods others, PodTools tools) throws IOException {
    this.pod = volume.pod();
    this.volume = volume;
    this.others = others;
    this.tools = tools;
    this.assessment =
        new Assessment(
            "this pod hasn't asked the other pods yet",
            List.of(),
            ADVICE,
            0,
            volume.state().running(false).details());
  }

  @Override
  public Assessment assessment() {
    return assessment;
  }

  @Override
  public void started(ConclaveServer server, Runnable stop) {
    DaemonThreads.named("conclave-pod").newThread(() -> run(server, stop)).start();
  }

  private void run(ConclaveServer server, Runnable stop) {
    try {
      while (roundsNeedingRestart < LASTING_ROUNDS) {
        Thread.sleep(round(server) ? SETTLED_PAUSE_MS : PAUSE_MS);
      }
      LOG.warn("This server can't get a leader as it was started. The pod starts it again.");
      stop.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether nothing is left to do. */
  private boolean round(ConclaveServer server) throws InterruptedException {
    try {
      RunPlan plan = plan(server);
      publish(plan);
      Action action = plan.action();
      roundsNeedingRestart = action == Action.RESTART ? roundsNeedingRestart + 1 : 0;
      if (action == Action.RAISE || action == Action.TAKE_SEAT) {
        change(plan).ifPresent(this::logOnce);
      }
      return plan.survey().own().hasLeader() && peerWait.hasEnded() && plan.warnings().isEmpty();
    } catch (IOException | LaunchException | RuntimeException e) {
      // The thread must outlast any failure, because the pod's readiness depends on it.
      logOnce(e instanceof ConclaveException ? String.valueOf(e.getMessage()) : e.toString());
      return true;
    }
  }

  private RunPlan plan(ConclaveServer server) throws IOException {
    ServerView view = server.view();
    // First, so that everything else is at least as recent as the server's synchronisation.
    boolean isServing = view.isServing() && !view.isReadOnly();
    LogPosition logged = view.position();
    long zxid = logged == null ? view.lastProcessedZxid() : logged.lastZxid();
    long epoch = logged == null ? Zxid.epoch(zxid) : logged.currentEpoch();
    PodState own =
        volume.state().withData(PodVolume.text(view.ensembleId()), epoch, zxid).running(isServing);
    WantedVoters recorded = WantedVoters.parse(server.data(WantedVoters.PATH), own.ensembleId());
    List<Integer> ids =
        Stream.concat(pod.others().stream(), own.voters().stream())
            .filter(id -> id != pod.id() && id <= Math.max(pod.replicas(), Pod.MAX_PODS))
            .distinct()
            .toList();
    Map<Integer, PodState> answers = others.ask(ids);
    Set<Integer> reached = isServing ? reachedServers(view) : Set.of();
    PodSurvey survey =
        new PodSurvey(pod, view.mode().equals("leader") ? own.hearing(reached) : own, answers);
    updatePeerWait(survey, reached);
    memory = memory.after(survey, recorded);
    return new RunPlan(survey, recorded, memory);
  }

  /** Returns none if the replica doesn't answer, for example while it waits for its disk. */
  private static Set<Integer> reachedServers(ServerView view) {
    return view
        .reachedServers()
        .completeOnTimeout(Set.of(), PAUSE_MS, TimeUnit.MILLISECONDS)
        .join()
        .stream()
        .map(Long::intValue)
        .collect(Collectors.toSet());
  }

  private void updatePeerWait(PodSurvey survey, Set<Integer> reached) {
    PeerWait before = peerWait;
    peerWait = before.after(survey, reached, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    if (peerWait.equals(before) || peerWait.unreached().isEmpty()) {
      return;
    }
    if (peerWait.hasEnded()) {
      LOG.warn(
          "This pod becomes ready without having reached {}. Check those pods, cluster DNS and network policies.",
          peerWait.unreached());
    } else {
      LOG.info("Not ready: {}.", peerWait.unready().orElseThrow());
    }
  }

  private void publish(RunPlan plan) {
    List<String> warnings = plan.warnings();
    roundsWithSameWarnings =
        warnings.equals(assessment.warnings()) ? roundsWithSameWarnings + 1 : 0;
    if (roundsWithSameWarnings == LASTING_ROUNDS) {
      warnings.forEach(LOG::warn);
    }
    assessment =
        new Assessment(
            plan.unready().or(peerWait::unready).orElse(null),
            warnings,
            ADVICE,
            plan.wantedVoters(),
            plan.survey().own().details());
  }

  /** Returns the reason if the change wasn't completed. */
  private Optional<String> change(RunPlan plan) throws LaunchException, InterruptedException {
    Target servers = tools.servers();
    String ensembleId = plan.survey().own().ensembleId();
    // Another pod could belong to another ensemble.
    Target self = servers.at(pod.host(pod.id()) + ":" + servers.listed().get(0).port());
    try (ConclaveClient client = self.connect().join()) {
      client.blocking().sync("/");
      Optional<Node> node = client.blocking().await(client.getData(WantedVoters.PATH)).value();
      if (!WantedVoters.parse(node.map(Node::data).orElse(null), ensembleId)
          .equals(plan.recorded())) {
        return Optional.empty();
      }
      if (plan.action() == Action.TAKE_SEAT) {
        return new MemberChanges(client, self, LOG::info).add(ownLine(), CHANGE_LIMIT);
      }
      // If another pod or a job is faster, the next round reads its record.
      byte[] raised = plan.raised().toBytes(ensembleId);
      if (node.isPresent()) {
        client.blocking().setData(WantedVoters.PATH, raised, node.get().stat().version());
      } else {
        client.blocking().create(WantedVoters.PATH, raised, CreateMode.PERSISTENT, Acl.READ_ONLY);
      }
      return Optional.empty();
    } catch (RefusedException e) {
      if (e.error() == ErrorCode.NODE_EXISTS || e.error() == ErrorCode.BAD_VERSION) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private EnsembleMember ownLine() {
    return MembershipText.parse("server." + pod.id() + "=" + pod.line(pod.id()))
        .members()
        .values()
        .iterator()
        .next();
  }

  private void logOnce(String failure) {
    if (!failure.equals(lastFailure)) {
      LOG.warn("This pod can't check or change its membership, and keeps trying: {}", failure);
    }
    lastFailure = failure;
  }
}

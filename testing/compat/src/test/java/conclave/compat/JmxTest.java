package conclave.compat;

import static conclave.compat.JmxAttributes.ELECTION;
import static conclave.compat.JmxAttributes.ENSEMBLE;
import static conclave.compat.JmxAttributes.FOLLOWER;
import static conclave.compat.JmxAttributes.LEADER;
import static conclave.compat.JmxAttributes.OBSERVER;
import static conclave.compat.JmxAttributes.OTHER_MEMBER;
import static conclave.compat.JmxAttributes.SERVER;
import static conclave.compat.JmxAttributes.THIS_MEMBER;
import static conclave.compat.JmxAttributes.TREE;
import static java.lang.invoke.MethodType.methodType;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.management.InstanceNotFoundException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The names, attributes, types and values of the JMX beans, as an exporter reads them. */
@Tag("full")
@Timeout(600)
final class JmxTest {
  /** Different values, so that an attribute can't show another setting unnoticed. */
  private static final List<Setting> SETTINGS =
      List.of(
          new Setting("TickTime", "tickTime", 501),
          new Setting("MinSessionTimeout", "minSessionTimeout", 1002),
          new Setting("MaxSessionTimeout", "maxSessionTimeout", 120_003),
          new Setting("MaxClientCnxnsPerHost", "maxClientCnxns", 104),
          new Setting("MaxCnxns", "maxCnxns", 105),
          new Setting("LargeRequestMaxBytes", "largeRequestMaxBytes", 10_000_006),
          new Setting("LargeRequestThreshold", "largeRequestThreshold", 100_007),
          new Setting("FlushDelay", "flushDelay", 8L),
          new Setting("MaxWriteQueuePollTime", "maxWriteQueuePollTime", 9L),
          new Setting("MaxBatchSize", "maxBatchSize", 110),
          new Setting("ConnectionMaxTokens", "connection_throttle_tokens", 1011),
          new Setting("ConnectionTokenFillTime", "connection_throttle_fill_time", 12),
          new Setting("ConnectionTokenFillCount", "connection_throttle_fill_count", 113),
          new Setting("ConnectionFreezeTime", "connection_throttle_freeze_time", 114),
          new Setting("ConnectionDropIncrease", "connection_throttle_drop_increase", 0.015),
          new Setting("ConnectionDropDecrease", "connection_throttle_drop_decrease", 0.016),
          new Setting("ConnectionDecreaseRatio", "connection_throttle_decrease_ratio", 0.5),
          new Setting("RequestThrottleLimit", "request_throttle_max_requests", 117),
          new Setting("RequestThrottleStallTime", "request_throttle_stall_time", 118),
          new Setting("ThrottledOpWaitTime", "throttled_op_wait_time", 100_019),
          new Setting("RequestThrottleDropStale", "request_throttle_drop_stale", false),
          new Setting("RequestStaleLatencyCheck", "request_stale_latency_check", true));

  private record Setting(String attribute, String key, Object value) {}

  static List<Target> targets() {
    return Target.selected();
  }

  @ParameterizedTest
  @MethodSource("targets")
  void standaloneServerShowsItsSettingsAndTraffic(Target target) throws Exception {
    ServerSpec spec = JmxClient.withPort(ServerSpec.standard());
    for (Setting setting : SETTINGS) {
      spec = spec.with(setting.key(), setting.value().toString());
    }
    try (ServerProcess server = ServerProcess.start(target, spec);
        JmxClient jmx = new JmxClient(server);
        Wire wire = Wire.session(server)) {
      String bean = "name0=StandaloneServer_port" + server.port();
      String tree = bean + ",name1=InMemoryDataTree";
      assertBeans(server, Map.of(bean, SERVER, tree, TREE));
      for (Setting setting : SETTINGS) {
        assertThat(jmx.read(bean, setting.attribute()))
            .as("%s", setting)
            .isEqualTo(setting.value());
      }
      assertThat(jmx.read(bean, "JuteMaxBufferSize")).isEqualTo(0xfffff);
      assertThat(jmx.read(bean, "ClientPort")).isEqualTo(Integer.toString(server.port()));
      assertThat(jmx.read(bean, "SecureClientPort")).isEqualTo("");
      assertThat(jmx.read(bean, "SecureClientAddress")).isEqualTo("");
      assertThat(server.word("srvr")).contains("version: " + jmx.read(bean, "Version") + "\n");
      assertThat((String) jmx.read(bean, "StartTime"))
          .matches("\\w{3} \\w{3} \\d\\d \\d\\d:\\d\\d:\\d\\d \\S+ \\d{4}");
      assertThat(jmx.read(tree, "NodeCount")).isEqualTo(5);

      long received = (long) jmx.read(bean, "PacketsReceived");
      wire.ok(Requests.create("/a", new byte[1000], 0));
      wire.ok(Requests.getData("/a", true));
      eventually(() -> {
        assertThat(jmx.read(tree, "NodeCount")).isEqualTo(6);
        assertThat(jmx.read(tree, "WatchCount")).isEqualTo(1);
        assertThat(jmx.read(tree, "LastZxid")).isEqualTo("0x2");
        assertThat(jmx.read(bean, "PacketsReceived")).isEqualTo(received + 2);
        assertThat(jmx.read(bean, "NumAliveConnections")).isEqualTo(1L);
        assertThat(jmx.read(bean, "OutstandingRequests")).isEqualTo(0L);
        assertThat((int) jmx.read(bean, "MaxClientResponseSize")).isBetween(1000, 1200);
        assertThat((long) jmx.read(bean, "TxnLogElapsedSyncTime")).isNotNegative();
        assertThat((long) jmx.read(bean, "LogDirSize")).isPositive();
      });
    }
  }

  static List<Mix> mixes() {
    return Mix.selected("AAA+A", "CCC+C");
  }

  @ParameterizedTest
  @MethodSource("mixes")
  void namesFollowRolesAndMembers(Mix mix) throws Exception {
    ServerSpec spec =
        Ensemble.spec().with("reconfigEnabled", "true").property("readonlymode.enabled", "true");
    try (Ensemble ensemble = Ensemble.start(mix, sid -> JmxClient.withPort(spec))) {
      List<Integer> all = ensemble.ids();
      assertBeans(ensemble.server(1), serving(1, all, "Follower", FOLLOWER));
      assertBeans(ensemble.server(3), serving(3, all, "Leader", LEADER));
      assertBeans(ensemble.server(4), serving(4, all, "Observer", OBSERVER));
      assertMembers(ensemble, 1, "following", 3, all);
      assertMembers(ensemble, 3, "leading", 3, all);
      assertMembers(ensemble, 4, "observing", 3, all);

      ensemble.server(3).kill();
      int leader = ensemble.leader();
      assertBeans(ensemble.server(leader), serving(leader, all, "Leader", LEADER));

      List<Integer> rest = List.of(1, 2, 4);
      try (Wire wire = ensemble.superUser(leader)) {
        wire.ok(Requests.reconfig(null, "3", null, -1));
      }
      assertBeans(ensemble.server(leader), serving(leader, rest, "Leader", LEADER));
      assertMembers(ensemble, leader, "leading", leader, rest);

      ensemble.server(ensemble.follower()).kill();
      Map<String, JmxAttributes> alone = serving(leader, rest, "ReadOnlyServer", SERVER);
      alone.put(replica(leader, leader) + ",name2=LeaderElection", ELECTION);
      assertBeans(ensemble.server(leader), alone);
      try (JmxClient jmx = new JmxClient(ensemble.server(leader))) {
        assertThat(jmx.read(replica(leader, leader), "State")).isEqualTo("leaderelection");
      }
    }
  }

  @ParameterizedTest
  @MethodSource("targets")
  void memberThatNeverHadALeaderShowsTheElection(Target target) throws Exception {
    Mix mix = new Mix(List.of(target, target, target), List.of());
    try (Ensemble ensemble = Ensemble.prepare(mix, JmxClient.withPort(Ensemble.spec()))) {
      ServerProcess server = ensemble.server(1);
      server.launch();
      Map<String, JmxAttributes> beans = members(1, ensemble.ids());
      beans.put(replica(1, 1) + ",name2=LeaderElection", ELECTION);
      assertBeans(server, beans);
    }
  }

  private static String ensembleOf(int sid) {
    return "name0=ReplicatedServer_id" + sid;
  }

  private static String replica(int sid, int member) {
    return ensembleOf(sid) + ",name1=replica." + member;
  }

  private static Map<String, JmxAttributes> members(int sid, List<Integer> members) {
    Map<String, JmxAttributes> beans = new TreeMap<>(Map.of(ensembleOf(sid), ENSEMBLE));
    members.forEach(id -> beans.put(replica(sid, id), id == sid ? THIS_MEMBER : OTHER_MEMBER));
    return beans;
  }

  private static Map<String, JmxAttributes> serving(
      int sid, List<Integer> members, String role, JmxAttributes attributes) {
    Map<String, JmxAttributes> beans = members(sid, members);
    String bean = replica(sid, sid) + ",name2=" + role;
    beans.put(bean, attributes);
    beans.put(bean + ",name3=InMemoryDataTree", TREE);
    return beans;
  }

  /** Waits until the server has exactly these beans, besides ZooKeeper's for connections. */
  private static void assertBeans(ServerProcess server, Map<String, JmxAttributes> expected) {
    eventually(() -> {
      try (JmxClient jmx = new JmxClient(server)) {
        Set<String> names = jmx.names();
        names.removeIf(name -> server.target().isApache() && name.contains("Connections,"));
        assertThat(names).containsExactlyInAnyOrderElementsOf(expected.keySet());
        for (String name : names) {
          assertAttributes(jmx, name, expected.get(name), server.target());
        }
      }
    });
  }

  private static void assertAttributes(
      JmxClient jmx, String bean, JmxAttributes expected, Target target) throws Exception {
    MBeanInfo info = jmx.info(bean);
    Map<String, String> types = new TreeMap<>();
    for (MBeanAttributeInfo attribute : info.getAttributes()) {
      types.put(attribute.getName(), attribute.getType());
      Class<?> actual = jmx.read(bean, attribute.getName()).getClass();
      assertThat(methodType(actual).unwrap().returnType().getName())
          .as("%s of %s", attribute.getName(), bean)
          .isEqualTo(attribute.getType());
    }
    assertThat(types).as(bean).isEqualTo(expected.typesIn(target));
    if (!target.isApache()) {
      assertThat(info.getOperations()).isEmpty();
      assertThat(info.getAttributes()).noneMatch(MBeanAttributeInfo::isWritable);
    }
  }

  private static void assertMembers(
      Ensemble ensemble, int sid, String state, int leader, List<Integer> members)
      throws Exception {
    try (JmxClient jmx = new JmxClient(ensemble.server(sid))) {
      // One of the members is an observer.
      assertThat(jmx.read(ensembleOf(sid), "QuorumSize")).isEqualTo(members.size() - 1);
      assertThat(jmx.read(ensembleOf(sid), "Name")).isEqualTo("ReplicatedServer_id" + sid);
      assertThat(jmx.read(ensembleOf(sid), "SyncLimit")).isEqualTo(Ensemble.SYNC_LIMIT);
      for (int member : members) {
        String bean = replica(sid, member);
        assertThat(jmx.read(bean, "Name")).isEqualTo("replica." + member);
        assertThat(jmx.read(bean, "Leader")).as(bean).isEqualTo(member == leader);
        assertThat(jmx.read(bean, "LearnerType"))
            .isEqualTo(ensemble.mix().isObserver(member) ? "OBSERVER" : "PARTICIPANT");
        assertThat(jmx.read(bean, "QuorumAddress"))
            .isEqualTo("127.0.0.1:" + ensemble.quorumAddress(member).getPort());
        assertThat(jmx.read(bean, "ElectionAddress"))
            .isEqualTo("127.0.0.1:" + ensemble.electionAddress(member).getPort());
      }
      String self = replica(sid, sid);
      assertThat(jmx.read(self, "State")).isEqualTo(state);
      assertThat(jmx.read(self, "PartOfEnsemble")).isEqualTo(true);
      assertThat(jmx.read(self, "ElectionType")).isEqualTo(3);
      assertThat((String) jmx.read(self, "ClientAddress"))
          .endsWith(":" + ensemble.server(sid).port());
      String configuration = (String) jmx.read(self, "QuorumSystemInfo");
      assertThat(configuration)
          .hasLineCount(members.size() + 1)
          .endsWith("version=" + Long.toHexString((long) jmx.read(self, "ConfigVersion")));
    }
  }

  /** Repeats assertions while the server starts, or replaces a bean. */
  private static void eventually(ThrowingRunnable assertions) {
    Awaitility.await()
        .atMost(Ensemble.LIMIT)
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsMatching(
            e -> e instanceof IOException || e instanceof InstanceNotFoundException)
        .untilAsserted(assertions);
  }
}

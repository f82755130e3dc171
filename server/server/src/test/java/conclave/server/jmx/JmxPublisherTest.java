package conclave.server.jmx;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import conclave.server.admin.ServerMetrics;
import conclave.server.admin.ServerView;
import conclave.server.admin.ServerView.LeaderView;
import conclave.server.admin.ServerView.MemberView;
import conclave.server.config.ServerConfig;
import conclave.server.config.ZooCfg;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MBeanServerDelegate;
import javax.management.MBeanServerFactory;
import javax.management.MBeanServerNotification;
import javax.management.ObjectName;
import javax.management.ReflectionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code JmxTest} in {@code compat} compares real servers with ZooKeeper's. */
final class JmxPublisherTest {
  private static final String DOMAIN = "org.apache.ZooKeeperService:";
  private static final String STANDALONE = "name0=StandaloneServer_port2181";
  private static final String ENSEMBLE = "name0=ReplicatedServer_id1";
  private static final String SELF = ENSEMBLE + ",name1=replica.1";
  private static final String SECOND = ENSEMBLE + ",name1=replica.2";
  private static final String THIRD = ENSEMBLE + ",name1=replica.3";
  private static final String TREE = ",name3=InMemoryDataTree";
  private static final String MEMBERS =
      "server.1=a:2888:3888\nserver.2=b:2888:3888;2182\nserver.3=[::1]:2889:3889\n";

  /** The results of the view's methods, by their names. */
  private final Map<String, Object> results = new ConcurrentHashMap<>();

  private final ServerView view =
      (ServerView)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {ServerView.class},
              (proxy, method, arguments) -> results.get(method.getName()));
  private final MBeanServer server = MBeanServerFactory.newMBeanServer();
  private final List<JmxPublisher> publishers = new ArrayList<>();
  @TempDir private Path dir;

  @BeforeEach
  void beStandalone() {
    results.put("config", ServerConfig.embeddedDefault(dir, 2181));
    results.put("metrics", new ServerMetrics());
    results.put("mode", "standalone");
    results.put("isServing", true);
    results.put("clientPort", 2181);
  }

  @AfterEach
  void stop() {
    publishers.forEach(JmxPublisher::stop);
  }

  @Test
  void standaloneServerHasCurrentValuesUntilItStops() throws Exception {
    String tree = STANDALONE + ",name1=InMemoryDataTree";
    JmxPublisher publisher = publish();
    awaitNames(STANDALONE, tree);

    results.put("lastProcessedZxid", 0x1_0000_002aL);
    assertThat(read(tree, "LastZxid")).isEqualTo("0x10000002a");
    assertThat(read(STANDALONE, "MinClientResponseSize")).isEqualTo(-1);

    publisher.stop();
    awaitNames();
  }

  @Test
  void nothingCanBeSetOrInvoked() throws Exception {
    publish();
    awaitNames(STANDALONE, STANDALONE + ",name1=InMemoryDataTree");
    ObjectName bean = name(STANDALONE);
    Attribute tick = new Attribute("TickTime", 1);

    assertThatThrownBy(() -> server.setAttribute(bean, tick))
        .isInstanceOf(AttributeNotFoundException.class)
        .hasMessageContaining("read-only");
    assertThat(server.setAttributes(bean, new AttributeList(List.of(tick)))).isEmpty();
    assertThatThrownBy(() -> server.invoke(bean, "resetStatistics", null, null))
        .isInstanceOf(ReflectionException.class);
    assertThatThrownBy(() -> read(STANDALONE, "Other"))
        .isInstanceOf(AttributeNotFoundException.class);
    assertThat(server.getAttributes(bean, new String[] {"Other", "TickTime"}))
        .containsExactly(new Attribute("TickTime", 2000));
  }

  @Test
  void namesFollowTheRole() throws Exception {
    configure(MEMBERS);
    become("looking", -1, false);
    publish();
    awaitRole("LeaderElection");
    assertThat(read(SELF, "State")).isEqualTo("leaderelection");
    assertThat(read(SELF, "Leader")).isEqualTo(false);

    become("follower", 3, false);
    awaitRole("Follower");
    become("follower", 3, true);
    awaitRole("Follower", "Follower" + TREE);
    assertThat(read(SELF + ",name2=Follower", "QuorumAddress")).isEqualTo("[::1]:2889");
    assertThat(read(THIRD, "Leader")).isEqualTo(true);

    become("leader", 1, true);
    awaitRole("Leader", "Leader" + TREE);
    assertThat(read(SELF + ",name2=Leader", "MinProposalSize")).isEqualTo(20);
    assertThat(read(SELF, "Tick")).isEqualTo(3);

    become("read-only", -1, true);
    awaitRole("LeaderElection", "ReadOnlyServer", "ReadOnlyServer" + TREE);
  }

  @Test
  void theOldRoleIsRemovedBeforeTheNewOneAppears() throws Exception {
    configure(MEMBERS);
    become("follower", 3, false);
    BeanRegistry registry = new BeanRegistry(server);
    registry.update(BeanNames.current(view));
    List<String> changed = new CopyOnWriteArrayList<>();
    server.addNotificationListener(
        MBeanServerDelegate.DELEGATE_NAME,
        (event, unused) ->
            changed.add(((MBeanServerNotification) event).getMBeanName().getKeyProperty("name2")),
        null,
        null);

    become("leader", 1, false);
    registry.update(BeanNames.current(view));

    assertThat(changed).containsExactly("Follower", "Leader");
  }

  @Test
  void beansOfAnEndedRoleOrARemovedMemberRemainReadable() throws Exception {
    configure(MEMBERS);
    become("leader", 1, true);
    new BeanRegistry(server).update(BeanNames.current(view));

    become("looking", -1, false);
    configure("server.1=a:2888:3888\nserver.2=b:2888:3888\n");

    assertThat(read(SELF + ",name2=Leader", "LastProposalSize")).isEqualTo(-1);
    assertThat(read(THIRD, "ElectionAddress")).isEqualTo("[::1]:3889");
  }

  @Test
  void beansFollowTheMembers() throws Exception {
    configure(MEMBERS);
    become("looking", -1, false);
    publish();
    awaitRole("LeaderElection");
    assertThat(read(SECOND, "ClientAddress")).isEqualTo("0.0.0.0:2182");
    assertThat(read(THIRD, "ClientAddress")).isEqualTo("");

    configure("server.1=a:2888:3888\nserver.2=c:1:2:observer\nserver.4=d:2888:3888\n");
    String election = SELF + ",name2=LeaderElection";
    awaitNames(ENSEMBLE, SELF, SECOND, ENSEMBLE + ",name1=replica.4", election);
    assertThat(read(SECOND, "QuorumAddress")).isEqualTo("c:1");
    assertThat(read(SECOND, "LearnerType")).isEqualTo("OBSERVER");
    assertThat(read(SELF, "PartOfEnsemble")).isEqualTo(true);

    var onlySecond = new TreeMap<>(view.config().ensemble().servers().subMap(2L, 3L));
    results.put(
        "config",
        view.config()
            .withMembers(onlySecond, Collections.emptySortedMap(), Collections.emptySortedMap()));
    awaitNames(ENSEMBLE, SELF, SECOND, election);
    assertThat(read(SELF, "PartOfEnsemble")).isEqualTo(false);
  }

  @Test
  void anObserverDoesNotReportItsFollowerAsTheLeader() throws Exception {
    configure(
        MEMBERS.replace("a:2888:3888", "a:2888:3888:observer")
            + "peerType=observer\nobserverMasterPort=2191\n");
    become("observer", 2, true);
    publish();
    awaitRole("Observer", "Observer" + TREE);

    assertThat(read(SELF + ",name2=Observer", "LearnerMaster")).isEqualTo("b:2888");
    assertThat(read(SECOND, "Leader")).isEqualTo(false);
  }

  @Test
  void aNameInUseIsRegisteredWhenItIsFree() throws Exception {
    ObjectName tree = name(STANDALONE + ",name1=InMemoryDataTree");
    server.registerMBean(new ReadOnlyBean.Builder().build("another program's"), tree);
    publish();
    awaitNames(STANDALONE, tree.getKeyPropertyListString());

    server.unregisterMBean(tree);

    awaitNames(STANDALONE, tree.getKeyPropertyListString());
    assertThat(server.getMBeanInfo(tree).getAttributes()).hasSize(3);
  }

  private JmxPublisher publish() {
    JmxPublisher publisher = JmxPublisher.start(view, () -> server, 1);
    publishers.add(publisher);
    return publisher;
  }

  private void configure(String members) throws Exception {
    Files.writeString(dir.resolve("myid"), "1");
    String common = "clientPort=2181\ntickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir=" + dir;
    results.put("config", ZooCfg.parse(common + "\n" + members, Map.of()));
  }

  private void become(String mode, long leaderId, boolean isServing) {
    LeaderView leader =
        mode.equals("leader") ? new LeaderView(2, 2, 0, 0, 0, 0, 0, 30, 20, 40, 7_000) : null;
    var self = Objects.requireNonNull(view.config().ensemble().servers().get(1L));
    results.put("member", new MemberView(self, 3, "", mode, leaderId, leader, null));
    results.put("isServing", isServing);
    results.put("mode", mode);
  }

  private void awaitRole(String... roles) {
    awaitNames(
        Stream.concat(
                Stream.of(ENSEMBLE, SELF, SECOND, THIRD),
                Stream.of(roles).map(role -> SELF + ",name2=" + role))
            .toArray(String[]::new));
  }

  private void awaitNames(String... names) {
    await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(2))
        .untilAsserted(() ->
            assertThat(server.queryNames(name("*"), null))
                .map(ObjectName::getKeyPropertyListString)
                .containsExactlyInAnyOrder(names));
  }

  private Object read(String bean, String attribute) throws JMException {
    return server.getAttribute(name(bean), attribute);
  }

  private static ObjectName name(String keys) throws JMException {
    return new ObjectName(DOMAIN + keys);
  }
}

package conclave.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Servers that start during a reconfiguration complete it, or move to the new addresses that it
 * assigns.
 */
@Timeout(600)
final class ReconfigRecoveryTest extends ThreeOfFive {
  private static final long OLD = 0x100000000L;
  private static final long NEW = 0x200000000L;

  static List<Mix> mixes() {
    return Mix.selected("CCCCC", "AAAAA");
  }

  /** Only servers 3 and 4 run, and one of them must learn that it has become a voter. */
  @ParameterizedTest
  @MethodSource("mixes")
  void observerLearnsFromAnUnknownServerThatItIsAVoter(Mix mix) throws Exception {
    Ensemble ensemble = prepare(mix, true);
    List<String> next = List.of(voter(ensemble, 3), voter(ensemble, 4));
    launch(ensemble, 3, OLD, twoVotersAndAnObserver(ensemble), List.of());
    launch(ensemble, 4, NEW, next, List.of());
    awaitMembers(ensemble, List.of(3, 4), next);
  }

  /**
   * The pending configuration needs the vote of a server that is an observer in the current one.
   */
  @ParameterizedTest
  @MethodSource("mixes")
  @Tag("slow")
  void observerVotesForThePendingConfigurationThatMakesItAVoter(Mix mix) throws Exception {
    Ensemble ensemble = prepare(mix, true);
    List<String> current = twoVotersAndAnObserver(ensemble);
    List<String> next = List.of(voter(ensemble, 3), voter(ensemble, 4));
    runFor(ensemble, current, 3);
    for (int sid = 1; sid <= 3; sid++) {
      launch(ensemble, sid, OLD, current, next);
    }
    List<String> joining = new ArrayList<>(current);
    joining.add(next.get(1));
    launch(ensemble, 4, 0, joining, List.of());
    awaitMembers(ensemble, List.of(3, 4), next);
  }

  /** All addresses change, too. */
  @ParameterizedTest
  @MethodSource("mixes")
  @Tag("slow")
  void pendingConfigurationCanReplaceAllVoters(Mix mix) throws Exception {
    Ensemble ensemble = prepare(mix, true);
    List<String> current = List.of(voter(ensemble, 1), voter(ensemble, 2));
    runFor(ensemble, current, 2);
    ensemble.move(1);
    ensemble.move(2);
    List<Integer> clientPorts = List.of(FreePorts.next(), FreePorts.next());
    List<String> next =
        List.of(
            withClientPort(observer(ensemble, 1), clientPorts.get(0)),
            withClientPort(observer(ensemble, 2), clientPorts.get(1)),
            voter(ensemble, 3),
            voter(ensemble, 4),
            voter(ensemble, 5));
    for (int sid = 1; sid <= 2; sid++) {
      launch(ensemble, sid, OLD, current, next);
    }
    for (int sid = 3; sid <= 5; sid++) {
      List<String> joining = new ArrayList<>(current);
      joining.add(next.get(sid - 1));
      launch(ensemble, sid, 0, joining, List.of());
    }
    awaitMembers(ensemble, List.of(3, 4, 5), next);
    Ensemble.await(
        "servers 1 and 2 have their new client ports",
        () -> clientPorts.stream().allMatch(ReconfigRecoveryTest::isOpen));
  }

  /** One voter is stopped. Later both observers are stopped, and two voters are a quorum. */
  @ParameterizedTest
  @MethodSource("mixes")
  void allPortsCanChange(Mix mix) throws Exception {
    Ensemble ensemble = prepare(mix, true);
    List<Integer> all = List.of(1, 2, 3, 4, 5);
    all.forEach(sid -> ensemble.launchAmong(sid, all));
    ensemble.awaitServing();
    ensemble.awaitFollowers(4);
    ensemble.server(3).stop();
    all.forEach(ensemble::move);
    List<String> next =
        List.of(
            voter(ensemble, 1),
            voter(ensemble, 2),
            voter(ensemble, 3),
            observer(ensemble, 4),
            observer(ensemble, 5));
    Request request = Requests.reconfig(null, null, String.join(",", next), -1);
    Ensemble.await(
        "the reconfiguration",
        () -> {
          try (Wire wire = ensemble.superUser(ensemble.leader())) {
            return wire.call(request).err() == 0;
          } catch (IOException e) {
            // The leader steps down, possibly before it has answered.
            return ensemble.reportedMembers(1).equals(next);
          }
        });
    awaitMembers(ensemble, List.of(1, 2, 4, 5), next);
    ensemble.server(4).stop();
    ensemble.server(5).stop();
    Ensemble.await(
        "a write",
        () -> {
          try (Wire wire = Wire.session(ensemble.server(1))) {
            return wire.call(Requests.create("/after")).err() == 0;
          } catch (IOException e) {
            return false;
          }
        });
  }

  @ParameterizedTest
  @MethodSource("mixes")
  @Tag("slow")
  void clientPortOfAFollowerCanChange(Mix mix) throws Exception {
    Ensemble ensemble = threeOf(mix, true);
    int follower = ensemble.follower();
    int port = FreePorts.next();
    String moved = withClientPort(voter(ensemble, follower), port);
    try (Wire stays = Wire.session(ensemble.server(follower));
        Wire wire = ensemble.superUser(ensemble.leader())) {
      assertThat(wire.call(Requests.reconfig(moved, null, null, -1)).err()).isZero();
      Ensemble.await("the new port is open", () -> isOpen(port));
      Ensemble.await("the old port is closed", () -> !isOpen(ensemble.server(follower).port()));
      stays.ok(Requests.create("/stays"));
    }
  }

  private static boolean isOpen(int port) {
    try (var socket = new java.net.Socket("127.0.0.1", port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  private static String voter(Ensemble ensemble, int sid) {
    return ensemble.memberLine(sid);
  }

  private static String observer(Ensemble ensemble, int sid) {
    return ensemble.memberLine(sid).replace(":participant;", ":observer;");
  }

  private static String withClientPort(String member, int port) {
    return member.replaceFirst("[0-9]+$", Integer.toString(port));
  }

  private static List<String> twoVotersAndAnObserver(Ensemble ensemble) {
    return List.of(voter(ensemble, 1), voter(ensemble, 2), observer(ensemble, 3));
  }

  /** Runs an ensemble with these members briefly, so that its servers have a common history. */
  private static void runFor(Ensemble ensemble, List<String> members, int count)
      throws IOException {
    List<Integer> sids = IntStream.rangeClosed(1, count).boxed().toList();
    for (int sid : sids) {
      launch(ensemble, sid, OLD, members, List.of());
    }
    ensemble.awaitServing();
    try (Wire wire = Wire.session(ensemble.server(1))) {
      wire.ok(Requests.create("/before"));
      wire.endSession();
    }
    sids.forEach(sid -> ensemble.server(sid).stop());
  }

  /**
   * Starts a server with the files that an interrupted reconfiguration leaves.
   *
   * @param next the members of a pending configuration; empty for none
   */
  private static void launch(
      Ensemble ensemble, int sid, long version, List<String> members, List<String> next)
      throws IOException {
    Path home = ensemble.server(sid).home();
    Path dynamic = home.resolve("zoo.cfg.dynamic." + Long.toHexString(version));
    Files.writeString(dynamic, String.join("\n", members) + "\n", UTF_8);
    if (!next.isEmpty()) {
      Files.writeString(
          home.resolve("zoo.cfg.dynamic.next"),
          String.join("\n", next) + "\nversion=" + Long.toHexString(NEW) + "\n",
          UTF_8);
    }
    String common =
        ensemble.server(sid).spec().config().entrySet().stream()
            .filter(entry -> !entry.getKey().startsWith("server."))
            .map(entry -> entry.getKey() + "=" + entry.getValue() + "\n")
            .collect(Collectors.joining());
    Files.writeString(
        home.resolve("zoo.cfg"),
        common + "dataDir=" + home.resolve("data") + "\ndynamicConfigFile=" + dynamic + "\n",
        UTF_8);
    ensemble.server(sid).relaunch();
  }

  private static void awaitMembers(Ensemble ensemble, List<Integer> sids, List<String> members) {
    for (int sid : sids) {
      Ensemble.await(
          "server " + sid + " knows " + members,
          () -> ensemble.reportedMembers(sid).stream().sorted().toList().equals(members));
    }
  }
}

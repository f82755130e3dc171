package conclave.simulator;

import conclave.protocol.ElectionGreeting;
import conclave.protocol.HostPort;
import conclave.replica.PeerListener;
import conclave.replica.peers.ElectionPeers;
import conclave.replica.peers.ElectionSockets;
import conclave.replica.peers.PeerRuntime;
import conclave.replica.peers.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The sockets and timers of a server's {@link ElectionPeers}. */
final class ElectionLinks implements ElectionSockets, PeerRuntime {
  static final Object PORT = "election";

  final ElectionPeers peers;

  private final SimulatedHost host;
  private final SplittableRandom random;
  private final List<ElectionLink> links = new ArrayList<>();

  ElectionLinks(SimulatedHost host, SplittableRandom random) {
    this.host = host;
    this.random = random;
    this.peers =
        new ElectionPeers(
            new ElectionPeers.Settings(
                host.member.sid(),
                (int) (Network.CONNECT_TIMEOUT_US / Scheduler.MS),
                (int) host.ensemble.mutation().redialMs()),
            listed(),
            this,
            this);
  }

  private SortedMap<Long, ElectionPeers.Listed> listed() {
    SortedMap<Long, ElectionPeers.Listed> all = new TreeMap<>();
    Stream.concat(
            Stream.ofNullable(host.member.nextConfiguration()),
            Stream.of(host.member.configuration()))
        .flatMap(each -> each.config().members().values().stream())
        .forEach(member ->
            all.put(
                member.serverId(),
                new ElectionPeers.Listed(
                    member.addresses().stream()
                        .map(at -> new HostPort(at.host(), at.electionPort()))
                        .toList(),
                    member.observer())));
    return all;
  }

  /** Returns the route to a member's other ports; null if this server doesn't list it. */
  @Nullable Route route(long sid) {
    ElectionPeers.Listed member = listed().get(sid);
    return member == null ? null : peers.location(sid).route(member.electionAddresses());
  }

  void start() {
    host.after(0, peers::begin);
  }

  void membersChanged() {
    peers.membersChanged(listed());
  }

  void end(boolean silently) {
    links.forEach(link -> link.end(silently));
  }

  Network.Handler accepted(Network.End end) {
    ElectionLink link = open(end);
    ElectionGreeting greeting =
        new ElectionGreeting(
            ElectionGreeting.ONE_ADDRESS,
            end.peerSid(),
            List.of(new HostPort(link.address(), InitialConfiguration.ELECTION_PORT)));
    host.run(() -> peers.greeted(link, greeting));
    return link;
  }

  private ElectionLink open(Network.End end) {
    ElectionLink link = new ElectionLink(host, end);
    links.removeIf(each -> !each.isOpen());
    links.add(link);
    return link;
  }

  // --- sockets

  @Override
  public void lookUp(List<HostPort> hosts, Consumer<Set<String>> found) {
    Addresses addresses = host.ensemble.network().addresses;
    host.after(
        0,
        () ->
            found.accept(
                hosts.stream().map(at -> addresses.lookUp(at.host())).collect(Collectors.toSet())));
  }

  @Override
  public ElectionSockets.Attempt dial(
      long sid, Route route, String name, boolean isRequest, ElectionSockets.Outcome outcome) {
    return new Dialling(sid, route, isRequest, outcome).dial.start();
  }

  private final class Dialling implements Network.Connected {
    private final Dial dial;
    private final boolean isRequest;
    private final ElectionSockets.Outcome outcome;

    Dialling(long sid, Route route, boolean isRequest, ElectionSockets.Outcome outcome) {
      this.isRequest = isRequest;
      this.outcome = outcome;
      this.dial = new Dial(host, sid, route, PORT, this);
    }

    @Override
    public Network.@Nullable Handler connected(Network.@Nullable End end) {
      ElectionLink link = end == null || isRequest ? null : open(end);
      host.run(() -> finish(end != null, link));
      return link;
    }

    private void finish(boolean isReached, @Nullable ElectionLink link) {
      if (dial.isCancelled()) {
        if (link != null) {
          link.close();
        }
      } else if (link != null) {
        outcome.connected(link);
      } else if (isReached) {
        outcome.requested(0);
      } else {
        outcome.failed("can't connect");
      }
    }
  }

  @Override
  public void logState(long sid, String state) {
    host.log(() -> "finds that server " + sid + " " + state);
  }

  @Override
  public void warn(String message) {
    host.warn(message);
  }

  @Override
  public boolean seeksEnsemble() {
    return host.ensemble.options().launch == Launch.AS_ETCD
        && host.replica().history().committedZxid() == 0;
  }

  @Override
  public void exit(String message) {
    throw new Violation("a member keeps its id", message);
  }

  // --- the runtime

  @Override
  public long nowMs() {
    return host.member.monotonicMs();
  }

  @Override
  public PeerRuntime.Scheduled schedule(long delayMs, Runnable task) {
    AtomicBoolean isCancelled = new AtomicBoolean();
    host.after(
        delayMs * Scheduler.MS,
        () -> {
          if (!isCancelled.get()) {
            task.run();
          }
        });
    return () -> isCancelled.set(true);
  }

  @Override
  public int draw(int bound) {
    return random.nextInt(bound);
  }

  @Override
  public void report(Consumer<PeerListener> event) {
    host.input(() -> event.accept(host.replica()));
  }
}

package conclave.bench.servers;

import conclave.harness.ChildEnsemble;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** The members of an ensemble as separate processes, with ids from 1. */
public final class EnsembleProcesses extends ServerGroup {
  private int follower = 1;

  private EnsembleProcesses() {}

  /** Starts an ensemble in a directory and waits until all members serve clients. */
  public static EnsembleProcesses start(
      Launcher common, Implementation implementation, Path directory, int size) throws IOException {
    Launcher launcher = common.forEnsemble(Tls.Use.ALL_OF_ZOOKEEPER, directory, size);
    EnsembleProcesses ensemble = new EnsembleProcesses();
    ChildEnsemble<ServerProcess> servers = launcher.prepare(directory, size);
    try {
      for (int id = 1; id <= size; id++) {
        ServerProcess member = launcher.startMember(implementation, servers, id, List.of());
        ensemble.add(member, member.front());
      }
      ensemble.awaitServing();
      ensemble.follower = ensemble.others(ensemble.leader()).get(0);
      return ensemble;
    } catch (IOException | RuntimeException e) {
      ensemble.close();
      throw e;
    }
  }

  @Override
  public void awaitServing() {
    members().forEach(ServerProcess::awaitServing);
    member(1).awaitServing(this::isServing);
  }

  /** Whether every member serves clients and there is a leader. */
  public boolean isServing() {
    List<String> modes = members().stream().flatMap(member -> member.mode().stream()).toList();
    return modes.size() == members().size() && modes.contains("leader");
  }

  public List<Integer> ids() {
    return IntStream.rangeClosed(1, members().size()).boxed().toList();
  }

  public List<Integer> others(int id) {
    return ids().stream().filter(other -> other != id).toList();
  }

  public int leader() throws IOException {
    return ids().stream()
        .filter(id -> member(id).isLeader())
        .findFirst()
        .orElseThrow(
            () -> new IOException("none of " + members().size() + " members is the leader"));
  }

  public ServerProcess member(int id) {
    return members().get(id - 1);
  }

  @Override
  public InetSocketAddress front() {
    return member(follower).front();
  }
}

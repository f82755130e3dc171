package conclave.cli.coordination;

import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The holders of a lock, or the leader of an election, and the number of waiting contenders, as
 * read from their ephemeral znodes.
 *
 * @param holders the leader or the holder, or all holders of a shared lock
 * @param waiting the number of waiting contenders
 */
record Contenders(List<Contender> holders, int waiting) {

  /** A contender with its self-chosen name. */
  record Contender(String znode, String name, Stat stat) {
    private boolean isShared() {
      return znode.contains("__READ__");
    }

    @Override
    public String toString() {
      return (name.isEmpty() ? "an unnamed client" : name)
          + ", session 0x"
          + Long.toHexString(stat.ephemeralOwner())
          + ", since "
          + Instant.ofEpochMilli(stat.ctimeMs());
    }
  }

  /** Reads the contenders below a path. */
  static CompletableFuture<Contenders> at(ConclaveClient client, String path) {
    return client
        .getChildren(path)
        .thenCompose(
            outcome -> {
              List<CompletableFuture<List<Contender>>> found = new ArrayList<>();
              for (String znode : outcome.value().map(Children::names).orElse(List.of())) {
                found.add(
                    client
                        .getData(Paths.child(path, znode))
                        .thenApply(
                            read ->
                                read.value().map(node -> contender(znode, node)).stream()
                                    .filter(each -> each.stat().ephemeralOwner() != 0)
                                    .toList()));
              }
              return CompletableFuture.allOf(found.toArray(CompletableFuture<?>[]::new))
                  .thenApply(
                      all -> of(found.stream().flatMap(each -> each.join().stream()).toList()));
            });
  }

  private static Contender contender(String znode, Node node) {
    byte[] data = node.data();
    return new Contender(
        znode, data == null ? "" : new String(data, StandardCharsets.UTF_8), node.stat());
  }

  private static Contenders of(List<Contender> contenders) {
    List<Contender> inOrder =
        contenders.stream().sorted(Comparator.comparingLong(each -> each.stat().czxid())).toList();
    int holders = 0;
    while (holders < inOrder.size() && (holders == 0 || inOrder.get(holders).isShared())) {
      if (!inOrder.get(holders++).isShared()) {
        break;
      }
    }
    return new Contenders(inOrder.subList(0, holders), inOrder.size() - holders);
  }

  /** Returns the default name of this contender: host name and process id. */
  static String ownName() {
    String process = "-" + ProcessHandle.current().pid();
    try {
      return InetAddress.getLocalHost().getHostName() + process;
    } catch (UnknownHostException e) {
      return "localhost" + process;
    }
  }
}

package conclave.releases;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.BlockingClient;
import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Id;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Writes every kind of znode, and describes all that clients can see of a tree. */
final class Znodes {
  static final String QUOTAS = "/zookeeper/quota";

  /** Long enough for ephemerals to outlast a test. */
  static final int SESSION_TIMEOUT_MS = 3_600_000;

  /** Thirty years: a recorded znode expires by the wall clock. */
  private static final long TTL_MS = TimeUnit.DAYS.toMillis(30 * 365);

  /** Servers write these themselves: the id of the ensemble, and its members. */
  private static final Set<String> OF_THE_SERVERS = Set.of("/zookeeper", "/zookeeper/config");

  private Znodes() {}

  /** Connects with the identity that the ACLs name. */
  static ConclaveClient connectAsOwner(String servers) {
    ClientOptions options =
        ClientOptions.defaults()
            .withSessionTimeoutMs(SESSION_TIMEOUT_MS)
            .withCredentials("digest", bytes("owner:secret"));
    return ConclaveClient.connect(servers, options).join();
  }

  /** Writes znodes, ACLs and quotas below {@code root}. */
  static void write(ConclaveClient client, String root) {
    BlockingClient blocking = client.blocking();
    blocking.create(root, null, CreateMode.PERSISTENT);
    for (CreateMode mode : CreateMode.values()) {
      String path = root + "/" + mode;
      byte[] data = bytes(mode.name());
      if (mode.isTtl()) {
        client.createWithTtl(path, data, mode, Acl.OPEN, TTL_MS).join().orThrow();
      } else {
        blocking.create(path, data, mode);
      }
    }
    blocking.create(root + "/CONTAINER/child", new byte[0], CreateMode.PERSISTENT);
    blocking.create(root + "/größe 東京", new byte[] {0, -1, '\n', -128}, CreateMode.PERSISTENT);
    blocking.setData(root + "/PERSISTENT", bytes("changed"), 0);
    blocking.create(root + "/deleted", null, CreateMode.PERSISTENT);
    client
        .transaction()
        .delete(root + "/deleted", 0)
        .create(root + "/multi", bytes("multi"), CreateMode.PERSISTENT)
        .commit()
        .join();
    client.create(root, null, CreateMode.PERSISTENT).join(); // Logs an error transaction.
    writeAcls(blocking, root);
    writeQuotas(blocking, root);
  }

  private static void writeAcls(BlockingClient blocking, String root) {
    Acl creator = new Acl(Acl.ALL, new Id("auth", ""));
    blocking.create(root + "/private", bytes("secret"), CreateMode.PERSISTENT, List.of(creator));
    blocking.create(root + "/shared", bytes("shared"), CreateMode.PERSISTENT);
    blocking.setAcl(
        root + "/shared",
        List.of(
            creator,
            new Acl(Acl.READ, Id.ANYONE),
            new Acl(Acl.WRITE | Acl.CREATE, new Id("ip", "10.0.0.0/8"))),
        0);
  }

  /** Writes a quota that is used up, and a quota for the clients of a path and of an address. */
  private static void writeQuotas(BlockingClient blocking, String root) {
    blocking.ensurePath(root + "/limited");
    setQuota(
        blocking, root + "/limited", "byteHardLimit=100;countHardLimit=2;operationsPerSecond=5000");
    blocking.create(root + "/limited/only", bytes("12345"), CreateMode.PERSISTENT);
    String limits = QUOTAS + "/zookeeper/clients/ip:127.0.0.1/zookeeper_limits";
    blocking.ensurePath(limits);
    blocking.setData(limits, bytes("watches=1"), ConclaveClient.ANY_VERSION);
  }

  /** Sets hard limits, as {@code setquota -N -B} does. */
  static void setQuota(BlockingClient blocking, String path, String limits) {
    String hard = "count=-1,bytes=-1=;" + limits;
    blocking.ensurePath(QUOTAS + path);
    blocking.create(QUOTAS + path + "/zookeeper_limits", bytes(hard), CreateMode.PERSISTENT);
    blocking.create(
        QUOTAS + path + "/zookeeper_stats", bytes("count=0,bytes=0"), CreateMode.PERSISTENT);
  }

  /** Describes data, ACL and {@code Stat} of each znode. */
  static Facts describe(ConclaveClient client) {
    Facts facts = new Facts();
    client.blocking().sync("/");
    describe(client.blocking(), "/", facts);
    return facts;
  }

  private static void describe(BlockingClient blocking, String path, Facts facts) {
    if (path.equals("/zookeeper/keys")) {
      return; // Clients can't read it; it carries the changes of etcd's keys.
    }
    if (!OF_THE_SERVERS.contains(path)) {
      Node node = blocking.getData(path);
      facts.add(path, "data " + (node.data() == null ? "null" : text(node.data())));
      facts.add(path, node.stat().toString());
      facts.add(path, blocking.getAcl(path).toString());
    }
    for (String child : blocking.getChildren(path)) {
      describe(blocking, (path.equals("/") ? "" : path) + "/" + child, facts);
    }
  }

  private static String text(byte[] data) {
    String text = new String(data, UTF_8);
    return text.matches("\\p{Print}*") ? '"' + text + '"' : HexFormat.of().formatHex(data);
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}

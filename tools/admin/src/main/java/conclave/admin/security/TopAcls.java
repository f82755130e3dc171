package conclave.admin.security;

import conclave.admin.connection.Target;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Outcome;
import conclave.client.RefusedException;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.Paths;
import conclave.report.PortFinding;
import conclave.report.PortFinding.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * Finds the znodes at the top whose ACLs are open to every client, or to all without a name.
 *
 * @param admitsAnonymous whether a port lets clients without credentials use znodes
 */
record TopAcls(ConclaveClient client, boolean admitsAnonymous) {
  private static final int MOST_NAMED = 10;
  private static final int BATCH = 500;

  /** Parents such as {@code /apps} must be readable for the applications below them. */
  private static final int MOST_DEPTH = 4;

  private static final Id EMPTY_NAME = new Id("x509", "");

  private record Found(
      List<String> writable, List<String> readable, List<String> hidden, List<String> shared) {}

  /**
   * @param more makes further findings in the same session
   */
  static List<SecurityFinding> check(
      Target target,
      boolean admitsAnonymous,
      Function<ConclaveClient, List<SecurityFinding>> more) {
    try (ConclaveClient client = target.connect().join()) {
      List<SecurityFinding> all = new TopAcls(client, admitsAnonymous).findings();
      all.addAll(more.apply(client));
      return all;
    } catch (ConclaveException | CompletionException e) {
      return List.of(
          SecurityFinding.general(
              Level.UNKNOWN,
              "",
              "the ACLs can't be read: " + ConclaveException.causeOf(e).getMessage(),
              "give the administrator's credentials"));
    }
  }

  private List<SecurityFinding> findings() {
    List<String> writable = new ArrayList<>();
    List<String> readable = new ArrayList<>();
    List<String> hidden = new ArrayList<>();
    List<String> shared = new ArrayList<>();
    collect(Paths.ROOT, 1, new Found(writable, readable, hidden, shared));
    List<SecurityFinding> findings = new ArrayList<>();
    String who = admitsAnonymous ? "every client" : "every client that is admitted";
    if (!writable.isEmpty()) {
      findings.add(finding(who + " may change " + names(writable)));
    }
    if (!readable.isEmpty()) {
      findings.add(finding(who + " may read the data of " + names(readable)));
    }
    if (!shared.isEmpty()) {
      findings.add(
          SecurityFinding.general(
              Level.WARNING,
              "",
              "x509 with an empty name is in the ACL of "
                  + names(shared)
                  + "; at ZooKeeper, every certificate without a subject has that identity",
              "follow steps 2 to 4 of docs/operate/tls.md#certificates-with-an-empty-name"));
    }
    if (!hidden.isEmpty()) {
      // Such an ACL doesn't let every client read, but it may let every client write.
      findings.add(
          SecurityFinding.general(
              Level.WARNING,
              "",
              "these credentials can't read the ACL of " + names(hidden),
              "give the administrator's credentials"));
    }
    return findings;
  }

  private SecurityFinding finding(String text) {
    return SecurityFinding.general(
        admitsAnonymous ? Level.EXPOSED : Level.WARNING,
        "",
        text,
        PortFinding.cureWithSuperUser(
            "give each application a login; then run \"setAcl -R PATH SCHEME:ID:cdrw\" as the super user"));
  }

  private void collect(String parent, int depth, Found found) {
    List<String> paths =
        client.blocking().getChildren(parent).stream()
            .map(name -> Paths.child(parent, name))
            .filter(path -> !path.equals(Paths.ZOOKEEPER))
            .sorted()
            .toList();
    for (int from = 0; from < paths.size(); from += BATCH) {
      List<String> batch = paths.subList(from, Math.min(paths.size(), from + BATCH));
      var acls = batch.stream().map(client::getAcl).toList();
      for (int i = 0; i < batch.size(); i++) {
        String path = batch.get(i);
        if (isForbidden(acls.get(i))) {
          found.hidden().add(path);
          continue;
        }
        if (permissions(acls.get(i).join(), EMPTY_NAME) != 0) {
          found.shared().add(path);
        }
        int open = permissions(acls.get(i).join(), Id.ANYONE);
        if ((open & ~Acl.READ) != 0) {
          found.writable().add(path);
        } else if (open != 0 && (depth == MOST_DEPTH || hasData(path))) {
          found.readable().add(path);
        } else if (open != 0) {
          collect(path, depth + 1, found);
        }
      }
    }
  }

  private boolean hasData(String path) {
    return client.blocking().exists(path).map(stat -> stat.dataLength() > 0).orElse(true);
  }

  private static boolean isForbidden(CompletableFuture<?> request) {
    return request
        .handle((done, failure) ->
            failure != null
                && ConclaveException.causeOf(failure) instanceof RefusedException refused
                && refused.error() == ErrorCode.NO_AUTH)
        .join();
  }

  /** A znode that was deleted meanwhile has none. */
  private static int permissions(Outcome<List<Acl>> acl, Id id) {
    return acl.value().orElse(List.of()).stream()
        .filter(entry -> entry.id().equals(id))
        .mapToInt(Acl::perms)
        .reduce(0, (one, other) -> one | other);
  }

  private static String names(List<String> paths) {
    String named = String.join(", ", paths.subList(0, Math.min(MOST_NAMED, paths.size())));
    return paths.size() <= MOST_NAMED
        ? named
        : named + " and " + (paths.size() - MOST_NAMED) + " more";
  }
}

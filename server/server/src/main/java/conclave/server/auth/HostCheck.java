package conclave.server.auth;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.server.names.HostResolver;
import conclave.server.names.LookUp;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Accepts a trusted certificate only if it belongs to the host at the other end of the connection:
 * it must contain one of the host's addresses, or its name. If only the address is known, a reverse
 * look-up finds the name, if that is enabled. ZooKeeper accepts the same certificates.
 *
 * <p>A client may also use a certificate for any configured member: the reverse look-up of a
 * container's address often returns another name than the configured one. For the same reason, the
 * ports for members look up the names in the certificate of another host, such as that of a backup.
 *
 * <p>A member connects back to a server that it doesn't list, and knows only that server's address.
 * Such a server may show any certificate with which it can connect as a client.
 *
 * <p>No method blocks. The futures fail with a {@link CertificateException}.
 */
final class HostCheck {
  private final boolean reverseLookup;
  private final Supplier<Set<String>> members;
  private final HostResolver resolver;

  /**
   * @param members names and addresses for which any client may have a certificate; empty at the
   *     ports for clients
   */
  HostCheck(boolean reverseLookup, Supplier<Set<String>> members, HostResolver resolver) {
    this.reverseLookup = reverseLookup;
    this.members = members;
    this.resolver = resolver;
  }

  Set<String> members() {
    return Set.copyOf(members.get());
  }

  /** Checks the certificate of a connection from this IP address. */
  CompletableFuture<Void> ofClient(X509Certificate certificate, String address) {
    Set<String> known = members.get();
    if (known.stream().anyMatch(host -> has(certificate, host))) {
      return completedFuture(null);
    }
    return new Search(certificate, address, !known.isEmpty()).run(!known.isEmpty());
  }

  /** Checks the certificate of the server with this configured name or IP address. */
  CompletableFuture<Void> ofServer(X509Certificate certificate, String host) {
    return !members.get().isEmpty() && isUnlistedAddress(host)
        ? ofClient(certificate, host)
        : new Search(certificate, host, true).run(false);
  }

  boolean isUnlistedAddress(String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    return address != null
        && members.get().stream()
            .map(NetUtil::createByteArrayFromIpAddressString)
            .noneMatch(known -> Arrays.equals(known, address));
  }

  static boolean has(X509Certificate certificate, String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    try {
      return address == null
          ? CertificateNames.hasHost(certificate, host)
          : CertificateNames.hasAddress(certificate, address);
    } catch (CertificateParsingException unreadable) {
      return false;
    }
  }

  private static List<String> hostsIn(X509Certificate certificate) {
    try {
      return CertificateNames.hosts(certificate);
    } catch (CertificateParsingException unreadable) {
      return List.of();
    }
  }

  /** Runs the look-ups for one certificate in parallel. The first match ends the wait. */
  private final class Search {
    private final X509Certificate certificate;
    private final String host;
    private final boolean isBetweenServers;
    private final CompletableFuture<Void> result = new CompletableFuture<>();
    private final List<CompletableFuture<Void>> steps = new ArrayList<>();
    private final Set<String> compared = new ConcurrentSkipListSet<>();

    /**
     * @param isBetweenServers whether last answers count, so that an election needs no name server
     */
    Search(X509Certificate certificate, String host, boolean isBetweenServers) {
      this.certificate = certificate;
      this.host = host;
      this.isBetweenServers = isBetweenServers;
    }

    CompletableFuture<Void> run(boolean looksUpItsNames) {
      InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
      if (matches(address == null ? host : address.getHostAddress())
          || address != null && address.isLoopbackAddress() && matches("localhost")) {
        return completedFuture(null);
      }
      if (address == null) {
        awaitAddresses(
            host, found -> found.stream().map(InetAddress::getHostAddress).anyMatch(this::matches));
      } else if (reverseLookup) {
        if (hasAsName(address)) {
          return completedFuture(null);
        }
        awaitReverse(address);
        for (String name : looksUpItsNames ? hostsIn(certificate) : List.<String>of()) {
          awaitAddresses(name, found -> found.contains(address));
        }
      }
      CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new))
          .whenComplete((done, failure) -> result.completeExceptionally(mismatch(address != null)));
      return result;
    }

    /** Java's reverse look-up names an address by itself if it has no record, as in ZooKeeper. */
    private boolean hasAsName(InetAddress address) {
      return hostsIn(certificate).contains(address.getHostAddress());
    }

    /**
     * A reverse look-up fails in the same way for a deleted record as for a broken name server. So
     * its last answer counts only while that name has this address.
     */
    private void awaitReverse(InetAddress address) {
      LookUp<String> reverse = resolver.name(host);
      if (isBetweenServers) {
        await(
            reverse
                .usable()
                .thenCompose(name ->
                    name.filter(this::matches)
                        .map(this::usableAddresses)
                        .orElse(completedFuture(Optional.empty()))),
            found -> found.contains(address));
      }
      await(reverse.fresh(), this::matches);
    }

    private CompletableFuture<Optional<List<InetAddress>>> usableAddresses(String name) {
      return unlessDeleted(resolver.addresses(name), name);
    }

    private CompletableFuture<Optional<List<InetAddress>>> unlessDeleted(
        LookUp<List<InetAddress>> lookUp, String name) {
      return lookUp.usable().thenApply(answer -> answer.filter(found -> !resolver.isDeleted(name)));
    }

    private boolean matches(String nameOrAddress) {
      compared.add(nameOrAddress);
      return has(certificate, nameOrAddress);
    }

    private void awaitAddresses(String name, Predicate<List<InetAddress>> isMatch) {
      LookUp<List<InetAddress>> lookUp = resolver.addresses(name);
      await(lookUp.fresh(), isMatch);
      if (isBetweenServers) {
        await(unlessDeleted(lookUp, name), isMatch);
      }
    }

    private <T> void await(CompletableFuture<Optional<T>> answer, Predicate<T> isMatch) {
      steps.add(
          answer.thenAccept(found -> {
            if (found.filter(isMatch).isPresent()) {
              result.complete(null);
            }
          }));
    }

    private CertificateException mismatch(boolean isAddress) {
      return new CertificateException(
          "the certificate of %s is for %s, not for %s%s"
              .formatted(
                  certificate.getSubjectX500Principal().getName(),
                  CertificateNames.all(certificate),
                  String.join(" or ", compared),
                  isAddress && !reverseLookup ? "; reverse look-up is disabled" : ""));
    }
  }
}

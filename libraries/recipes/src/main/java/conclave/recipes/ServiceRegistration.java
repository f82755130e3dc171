package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.Registration;
import conclave.protocol.Acl;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The registration of a provider, kept across lost sessions until it is closed. Thread-safe. */
public final class ServiceRegistration implements Registration {
  private final Membership membership;
  private volatile ServiceInstance instance;

  ServiceRegistration(ConclaveClient client, String path, ServiceInstance instance, List<Acl> acl) {
    this.membership = new Membership(client, path, instance.toJson(), acl, () -> {});
    this.instance = instance;
  }

  CompletableFuture<ServiceRegistration> start() {
    return Started.orClosed(membership.start().thenApply(in -> this), this::close);
  }

  /** The provider as consumers see it. */
  public ServiceInstance instance() {
    return instance;
  }

  /** Whether consumers can see it, as far as this client can know. */
  public boolean isOffered() {
    return membership.isIn();
  }

  /**
   * Changes the weight, the metadata or other fields; completes when the server has stored them.
   */
  public CompletableFuture<Void> update(ServiceInstance next) {
    if (!next.service().equals(instance.service()) || !next.id().equals(instance.id())) {
      throw new IllegalArgumentException(
          "service and id can't change: " + instance.service() + " " + instance.id());
    }
    instance = next;
    return membership.setData(next.toJson());
  }

  /** Removes the provider; completes when its znode is deleted. */
  public CompletableFuture<Void> withdraw() {
    return membership.leave();
  }

  /** Removes the provider. The application finishes the calls that it has accepted. */
  @Override
  public CompletableFuture<Boolean> stop(Duration within) {
    return membership.stop(within);
  }

  /** Removes the provider, without waiting. */
  @Override
  public void close() {
    membership.close();
  }
}

package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.protocol.Acl;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Service discovery: providers register themselves, and consumers choose among them.
 *
 * <p><b>When sessions are lost:</b> a provider is listed until its session has expired, and
 * registers again in its next session. Without a connection a consumer uses the last known list. It
 * may then get a provider that has died, which it should report to {@link ServiceProvider#failed}.
 *
 * <p>The layout is that of Curator's service discovery: {@code /services/NAME/ID}, ephemeral, with
 * the provider as JSON. Thread-safe.
 */
public final class ServiceDiscovery {
  private final ConclaveClient client;
  private final String root;

  /**
   * @param root the znode of all services, created with the first provider
   */
  public ServiceDiscovery(ConclaveClient client, String root) {
    this.client = client;
    this.root = root;
  }

  /**
   * Registers a provider until it is closed. Completes when the server has it. If another session
   * already has a provider with the same id, the registration waits until that session ends or the
   * future is cancelled.
   */
  public CompletableFuture<ServiceRegistration> register(ServiceInstance instance) {
    return register(instance, client.defaultAcl());
  }

  /**
   * Like {@link #register(ServiceInstance)}, with another ACL than the client's default.
   *
   * @param acl of the provider's znode and its missing parents
   */
  public CompletableFuture<ServiceRegistration> register(ServiceInstance instance, List<Acl> acl) {
    String path = Group.childOf(Group.childOf(root, instance.service()), instance.id());
    return new ServiceRegistration(client, path, instance, List.copyOf(acl)).start();
  }

  /** The providers of a service, to be started. */
  public ServiceProvider provider(String service, Strategy strategy) {
    return new ServiceProvider(client, Group.childOf(root, service), strategy, System::nanoTime);
  }

  /** The names of all services that have a znode, sorted. */
  public CompletableFuture<List<String>> services() {
    return RetriedReads.names(client, root).thenApply(names -> names.stream().sorted().toList());
  }
}

package conclave.replica.admission;

import org.jspecify.annotations.Nullable;

/** One user of one connection to etcd's port, and its tenant. Belongs to the event loop. */
public final class CallAccount {
  private final CallAdmission admission;
  private final String address;
  private final String user;
  private Tenant tenant;
  private int watchers;

  /** The tenant of the first key that the client has used, if it has one. */
  private @Nullable String ofKey;

  private boolean hasUsedKey;

  CallAccount(CallAdmission admission, String address, String user) {
    this.admission = admission;
    this.address = address;
    this.user = user;
    this.tenant = connect();
  }

  private Tenant connect() {
    return admission.tenants.connected(
        admission.tenants.rules().nameOfEtcdClient(address, user, ofKey),
        admission.loop().nowNanos());
  }

  Tenant tenant() {
    return tenant;
  }

  /** Whether the tenant may depend on the next key, which {@link #usesKey} should report. */
  public boolean awaitsKey() {
    return !hasUsedKey && !admission.tenants.rules().quotas().tenantsByPrefix().isEmpty();
  }

  public void usesKey(byte[] key) {
    hasUsedKey = true;
    String found = admission.tenants.rules().quotas().tenantOfKey(key);
    ofKey = found == null ? ofKey : found;
    updateTenant();
  }

  /** The next key may belong to a new tenant. */
  void quotasChanged() {
    hasUsedKey = false;
    updateTenant();
  }

  private void updateTenant() {
    Tenant before = tenant;
    tenant = connect();
    tenant.addKeyWatchers(watchers);
    before.addKeyWatchers(-watchers);
    admission.tenants.disconnected(before);
  }

  /** Begins a call. */
  public CallTicket newCall() {
    admission.updateQuotas();
    return new CallTicket(admission, this);
  }

  /** Returns whether the tenant's quota refuses another watcher, and counts that refusal. */
  public boolean refusesWatcher() {
    return admission.server.refusalByWatches(tenant) != null;
  }

  public void addWatchers(int change) {
    watchers += change;
    tenant.addKeyWatchers(change);
  }

  public void sent(int bytes) {
    tenant.sent(bytes, admission.loop().nowNanos());
  }

  /** The connection has ended. */
  public void close() {
    if (admission.accounts.remove(this)) {
      admission.tenants.disconnected(tenant);
    }
  }
}

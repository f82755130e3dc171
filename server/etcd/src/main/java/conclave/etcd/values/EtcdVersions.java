package conclave.etcd.values;

/** The versions of etcd that Conclave reports; see docs/internals/decisions/etcd-versions.md. */
public final class EtcdVersions {
  /** The default in {@code Status}, by which etcd's Go client refuses old servers. */
  public static final String API = "3.7.0";

  /**
   * For {@code --version}, {@code /version} and the metric, by which deployment tools choose their
   * steps. etcd 3.5.28 wants a login for the member list, and kubeadm refuses versions before
   * 3.5.24.
   */
  public static final String SERVER = "3.5.27";

  /** The format of a snapshot without the entry {@code storageVersion}, as Conclave writes it. */
  public static final String STORAGE = "3.5.0";

  private EtcdVersions() {}
}

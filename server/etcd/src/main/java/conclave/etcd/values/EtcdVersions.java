package conclave.etcd.values;

/**
 * The versions of etcd that Conclave reports.
 *
 * <p>No single number suits all programs, so one server shows three.
 *
 * <p><b>{@code Status.version} is 3.7.0,</b> because the port supports the request fields of 3.7
 * and {@code RangeStream}. The Go client with {@code RejectOldCluster} refuses a server that is
 * more than one minor version older than itself. kube-apiserver requests watch progress from 3.5.13
 * on.
 *
 * <p><b>{@code --version}, {@code /version}, the version metric and the image's tag say 3.5.27.</b>
 * kubeadm needs 3.5.24 there. A higher number would break existing procedures:
 *
 * <ul>
 *   <li>{@code kubeadm upgrade} wouldn't go back to the image of an older Conclave release, because
 *       its tag would be lower.
 *   <li>Playbooks that compare {@code --version} would need a different number for each release.
 *   <li>The members of a mixed ensemble would report different values for {@code etcdcluster} in
 *       {@code /version}.
 * </ul>
 *
 * <p><b>{@code storageVersion} and a snapshot's {@code version} are 3.5.0.</b> That is the format
 * of the snapshots, which etcd 3.4 and 3.5 can restore.
 *
 * <p>Revisit these numbers when kubeadm needs more than 3.5.27, or the Go client reaches 3.9.
 */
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

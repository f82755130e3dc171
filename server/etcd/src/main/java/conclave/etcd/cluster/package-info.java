/**
 * The services for operators: members, status, snapshots and health. Begin with {@link
 * conclave.etcd.cluster.ServerMethods}.
 */
@NullMarked
package conclave.etcd.cluster;

import org.jspecify.annotations.NullMarked;

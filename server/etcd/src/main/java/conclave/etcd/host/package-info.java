/**
 * What the server passes to the port: its limits in {@link conclave.etcd.host.EtcdOptions}, and its
 * services in {@link conclave.etcd.host.EtcdHost}.
 */
@NullMarked
package conclave.etcd.host;

import org.jspecify.annotations.NullMarked;

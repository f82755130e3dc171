/**
 * Adapts this server to the module {@code etcd}. The entry point is {@link
 * conclave.server.etcd.EtcdPort}.
 */
@NullMarked
package conclave.server.etcd;

import org.jspecify.annotations.NullMarked;

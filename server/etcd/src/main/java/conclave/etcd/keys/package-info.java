/**
 * The services KV and Lease: {@link conclave.etcd.keys.KeyValueMethods} and {@link
 * conclave.etcd.keys.LeaseMethods}.
 */
@NullMarked
package conclave.etcd.keys;

import org.jspecify.annotations.NullMarked;

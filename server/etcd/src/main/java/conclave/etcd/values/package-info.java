/**
 * Keys and permissions as etcd's messages: {@link conclave.etcd.values.WireValues}. Also the
 * reported versions of etcd.
 */
@NullMarked
package conclave.etcd.values;

import org.jspecify.annotations.NullMarked;

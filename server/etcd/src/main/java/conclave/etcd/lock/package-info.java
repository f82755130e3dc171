/** The services Lock and Election. Begin with {@link conclave.etcd.lock.LockMethods}. */
@NullMarked
package conclave.etcd.lock;

import org.jspecify.annotations.NullMarked;

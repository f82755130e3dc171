/**
 * Starts a server by etcd's flags, variables and file. Begin with {@link
 * conclave.launch.etcd.EtcdStart}; {@link conclave.launch.etcd.FlagTable} has all flags.
 */
@NullMarked
package conclave.launch.etcd;

import org.jspecify.annotations.NullMarked;

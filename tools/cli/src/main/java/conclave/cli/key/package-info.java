/** The commands for etcd's keys. */
@NullMarked
package conclave.cli.key;

import org.jspecify.annotations.NullMarked;

/**
 * Reads, writes, watches, exports and imports etcd's keys. No other package of the tools speaks
 * etcd's API. Begin with {@link conclave.admin.keys.KeyClient}.
 */
@NullMarked
package conclave.admin.keys;

import org.jspecify.annotations.NullMarked;

/** The same methods as JSON over HTTP. Begin with {@link conclave.etcd.json.Gateway}. */
@NullMarked
package conclave.etcd.json;

import org.jspecify.annotations.NullMarked;

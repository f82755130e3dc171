/** The metrics with etcd's names. Begin with {@link conclave.etcd.metrics.PortMetrics}. */
@NullMarked
package conclave.etcd.metrics;

import org.jspecify.annotations.NullMarked;

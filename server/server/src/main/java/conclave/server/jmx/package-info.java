/**
 * ZooKeeper's JMX beans, read-only, for exporters. Begin with {@link
 * conclave.server.jmx.JmxPublisher}.
 */
@NullMarked
package conclave.server.jmx;

import org.jspecify.annotations.NullMarked;

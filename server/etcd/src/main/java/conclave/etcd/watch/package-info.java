/**
 * The service Watch. A {@link conclave.etcd.watch.WatchStream} is one call, and a {@link
 * conclave.etcd.watch.WatchHub} passes events to all watchers of an event loop.
 */
@NullMarked
package conclave.etcd.watch;

import org.jspecify.annotations.NullMarked;

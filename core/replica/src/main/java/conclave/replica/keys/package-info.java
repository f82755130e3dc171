/**
 * Calls of etcd's clients: {@link conclave.replica.keys.KeyCalls} has those in flight, and {@link
 * conclave.replica.keys.KeyOrder} decides them.
 */
@NullMarked
package conclave.replica.keys;

import org.jspecify.annotations.NullMarked;

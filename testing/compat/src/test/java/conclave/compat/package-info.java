/**
 * Compares server processes with the behaviour of ZooKeeper 3.9.6.
 *
 * <p>Every test runs first with ZooKeeper's server, the reference, and then unchanged with
 * Conclave; the system property {@code conclave.compat.target} ({@code apache}, {@code conclave},
 * {@code both}) selects. {@link conclave.compat.AgainstServer} marks such a class, {@link
 * conclave.compat.ServerProcess} is the server, {@link conclave.compat.Wire} a raw connection to
 * it.
 *
 * <p>{@link conclave.compat.Ensemble} consists of several servers, whose implementations {@link
 * conclave.compat.Mix} describes by letters. Slow combinations have the tag {@code slow}. All
 * classes except {@code SmokeTest} have the tag {@code full}, most of them from their superclass.
 */
@org.jspecify.annotations.NullMarked
package conclave.compat;

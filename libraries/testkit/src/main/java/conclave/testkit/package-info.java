/**
 * Servers for tests: {@link conclave.testkit.TestServer}, or the JUnit extension {@link
 * conclave.testkit.ConclaveExtension}. For ensembles: {@link conclave.testkit.TestEnsemble} and
 * {@link conclave.testkit.EnsembleExtension}.
 *
 * <pre>{@code
 * @RegisterExtension static final ConclaveExtension conclave = new ConclaveExtension();
 *
 * @Test
 * void remembers() throws Exception {
 *   try (ZooKeeper client = new ZooKeeper(conclave.connectString(), 10_000, null)) { ... }
 * }
 * }</pre>
 */
@NullMarked
package conclave.testkit;

import org.jspecify.annotations.NullMarked;

/**
 * What this project's tests and benchmarks need to run servers and talk to them. It isn't
 * published; other projects use {@code conclave.testkit}.
 */
@NullMarked
package conclave.harness;

import org.jspecify.annotations.NullMarked;

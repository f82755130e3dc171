/**
 * Compares this build with what earlier releases promised. {@link conclave.releases.Recorder}
 * writes a release's interfaces and data directories to {@code src/test/resources/VERSION}; the
 * tests need only these files.
 */
package conclave.releases;

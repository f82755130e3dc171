/** Finds what a server leaves open. Begin with {@link conclave.server.exposure.Exposure}. */
@NullMarked
package conclave.server.exposure;

import org.jspecify.annotations.NullMarked;

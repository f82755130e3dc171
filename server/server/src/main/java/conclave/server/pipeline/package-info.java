/**
 * Limits for clients: {@link conclave.server.pipeline.Admission} for connections, {@link
 * conclave.server.pipeline.LargeRequests} for requests.
 */
@NullMarked
package conclave.server.pipeline;

import org.jspecify.annotations.NullMarked;

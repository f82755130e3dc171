/**
 * JSON for the data of znodes, the status of the failover controller and the output of commands.
 * The entry point is {@link conclave.recipes.json.Json}.
 */
@NullMarked
package conclave.recipes.json;

import org.jspecify.annotations.NullMarked;

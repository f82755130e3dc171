/**
 * Keeps a blocked log output from blocking a process. The entry point is {@link
 * conclave.cli.log.BackgroundLog}.
 */
@NullMarked
package conclave.cli.log;

import org.jspecify.annotations.NullMarked;

/**
 * {@code conclave failover}: {@link conclave.cli.failover.FailoverCommand} runs a controller or
 * starts a graceful failover; its subcommands show the status, and pause and resume automatic
 * failover.
 */
@NullMarked
package conclave.cli.failover;

import org.jspecify.annotations.NullMarked;

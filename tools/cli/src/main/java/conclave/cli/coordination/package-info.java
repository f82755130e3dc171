/**
 * Commands that coordinate shell scripts: {@link conclave.cli.coordination.LockCommand}, {@link
 * conclave.cli.coordination.ElectCommand} and {@link conclave.cli.coordination.BarrierCommand} run
 * a command, {@link conclave.cli.coordination.NameServiceCommand} registers and lists the providers
 * of a service.
 */
@NullMarked
package conclave.cli.coordination;

import org.jspecify.annotations.NullMarked;

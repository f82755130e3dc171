/** Runs command lines in a session. Begin with {@link conclave.cli.shell.session.Shell}. */
@NullMarked
package conclave.cli.shell.session;

import org.jspecify.annotations.NullMarked;

/** {@code conclave tenant}, on the library {@code conclave.admin.tenant}. */
@NullMarked
package conclave.cli.tenant;

import org.jspecify.annotations.NullMarked;

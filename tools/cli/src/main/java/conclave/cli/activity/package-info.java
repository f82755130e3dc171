/** {@code conclave top}, {@code du} and {@code report}. */
@NullMarked
package conclave.cli.activity;

import org.jspecify.annotations.NullMarked;

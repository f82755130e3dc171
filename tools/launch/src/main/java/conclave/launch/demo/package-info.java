/**
 * The clients of {@code conclave demo}: the application {@link conclave.launch.demo.Shop}, and the
 * noisy client {@link conclave.launch.demo.Flood}.
 */
@NullMarked
package conclave.launch.demo;

import org.jspecify.annotations.NullMarked;

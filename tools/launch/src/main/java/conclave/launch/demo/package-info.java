/**
 * The clients of {@code conclave demo}: the application {@link conclave.launch.demo.Shop}, the
 * noisy client {@link conclave.launch.demo.Flood}, and the queue {@link
 * conclave.launch.demo.Backlog}.
 */
@NullMarked
package conclave.launch.demo;

import org.jspecify.annotations.NullMarked;

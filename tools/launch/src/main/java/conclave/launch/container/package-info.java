/**
 * Turns a container's variables into a server's configuration. Begin with {@link
 * conclave.launch.container.ContainerSetup}.
 */
@NullMarked
package conclave.launch.container;

import org.jspecify.annotations.NullMarked;

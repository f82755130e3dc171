/**
 * A step of the build that describes the jars of a package. Begin with {@link
 * conclave.licenses.Main}; the licences are recorded in the resource {@code works.xml}.
 */
@NullMarked
package conclave.licenses;

import org.jspecify.annotations.NullMarked;

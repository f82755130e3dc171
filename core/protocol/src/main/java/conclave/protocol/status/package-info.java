/**
 * What a server reports about itself to the tools. Begin with {@link
 * conclave.protocol.status.MemberState}. The module doesn't export this package.
 */
@NullMarked
package conclave.protocol.status;

import org.jspecify.annotations.NullMarked;

/**
 * What the members of an ensemble store about identities below {@code /zookeeper}: {@link
 * conclave.protocol.security.Withdrawals}, and the secret of {@link
 * conclave.protocol.security.SessionBinding}. The module doesn't export this package.
 */
@NullMarked
package conclave.protocol.security;

import org.jspecify.annotations.NullMarked;

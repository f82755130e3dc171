/**
 * What the members of an ensemble store about identities below {@code /zookeeper}: {@link
 * conclave.protocol.security.Withdrawals}, and the secret of {@link
 * conclave.protocol.security.SessionBinding}. Also the readers of PEM files, which servers and the
 * client share. This package is no API.
 */
@NullMarked
package conclave.protocol.security;

import org.jspecify.annotations.NullMarked;

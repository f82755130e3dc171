/**
 * The service Auth: users, roles, passwords and tokens. Begin with {@link
 * conclave.etcd.auth.AuthMethods}.
 */
@NullMarked
package conclave.etcd.auth;

import org.jspecify.annotations.NullMarked;

/**
 * The definition of a tenant, which servers enforce and tools write: {@link
 * conclave.protocol.tenant.TenantSpec}. This package is no API.
 *
 * <p><b>A tenant is an ordinary znode,</b> so it is replicated, backed up and restored like any
 * other, and members that run ZooKeeper store it without enforcing it. docs/reference/files.md has
 * the format of its data.
 */
@NullMarked
package conclave.protocol.tenant;

import org.jspecify.annotations.NullMarked;

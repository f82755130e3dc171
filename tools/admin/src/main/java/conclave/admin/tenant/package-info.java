/**
 * Defines, changes and lists tenants: {@link conclave.admin.tenant.TenantFile} reads them, {@link
 * conclave.admin.tenant.TenantPlanner} finds the steps that make them so, and {@link
 * conclave.admin.tenant.TenantListing} compares their use with their limits.
 *
 * <p><b>A tenant's znode records the ACL entries that were added for it.</b> An entry that was
 * there before belongs to the application, which must keep its access when the tenant is removed.
 *
 * <p><b>That znode names all access that may exist:</b> it changes before an addition, and after a
 * removal. So an interrupted command can be repeated.
 *
 * <p><b>A tenant's logins may change the ACL of their path.</b> YARN and HDFS set the ACL of their
 * parent znode at each start, and exit if they can't.
 */
@NullMarked
package conclave.admin.tenant;

import org.jspecify.annotations.NullMarked;

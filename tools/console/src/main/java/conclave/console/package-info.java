/**
 * The HTTP API for znodes, and the web console on it. {@link Console} is the entry point.
 *
 * <p>The console uses only the client port, etcd's port, the AdminServer and files. With direct
 * access to a server's state, it would be another entry point to secure, and wouldn't work with
 * ZooKeeper. A server grants each request the rights of the console's own address and certificate,
 * which a visitor must not inherit. So the console checks the ACL itself, which costs a second
 * request for each operation.
 *
 * <p><b>A console with credentials admits no stranger.</b> Open znodes would otherwise be readable
 * without the certificate or ticket that the servers require. See {@code Admission}.
 *
 * <p><b>{@code openapi.json} defines the HTTP API.</b> The router, the tests and the pages' types
 * all derive from it. By default, every method except GET counts as a change. So a new operation is
 * audited, and refused by a read-only console, without further code.
 *
 * <p><b>One event loop owns the port and the event streams.</b> Blocking handlers run on separate,
 * bounded pools ({@code web.Workers}), so a long search doesn't delay a write.
 *
 * <p><b>Locks and elections are found through {@code dump},</b> the server's list of ephemeral
 * znodes. Walking the tree would take a request for every znode. That list ignores ACLs, so the
 * console checks that the visitor may read each ancestor.
 *
 * <p><b>A request for the history replays the log twice.</b> A recursive deletion consists of many
 * transactions, and can be recognised only at its last one. The first pass finds these deletions,
 * so that no page of results ends in the middle of one.
 *
 * <p><b>The login token is sent in a header.</b> Browsers would also send a cookie to other ports
 * of the same host.
 *
 * <p><b>The pages are ES modules without a build step.</b> Their libraries come from WebJars, so a
 * JDK and Maven can build everything. {@code package.json} repeats the libraries' versions for the
 * type checker. Preact and htm never treat a string as HTML, and need no {@code eval}. uPlot draws
 * the charts, and Ace edits large values. Selenium and axe are only in tests.
 */
@NullMarked
package conclave.console;

import org.jspecify.annotations.NullMarked;

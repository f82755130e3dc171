/**
 * The transaction log. {@link conclave.storage.log.TxnLog} writes it; tools read a {@link
 * conclave.storage.log.LogFile}.
 */
@NullMarked
package conclave.storage.log;

import org.jspecify.annotations.NullMarked;

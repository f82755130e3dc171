/**
 * Four-letter words, metrics and the audit log.
 *
 * <p>There are two entry points. {@link conclave.server.admin.FourLetterWords} creates the answer
 * to a word from a {@link conclave.server.admin.ServerView}. {@link
 * conclave.server.admin.ServerMetrics} provides a {@link conclave.server.admin.Recorder} for each
 * thread that records metrics.
 */
@NullMarked
package conclave.server.admin;

import org.jspecify.annotations.NullMarked;

/**
 * Asks one server for its state, its health and its clients. No other package of the tools knows
 * the four-letter words and pages that have these. Begin with {@link
 * conclave.admin.member.StateQuery}.
 */
@NullMarked
package conclave.admin.member;

import org.jspecify.annotations.NullMarked;

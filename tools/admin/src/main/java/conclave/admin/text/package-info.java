/** Reads what people type: moments, durations, sizes and quotas. */
@NullMarked
package conclave.admin.text;

import org.jspecify.annotations.NullMarked;

/**
 * What is slow, hot and growing on this server, why sessions have ended, and what has happened.
 * Other threads report to {@link conclave.server.activity.ActivityInbox}; {@link
 * conclave.server.activity.ActivityLog} keeps the lists, in bounded memory and without values.
 *
 * <p>The data for {@code conclave top} is recorded all the time, so it must cost little CPU and
 * bounded memory. No decision of the server depends on it. A member's data is lost when it
 * restarts.
 *
 * <h2>Recording</h2>
 *
 * <p><b>No thread waits for the recording.</b> Threads put observations into a bounded queue
 * ({@code ActivityInbox}), and drop them when it is full. Kinds of observations that can come in
 * floods may fill only half of the queue, so rare ones still fit.
 *
 * <p><b>A request carries no timestamps for its stages.</b> The replica and the log thread record
 * one time for each batch ({@code ZxidTimes}). Only a slow request looks up these times, by its
 * zxid.
 *
 * <p><b>Traffic is sampled by bytes,</b> at exponentially distributed intervals, as in heap
 * profilers. A request that isn't sampled costs a subtraction and two comparisons. Operations and
 * errors have separate samplers, so a flood of reads doesn't hide a rare failure.
 *
 * <h2>Storing</h2>
 *
 * <p><b>One table has all sums,</b> by client, path prefix, operation and result ({@code
 * ActivityTable}). A separate list and threshold for each known kind of incident would miss the
 * next kind. With 160 new rows in each period, a day takes less than 8 MiB.
 *
 * <p><b>Old periods are merged, but keep their peaks.</b> An average would hide a short burst,
 * including the earlier runs of a regular job. So for each operation and result, a merged period
 * finds the busiest ten seconds, and stores what each row contributed then. Storing each row's own
 * peak wouldn't work, because such peaks can't be added.
 *
 * <p><b>Small rows are combined instead of dropped</b> ({@code Folding}). Keeping only the largest
 * rows would miss a queue whose paths never repeat, or a thousand small clients. So small rows lose
 * detail, such as the end of their path, until they are large enough together. The total of each
 * operation and result is unchanged.
 *
 * <p><b>The table doesn't know which client owns data, or which paths are watched.</b> That would
 * cost memory or time for every znode and watch. The tools infer the missing column from the
 * requests of the same period.
 *
 * <p><b>The tools decide what is unusual</b> ({@code Rises}), because an application's clients
 * spread over all members. Only a member knows its limits, so it records an event when it nears
 * one.
 */
@NullMarked
package conclave.server.activity;

import org.jspecify.annotations.NullMarked;

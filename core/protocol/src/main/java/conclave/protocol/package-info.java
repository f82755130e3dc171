/**
 * Messages between clients and servers, and records on disk, as values with their encoding.
 *
 * <p>Nothing here uses threads, clocks, sockets or files. The entry points are {@link
 * conclave.protocol.Request}, {@link conclave.protocol.Reply} and {@link conclave.protocol.Txn}, a
 * change in the log and between servers. Leaders and learners exchange {@link
 * conclave.protocol.QuorumPacket}s; during elections, servers exchange {@link
 * conclave.protocol.Notification}s. {@link conclave.protocol.MembershipText} is an ensemble's
 * configuration.
 *
 * <p>The encoding is jute, the record format of ZooKeeper: big-endian integers, booleans of one
 * byte, strings and buffers as an {@code int} length followed by the bytes (length &minus;1 is
 * null), vectors as an {@code int} count followed by the elements (count &minus;1 is null). Only
 * {@link conclave.protocol.JuteReader} and {@link conclave.protocol.JuteWriter} implement these
 * rules.
 */
@NullMarked
package conclave.protocol;

import org.jspecify.annotations.NullMarked;

/**
 * The replicated key-value state behind the etcd v3 API. It uses no threads, clocks, sockets, files
 * or logs; time is an argument.
 *
 * <p>The entry point is {@link conclave.keyspace.Keyspace}, an immutable value. {@code
 * evaluate(request) → reply, change, next keyspace} decides, {@code apply(change) → next keyspace}
 * follows, {@code read} and {@code events} answer. Beside it are {@link
 * conclave.keyspace.LeaseExpiry} for the leader, and {@link conclave.keyspace.ImageWriter} and
 * {@link conclave.keyspace.ImageReader} for snapshots. {@link conclave.keyspace.KeyspaceService} is
 * what a server offers to the module {@code etcd}.
 *
 * <h2>Members</h2>
 *
 * <p>The leader evaluates each request against the keyspace that results from all changes in
 * flight, and logs the {@link conclave.keyspace.Change}. When that is committed, the leader adopts
 * the keyspace which it has already computed, and the other members apply the change. A leader that
 * steps down discards the keyspaces in flight. The member that holds the request calls {@code
 * reply(request, change)} on the keyspace before the change.
 *
 * <h2>Threads</h2>
 *
 * <p>Any thread may read a keyspace that was published to it, without a lock, while the next ones
 * are made. A keyspace shares almost all its memory with its successors, so keeping one for a
 * snapshot costs only what is replaced meanwhile. Byte arrays are shared, too: never modify one
 * that was passed in or returned.
 *
 * <h2>Why keys aren't znodes</h2>
 *
 * <p>etcd's API has flat keys, a revision that counts the changes, conditional transactions,
 * leases, and watches that resume from an old revision. The tree of znodes has none of these. Keys
 * and znodes must nevertheless share one log, one election and one snapshot position. An ensemble
 * without keys must stay compatible with ZooKeeper, byte for byte. One znode for each key wouldn't
 * work: a {@code multi} that deletes 1,000,000 keys is larger than any log entry that ZooKeeper
 * reads.
 *
 * <p><b>The revision isn't the zxid.</b> Clients expect it to grow in steps of 1, and a zxid jumps
 * at each election.
 *
 * <p><b>A lease isn't a session.</b> Clients choose a lease's id, and a key can move to another
 * lease.
 *
 * <p><b>The log contains the outcome of a request</b> ({@code Change}), with the revision and a
 * digest. Members don't evaluate the request again, so they reach the same state even with other
 * settings or another version. A member that has diverged notices it by the digest, and stops
 * serving.
 *
 * <p><b>Refusals are logged, too,</b> because they may depend on changes that aren't committed yet.
 *
 * <p><b>A change is encoded as a {@code setData} on {@code /zookeeper/keys}.</b> ZooKeeper's tools
 * would take a new type of record for damage.
 *
 * <p>The keys are in a separate file {@code keys.ZXID}, because ZooKeeper refuses a snapshot with
 * an unknown section. Every snapshot gets its own key file. An older key file would need the log
 * since then, and ZooKeeper's cleanup job deletes the log before the oldest snapshot that it keeps.
 * The tree also contains the last change of keys, so a starting server notices if changes are
 * missing.
 *
 * <p><b>Resuming watchers share an index of the history</b> ({@code BlockIndex}), which the first
 * of them builds. A single scan for all waiting watchers wouldn't help, because etcd's Go client
 * resumes one watcher at a time.
 *
 * <p>Unlike in etcd, a transaction may visit at most 2,000,000 keys, because the leader does
 * nothing else meanwhile.
 */
@NullMarked
package conclave.keyspace;

import org.jspecify.annotations.NullMarked;

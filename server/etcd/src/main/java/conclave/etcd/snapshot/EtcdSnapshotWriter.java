package conclave.etcd.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import conclave.etcd.snapshot.BoltWriter.Entry;
import conclave.etcd.values.EtcdVersions;
import conclave.etcd.values.WireValues;
import conclave.etcd.wire.SnapshotResponse;
import conclave.etcd.wire.StoredLease;
import conclave.etcd.wire.StoredRole;
import conclave.etcd.wire.StoredUser;
import conclave.etcd.wire.UserAddOptions;
import conclave.keyspace.Auth;
import conclave.keyspace.BcryptSecret;
import conclave.keyspace.KeyValue;
import conclave.keyspace.Keyspace;
import conclave.keyspace.Lease;
import conclave.keyspace.MappedList;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Encodes a keyspace without its history as the replies of {@code Maintenance/Snapshot}. Their
 * blobs together are the file. Not thread-safe.
 */
public final class EtcdSnapshotWriter implements Iterator<SnapshotResponse> {
  private static final int BLOB_BYTES = 32 << 10;

  /** The estimated memory for the position of a page. */
  private static final int NODE_BYTES = 80;

  private final MessageDigest hash = EtcdSchema.newHash();
  private final Iterator<byte[]> parts;
  private final long memoryBytes;
  private ByteString unsent = ByteString.EMPTY;
  private long remainingBytes;
  private boolean hasNext = true;

  /** Sorts and measures all keys, so it is not for event loops. */
  public EtcdSnapshotWriter(Keyspace keyspace) {
    Auth auth = keyspace.auth();
    SortedMap<String, List<Entry>> buckets = new TreeMap<>();
    EtcdSchema.OTHERS.forEach(name -> buckets.put(name, List.of()));
    buckets.put(EtcdSchema.KEYS, keys(keyspace));
    buckets.put(EtcdSchema.META, compaction(keyspace.revision()));
    buckets.put(EtcdSchema.LEASES, leases(keyspace));
    buckets.put(
        EtcdSchema.AUTH,
        List.of(
            entry(EtcdSchema.AUTH_ENABLED, new byte[] {(byte) (auth.isEnabled() ? 1 : 0)}),
            entry(EtcdSchema.AUTH_REVISION, number(Math.max(1, auth.revision())))));
    buckets.put(EtcdSchema.USERS, byName(auth.users(), name -> user(auth, name)));
    buckets.put(EtcdSchema.ROLES, byName(auth.roles(), name -> role(auth, name)));
    BoltWriter file = new BoltWriter(buckets);
    this.parts = file.parts();
    this.remainingBytes = file.sizeBytes();
    this.memoryBytes =
        (long) Integer.BYTES * keyspace.keyCount()
            // Unlike keys, users and roles are encoded in advance.
            + auth.sizeBytes() / 2
            + remainingBytes / BoltWriter.PAGE_BYTES * NODE_BYTES;
  }

  /** The users whose password etcd can't check, because its hash isn't bcrypt. */
  public static List<String> usersWithoutBcrypt(Auth auth) {
    return auth.users().stream()
        .filter(name -> {
          byte[] password = Objects.requireNonNull(auth.password(name));
          return password.length > 0 && BcryptSecret.hashIn(password) == null;
        })
        .toList();
  }

  /** The estimated memory beside the keyspace. */
  public long memoryBytes() {
    return memoryBytes;
  }

  private static List<Entry> keys(Keyspace keyspace) {
    List<KeyValue> kvs = new ArrayList<>(keyspace.keyList());
    kvs.sort(Comparator.comparingLong(KeyValue::modRevision));
    long last = kvs.isEmpty() ? Keyspace.EMPTY.revision() : kvs.get(kvs.size() - 1).modRevision();
    int size = kvs.size() + (last < keyspace.revision() ? 1 : 0);
    Entry marker = revisionMarker(keyspace);
    return MappedList.ofIndexes(size, i -> i < kvs.size() ? entry(kvs.get(i), i) : marker);
  }

  private static Entry entry(KeyValue kv, int position) {
    return new Entry(
        EtcdSchema.revision(kv.modRevision(), position), WireValues.message(kv).toByteArray());
  }

  /**
   * The deletion of a key that doesn't exist. {@code snapshot status} and {@code --bump-revision}
   * take the revision from the last entry, and would otherwise find an older one.
   */
  private static Entry revisionMarker(Keyspace keyspace) {
    byte[] unused = {0};
    while (keyspace.get(unused) != null) {
      unused = new byte[unused.length + 1];
    }
    byte[] key =
        Arrays.copyOf(EtcdSchema.revision(keyspace.revision(), 0), EtcdSchema.REVISION_BYTES + 1);
    key[EtcdSchema.REVISION_BYTES] = EtcdSchema.TOMBSTONE;
    return new Entry(
        key, WireValues.message(new KeyValue(unused, new byte[0], 0, 0, 0, 0)).toByteArray());
  }

  private static List<Entry> compaction(long revision) {
    byte[] mark = EtcdSchema.revision(revision, 0);
    return List.of(
        entry(EtcdSchema.FINISHED_COMPACTION, mark), entry(EtcdSchema.SCHEDULED_COMPACTION, mark));
  }

  private static List<Entry> leases(Keyspace keyspace) {
    List<Lease> leases = new ArrayList<>(keyspace.leaseList());
    leases.sort((a, b) -> Long.compareUnsigned(a.id(), b.id()));
    return new MappedList<>(
        leases,
        lease ->
            new Entry(
                number(lease.id()),
                StoredLease.newBuilder()
                    .setID(lease.id())
                    .setTTL(lease.ttlSeconds())
                    .build()
                    .toByteArray()));
  }

  private static List<Entry> byName(List<String> names, Function<String, Message> value) {
    return sorted(names).stream()
        .map(name -> entry(name, value.apply(name).toByteArray()))
        .toList();
  }

  /** In Go's order of strings, on which etcd's searches rely. */
  private static List<String> sorted(List<String> names) {
    return names.stream()
        .sorted(Comparator.comparing(name -> name.getBytes(UTF_8), Arrays::compareUnsigned))
        .toList();
  }

  private static String hashText(byte[] password) {
    String bcrypt = BcryptSecret.hashIn(password);
    if (bcrypt != null) {
      return bcrypt;
    }
    return password.length == 0
        ? ""
        : EtcdSchema.OWN_HASH + Base64.getEncoder().encodeToString(password);
  }

  private static StoredUser user(Auth auth, String name) {
    byte[] password = Objects.requireNonNull(auth.password(name));
    return StoredUser.newBuilder()
        .setName(name)
        .setPassword(ByteString.copyFromUtf8(hashText(password)))
        .addAllRoles(sorted(Objects.requireNonNull(auth.rolesOf(name))))
        .setOptions(UserAddOptions.newBuilder().setNoPassword(password.length == 0))
        .build();
  }

  private static StoredRole role(Auth auth, String name) {
    StoredRole.Builder role = StoredRole.newBuilder().setName(name);
    Objects.requireNonNull(auth.permissionsOf(name))
        .forEach(permission -> role.addKeyPermission(WireValues.message(permission)));
    return role.build();
  }

  private static Entry entry(String key, byte[] value) {
    return new Entry(key.getBytes(UTF_8), value);
  }

  private static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  @Override
  public boolean hasNext() {
    return hasNext;
  }

  @Override
  public SnapshotResponse next() {
    if (remainingBytes == 0) {
      hasNext = false;
      return reply(ByteString.copyFrom(hash.digest()));
    }
    while (unsent.size() < BLOB_BYTES && parts.hasNext()) {
      byte[] part = parts.next();
      hash.update(part);
      unsent = unsent.concat(UnsafeByteOperations.unsafeWrap(part));
    }
    ByteString blob = unsent.substring(0, Math.min(BLOB_BYTES, unsent.size()));
    unsent = unsent.substring(blob.size());
    remainingBytes -= blob.size();
    return reply(blob);
  }

  private SnapshotResponse reply(ByteString blob) {
    return SnapshotResponse.newBuilder()
        .setRemainingBytes(remainingBytes)
        .setBlob(blob)
        .setVersion(EtcdVersions.STORAGE)
        .build();
  }
}

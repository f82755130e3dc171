package conclave.etcd.snapshot;

import static conclave.etcd.snapshot.BoltReader.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import conclave.etcd.values.EtcdVersions;
import conclave.etcd.values.WireValues;
import conclave.etcd.wire.StoredLease;
import conclave.etcd.wire.StoredRole;
import conclave.etcd.wire.StoredUser;
import conclave.keyspace.Auth;
import conclave.keyspace.BcryptSecret;
import conclave.keyspace.KeyValue;
import conclave.keyspace.Keyspace;
import conclave.keyspace.Lease;
import conclave.keyspace.Limits;
import conclave.keyspace.Permission;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/** Reads the keys, leases, users and roles of a snapshot of etcd, without their history. */
public final class EtcdSnapshotReader {
  private static final int HASH_BYTES = 32;
  private static final int SECTOR_BYTES = 512;
  private static final int BUFFER_BYTES = 1 << 16;
  private static final Pattern OWN_HASH =
      Pattern.compile(Pattern.quote(EtcdSchema.OWN_HASH) + "([A-Za-z0-9+/]{70}==)");

  /**
   * What a snapshot contains.
   *
   * @param warnings sentences for the user
   */
  public record Contents(Keyspace keyspace, List<String> warnings) {}

  private final FileChannel file;
  private final BoltReader database;
  private final List<String> warnings = new ArrayList<>();
  private final Map<Long, Lease> leases = new HashMap<>();
  private final SortedMap<byte[], KeyValue> keys = new TreeMap<>(Arrays::compareUnsigned);
  private long revision = Keyspace.EMPTY.revision();

  private EtcdSnapshotReader(FileChannel file) throws IOException {
    this.file = file;
    this.database = new BoltReader(file);
  }

  /** Whether a file begins like a snapshot of etcd; false if it can't be read. */
  public static boolean recognises(Path path) {
    if (!Files.isRegularFile(path)) {
      return false;
    }
    try {
      return BoltReader.hasMagic(PackedFile.head(path, BoltFormat.META_BYTES));
    } catch (IOException unreadable) {
      return false;
    }
  }

  /**
   * Reads a snapshot, or a copy of a member's {@code snap/db}. The same file always gives the same
   * keyspace, so that all members of an ensemble can be restored from it. So do all databases that
   * etcd restores from one snapshot.
   *
   * @param log that etcd's restore has written with this database; null for any other file
   * @throws InvalidSnapshotException if it is damaged
   */
  public static Contents read(Path path, @Nullable RestoredLog log) throws IOException {
    try (FileChannel file = PackedFile.open(path)) {
      return new EtcdSnapshotReader(file).contents(log);
    } catch (ZipException | EOFException e) {
      throw new InvalidSnapshotException("its compressed data is damaged or truncated", e);
    } catch (InvalidProtocolBufferException e) {
      throw new InvalidSnapshotException("an entry is damaged", e);
    }
  }

  private Contents contents(@Nullable RestoredLog log) throws IOException {
    byte[] secret = log == null ? verifyHash() : verifyRestore(log);
    require(
        database.has(EtcdSchema.KEYS) && database.has(EtcdSchema.META),
        "it is the bbolt database of another program");
    readMeta();
    database.forEach(EtcdSchema.LEASES, this::readLease);
    database.forEach(EtcdSchema.KEYS, this::readKey);
    detachFromMissingLeases();
    Auth auth = readAuth(secret);
    try {
      return new Contents(
          Keyspace.of(revision, List.copyOf(keys.values()), leases.values(), auth),
          List.copyOf(warnings));
    } catch (IllegalArgumentException e) {
      throw new InvalidSnapshotException(String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Returns a key for tokens that follows from the file, but not from its checksum, which may be
   * public.
   */
  private byte[] verifyHash() throws IOException {
    long rest = file.size() % SECTOR_BYTES;
    require(rest == 0 || rest == HASH_BYTES, "it is truncated, or has additional bytes");
    long length = file.size() - rest;
    MessageDigest hash = EtcdSchema.newHash();
    MessageDigest secret = newSecret();
    for (long at = 0; at < length; at += BUFFER_BYTES) {
      byte[] bytes = BoltReader.read(file, at, (int) Math.min(BUFFER_BYTES, length - at)).array();
      hash.update(bytes);
      secret.update(bytes);
    }
    if (rest == 0) {
      warnings.add(
          "The file has no checksum. If it is a member's snap/db, it may lack the last writes.");
    } else {
      require(
          Arrays.equals(hash.digest(), BoltReader.read(file, length, HASH_BYTES).array()),
          "its checksum is wrong");
    }
    return secret.digest();
  }

  /** Returns a key for tokens that follows from the entries: the pages differ between members. */
  private byte[] verifyRestore(RestoredLog log) throws IOException {
    require(
        number(settings(EtcdSchema.META).get("consistent_index")) == log.lastIndex(),
        "its restore is incomplete, or it was changed afterwards; repeat the restore");
    MessageDigest secret = newSecret();
    for (String bucket : List.of(EtcdSchema.USERS, EtcdSchema.LEASES, EtcdSchema.KEYS)) {
      database.forEach(bucket, (name, value) -> secret.update(value));
    }
    return secret.digest();
  }

  private static MessageDigest newSecret() {
    MessageDigest secret = EtcdSchema.newHash();
    secret.update("key for tokens".getBytes(UTF_8));
    return secret;
  }

  private Map<String, byte[]> settings(String bucket) throws IOException {
    Map<String, byte[]> settings = new HashMap<>();
    database.forEach(bucket, (name, value) -> settings.put(new String(name, UTF_8), value));
    return settings;
  }

  private void readMeta() throws IOException {
    Map<String, byte[]> meta = settings(EtcdSchema.META);
    for (String name : List.of(EtcdSchema.FINISHED_COMPACTION, EtcdSchema.SCHEDULED_COMPACTION)) {
      revision = Math.max(revision, number(meta.get(name)));
    }
    byte[] stored = meta.get("storageVersion");
    String version = stored == null ? EtcdVersions.STORAGE : new String(stored, UTF_8);
    if (!version.matches("3\\.[5-7]\\..*")) {
      warnings.add("The file is from etcd " + version + ". Only data that etcd 3.7 knows is read.");
    }
  }

  private static long number(byte @Nullable [] bytes) throws IOException {
    require(bytes == null || bytes.length >= Long.BYTES, "a revision is damaged");
    return bytes == null ? 0 : ByteBuffer.wrap(bytes).getLong();
  }

  private void readLease(byte[] id, byte[] value) throws IOException {
    StoredLease lease = StoredLease.parseFrom(value);
    leases.put(
        lease.getID(),
        new Lease(lease.getID(), Math.max(lease.getTTL(), Limits.DEFAULT.minTtlSeconds())));
  }

  private void readKey(byte[] at, byte[] value) throws IOException {
    boolean isDeletion =
        at.length == EtcdSchema.REVISION_BYTES + 1
            && at[EtcdSchema.REVISION_BYTES] == EtcdSchema.TOMBSTONE;
    require(isDeletion || at.length == EtcdSchema.REVISION_BYTES, "a revision is damaged");
    revision = Math.max(revision, number(at));
    KeyValue kv = WireValues.keyValue(conclave.etcd.wire.KeyValue.parseFrom(value));
    if (isDeletion) {
      keys.remove(kv.key());
    } else if (value.length > 0) {
      // --bump-revision leaves an empty entry.
      keys.put(kv.key(), kv);
    }
  }

  /** etcd keeps such keys, too, and they never expire. */
  private void detachFromMissingLeases() {
    List<KeyValue> orphans =
        keys.values().stream()
            .filter(kv -> kv.lease() != 0 && !leases.containsKey(kv.lease()))
            .toList();
    for (KeyValue kv : orphans) {
      keys.put(
          kv.key(),
          new KeyValue(
              kv.key(), kv.value(), kv.createRevision(), kv.modRevision(), kv.version(), 0));
    }
    if (!orphans.isEmpty()) {
      warnings.add("Keys whose lease is missing are kept without one: " + orphans.size() + ".");
    }
  }

  private Auth readAuth(byte[] secret) throws IOException {
    Map<String, Auth.User> users = new HashMap<>();
    database.forEach(
        EtcdSchema.USERS,
        (name, value) -> {
          StoredUser user = StoredUser.parseFrom(value);
          users.put(
              user.getName(), new Auth.User(password(user), new TreeSet<>(user.getRolesList())));
        });
    Map<String, List<Permission>> roles = new HashMap<>();
    database.forEach(
        EtcdSchema.ROLES,
        (name, value) -> {
          StoredRole role = StoredRole.parseFrom(value);
          // etcd stores permissions of unknown types, which grant nothing.
          roles.put(
              role.getName(),
              role.getKeyPermissionList().stream()
                  .filter(
                      each -> each.getPermType() != conclave.etcd.wire.Permission.Type.UNRECOGNIZED)
                  .map(WireValues::permission)
                  .toList());
        });
    Map<String, byte[]> auth = settings(EtcdSchema.AUTH);
    boolean isEnabled = Arrays.equals(auth.get(EtcdSchema.AUTH_ENABLED), new byte[] {1});
    return Auth.of(isEnabled, number(auth.get(EtcdSchema.AUTH_REVISION)), secret, users, roles);
  }

  private byte[] password(StoredUser user) {
    String hash = user.getPassword().toStringUtf8();
    if (user.getOptions().getNoPassword()) {
      return new byte[0];
    }
    if (BcryptSecret.cost(hash) > 0) {
      return BcryptSecret.of(hash);
    }
    Matcher own = OWN_HASH.matcher(hash);
    if (own.matches()) {
      return Base64.getDecoder().decode(own.group(1));
    }
    warnings.add(
        "The file lacks the password of the user "
            + user.getName()
            + ", who can log in only by a certificate.");
    return new byte[0];
  }
}

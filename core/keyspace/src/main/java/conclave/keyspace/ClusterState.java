package conclave.keyspace;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the members agree on besides keys and leases. Immutable. */
final class ClusterState {
  static final ClusterState EMPTY = new ClusterState(0, false, new TreeMap<>());

  private final long id;
  private final boolean hasSpaceAlarm;
  private final SortedMap<Long, String> clientUrls;

  /** Computed once, because each change of keys needs it. */
  private final long digest;

  private ClusterState(long id, boolean hasSpaceAlarm, SortedMap<Long, String> clientUrls) {
    this.id = id;
    this.hasSpaceAlarm = hasSpaceAlarm;
    this.clientUrls = clientUrls;
    this.digest = isEmpty() ? 0 : computeDigest();
  }

  private long computeDigest() {
    JuteWriter bytes = new JuteWriter(100);
    write(bytes);
    return KeyValue.mix(3, bytes.toByteArray());
  }

  static ClusterState read(JuteReader in) {
    long id = in.readLong();
    boolean hasSpaceAlarm = in.readBool();
    TreeMap<Long, String> clientUrls = new TreeMap<>();
    for (Effect.Advertise member : in.readVector(Effect.Advertise::read)) {
      clientUrls.put(member.member(), member.clientUrl());
    }
    return new ClusterState(id, hasSpaceAlarm, clientUrls);
  }

  void write(JuteWriter out) {
    out.writeLong(id);
    out.writeBool(hasSpaceAlarm);
    out.writeVector(
        clientUrls.entrySet().stream()
            .map(member -> new Effect.Advertise(id, member.getKey(), member.getValue()))
            .toList(),
        (to, member) -> member.writeFields(to));
  }

  boolean isEmpty() {
    return id == 0 && !hasSpaceAlarm && clientUrls.isEmpty();
  }

  /** The ensemble's id for clients; 0 until a member has proposed one. */
  long id() {
    return id;
  }

  /**
   * Whether puts and new leases are refused, because the quota was exceeded and no client has
   * cleared the alarm since.
   */
  boolean hasSpaceAlarm() {
    return hasSpaceAlarm;
  }

  /** Where clients reach a member, or null if it hasn't advertised itself. */
  @Nullable String clientUrl(long member) {
    return clientUrls.get(member);
  }

  ClusterState withId(long next) {
    return new ClusterState(next, hasSpaceAlarm, clientUrls);
  }

  ClusterState withSpaceAlarm(boolean isActive) {
    return new ClusterState(id, isActive, clientUrls);
  }

  /** The first member that advertises itself determines the ensemble's id. */
  ClusterState with(Effect.Advertise member) {
    TreeMap<Long, String> changed = new TreeMap<>(clientUrls);
    changed.put(member.member(), member.clientUrl());
    return new ClusterState(id == 0 ? member.cluster() : id, hasSpaceAlarm, changed);
  }

  long digest() {
    return digest;
  }
}

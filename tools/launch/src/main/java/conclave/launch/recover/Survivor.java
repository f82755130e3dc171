package conclave.launch.recover;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.member.QueriedServer;
import conclave.consensus.Membership;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.MemberRecord;
import conclave.protocol.Paths;
import conclave.protocol.status.DataPosition;
import conclave.protocol.status.Problem.Code;
import conclave.state.LastChange;
import conclave.state.Lineage;
import conclave.state.NewEnsemble;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.SurvivingData;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A member's data, in a directory or in a running server.
 *
 * @param place the directory, or the server's address
 * @param position null if the server doesn't report it
 * @param ensembleId null if the data has none
 * @param supersededBy the id of the ensemble whose recovery has ended this one, or null
 * @param files null for a running server
 */
record Survivor(
    long id,
    String place,
    @Nullable DataPosition position,
    @Nullable String ensembleId,
    @Nullable String supersededBy,
    @Nullable Stored files) {
  /**
   * What only a directory shows. It doesn't keep the state, because the heap may hold only one.
   *
   * @param members those in the tree; null if it has none
   */
  record Stored(
      StorageOptions options,
      long highestEpoch,
      long revision,
      LastChange lastChange,
      @Nullable Membership members,
      MemberRecord record,
      List<String> losses) {}

  static Survivor running(long id, QueriedServer status) {
    return new Survivor(
        id,
        status.address(),
        status.state().position(),
        status.state().ensembleId(),
        status.state().text(Code.SUPERSEDED),
        null);
  }

  static Survivor read(long id, StorageOptions options) throws IOException {
    SurvivingData data = load(options);
    StateMachine state = data.state();
    long successor = data.record().supersededBy();
    return new Survivor(
        id,
        options.dataDir().toString(),
        new DataPosition(
            id, state.lastAppliedZxid(), data.currentEpoch(), !data.losses().isEmpty()),
        state.lineage().exists() ? Lineage.format(state.lineage().ensembleId()) : null,
        successor == 0 ? null : Lineage.format(successor),
        new Stored(
            options,
            data.highestEpoch(),
            NewEnsemble.revisionOf(state),
            LastChange.of(state),
            membersIn(state),
            data.record(),
            data.losses()));
  }

  static SurvivingData load(StorageOptions options) throws IOException {
    return SurvivingData.read(new RealDisk(), options, StateConfig.DEFAULT.withExtendedTypes(true));
  }

  private static @Nullable Membership membersIn(StateMachine state) {
    byte[] data = state.data(Paths.CONFIG);
    try {
      return data == null || data.length == 0 ? null : Membership.parse(new String(data, UTF_8));
    } catch (MalformedRecordException overwrittenByAClient) {
      return null;
    }
  }

  boolean isRunning() {
    return files == null;
  }

  /** Whether the member itself knows no reason to withhold its vote. */
  boolean claimsVote() {
    return supersededBy == null && (position == null || !position.isIncomplete());
  }

  /** Whether this member's record shows that the other one has lost its disk. */
  boolean provesEmptied(Survivor other) {
    return other.position != null
        && other.lastZxid() == 0
        && files != null
        && files.record().hasJoined(other.id);
  }

  long lastZxid() {
    return position == null ? 0 : position.lastZxid();
  }

  long highestEpoch() {
    return files != null ? files.highestEpoch() : position == null ? 0 : position.epoch();
  }

  long revision() {
    return files == null ? 0 : files.revision();
  }

  String name() {
    return "server " + id + " (" + place + ")";
  }

  String text() {
    return name()
        + ": "
        + (position == null ? "doesn't report its last zxid" : position.text())
        + (ensembleId == null ? "" : ", ensemble id " + ensembleId)
        + (supersededBy == null ? "" : ", already recovered as " + supersededBy)
        + (files == null
            ? ""
            : files.losses().stream().map("\n    "::concat).collect(Collectors.joining()));
  }
}

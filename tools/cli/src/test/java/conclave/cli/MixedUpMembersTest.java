package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.Target;
import conclave.admin.member.StateQuery;
import conclave.harness.Await;
import conclave.harness.Directories;
import conclave.protocol.Acl;
import conclave.protocol.HostPort;
import conclave.protocol.JuteWriter;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.replica.Serving;
import conclave.state.Caller;
import conclave.state.CommitMark;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.Storage;
import conclave.testkit.TestEnsemble;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members with another ensemble's files, with a copy's, or with modified ones. */
@Tag("full")
class MixedUpMembersTest extends ThreeMembers {
  /** Runs another ensemble into a later epoch, and returns the files of its leader. */
  private Path otherEnsemble(Path startFiles) throws IOException {
    try (TestEnsemble other = TestEnsemble.start(3, SETTINGS)) {
      stopAll(other);
      for (long member : other.members()) {
        if (startFiles != null) {
          replace(files(other, member), startFiles);
        }
      }
      startAll(other);
      create(other, "/foreign");
      stopAll(other);
      startAll(other);
      create(other, "/later");
      long leader = other.leader();
      stopAll(other);
      Directories.copy(files(other, leader), dir.resolve("other"));
      return dir.resolve("other");
    }
  }

  @Test
  void aWrongVolumeDestroysNothingAndCanBeGivenUp() throws Exception {
    String id = status().replaceAll("(?s).*Ensemble id (\\p{XDigit}{16})\\..*", "$1");
    assertThat(run("status", "--json", ensemble.connectString()))
        .contains("\"ensemble_id\":\"" + id + "\"");
    stopAll(ensemble);
    replace(files(ensemble, 3), otherEnsemble(null));
    startAll(ensemble);

    assertThat(awaitStatus("2 of 3 voters are up", "Server 3 belongs to another ensemble"))
        .contains("different ensemble ids", "its ensemble id is " + id, "conclave reset-member");
    assertThat(read(1, "ls", "/")).contains("shared").doesNotContain("foreign");
    assertThat(reset(3)).contains("used by another running server");
    ensemble.stopMember(3);
    assertThat(run("log", "dump", ensemble.dataDir(3).toString())).contains("/foreign", "/later");

    assertThat(reset(3)).contains("replaced-1");
    ensemble.startMember(3);
    assertThat(awaitStatus("3 of 3 voters are up", "Ensemble id " + id)).doesNotContain("belongs");
    assertThat(read(3, "ls", "/")).contains("shared").doesNotContain("foreign");
    assertThat(run("log", "dump", ensemble.dataDir(3).resolve("replaced-1").toString()))
        .contains("/foreign", "/later");
  }

  @Test
  void aCopyThatWentItsOwnWayNeitherLeadsNorFollows() throws Exception {
    long source = ensemble.leader();
    stopAll(ensemble);
    Directories.copy(files(ensemble, source), dir.resolve("copy"));
    startAll(ensemble);
    ensemble.awaitServing();
    create(ensemble, "/production");
    Path staging = otherEnsemble(dir.resolve("copy"));
    stopAll(ensemble);
    replace(files(ensemble, 3), staging);
    startAll(ensemble);

    awaitStatus("2 of 3 voters are up", "have different histories");
    assertThat(read(1, "ls", "/")).contains("production").doesNotContain("foreign");
    assertThat(ensemble.server(3).role().serving()).isEqualTo(Serving.NONE);
    assertThat(run("log", "dump", ensemble.dataDir(3).toString())).contains("/foreign", "/later");
  }

  /** Standalone servers of ZooKeeper and older versions continue the epoch without a term. */
  @Test
  void aCopyThatAnOlderStandaloneServerHasUsedDoesNotLead() throws Exception {
    stopLevel();
    // Continues the epoch, as the ensemble would have without the stop.
    for (long member : List.of(1L, 2L)) {
      append(member, "/production", 2, true);
    }
    append(3, "/staging", 9, false);
    startAll(ensemble);

    awaitStatus("2 of 3 voters are up", "have different histories");
    assertThat(read(1, "ls", "/")).contains("production-1").doesNotContain("staging");
  }

  /**
   * Logs creates in the files of a stopped member, and records the last one as committed or not.
   */
  private void append(long member, String prefix, int count, boolean isRecorded) {
    try (Storage storage =
        Storage.open(StorageOptions.in(ensemble.dataDir(member)), new RealDisk())) {
      StateMachine state =
          storage.recoverMember(StateConfig.DEFAULT, Notices.NONE).recovered().state();
      JuteWriter body = new JuteWriter();
      for (int i = 0; i < count; i++) {
        Request create = new Request.Create(OpCode.CREATE, prefix + "-" + i, null, Acl.OPEN, 0, 0);
        LoggedTxn txn =
            state.prepare(create, new Caller(0, 0, List.of()), state.lastAppliedZxid() + 1, count);
        storage.log().append(txn);
        state.apply(txn, EventSink.NONE);
        body.reset();
        txn.write(body);
      }
      long zxid = storage.log().sync();
      if (isRecorded) {
        long token = state.lineage().at(zxid).term().token();
        long fingerprint = CommitMark.fingerprint(body.toByteArray());
        storage.commitMark().write(new CommitMark(zxid, token, fingerprint, zxid, 0));
      }
    }
  }

  /** Changes a znode in the files of a stopped member, without a transaction. */
  private void modify(long member) {
    try (Storage storage =
        Storage.open(StorageOptions.in(ensemble.dataDir(member)), new RealDisk())) {
      StateMachine state =
          storage.recoverMember(StateConfig.DEFAULT, Notices.NONE).recovered().state();
      byte[] data = "modified".getBytes(StandardCharsets.UTF_8);
      state.apply(
          new LoggedTxn(
              new TxnHeader(0, 0, state.lastAppliedZxid(), 1),
              new Txn.SetData(OpCode.SET_DATA, "/shared", data, 0),
              null),
          EventSink.NONE);
      storage.install(state);
    }
  }

  private long zxidOf(long member) {
    return new StateQuery(Target.of(ensemble.connectString()), 20_000)
        .ask(new HostPort("127.0.0.1", ensemble.server(member).clientPort()))
        .zxid();
  }

  /** Stops all members after the same transaction. */
  private void stopLevel() throws Exception {
    Await.until("no member lags", () -> zxidOf(1) == zxidOf(2) && zxidOf(2) == zxidOf(3));
    stopAll(ensemble);
  }

  @Test
  void aCandidateThatAQuorumContradictsIsResynchronised() throws Exception {
    stopLevel();
    modify(3);
    startAll(ensemble);

    ensemble.awaitServing();
    for (long member : ensemble.members()) {
      assertThat(read(member, "get", "/shared")).contains("intact");
      assertThat(keptBy(member)).hasSize(member == 3 ? 1 : 0);
    }
  }

  @Test
  void withoutAQuorumForEitherDigestTheOperatorDecides() throws Exception {
    stopLevel();
    modify(2);
    ensemble.startMember(2);
    ensemble.startMember(1);

    assertThat(awaitStatus("have different data at zxid", "No leader"))
        .contains("its digest is", "conclave reset-member");
    Await.until(
        "a probe names the conflict",
        () ->
            Main.execute("health", "127.0.0.1:" + ensemble.server(1).adminPort()) == 1
                && captured.out().contains("have different data at zxid"));
    assertThat(keptBy(1)).isEmpty();
    assertThat(keptBy(2)).isEmpty();

    ensemble.stopMember(2);
    reset(2, "--vote");
    ensemble.startMember(2);
    ensemble.awaitServing();
    assertThat(read(2, "get", "/shared")).contains("intact");
  }

  @Test
  void routineSnapshotsKeepNoFiles() throws Exception {
    ensemble.close();
    ensemble = TestEnsemble.start(3, "tickTime=100", "syncLimit=100", "forceSnapshotSync=true");
    for (int round = 0; round < 3; round++) {
      long stopped = ensemble.leader();
      ensemble.stopMember(stopped);
      ensemble.awaitServing();
      create(ensemble, "/round-" + round);
      ensemble.startMember(stopped);
      ensemble.awaitServing();
    }
    for (long member : ensemble.members()) {
      assertThat(keptBy(member)).isEmpty();
    }
  }
}

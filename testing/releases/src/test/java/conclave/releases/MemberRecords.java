package conclave.releases;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.ChildProcess;
import conclave.protocol.Invitation;
import conclave.protocol.MemberRecord;
import conclave.storage.RealDisk;
import conclave.storage.marks.MemberFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The files {@code conclave.record} and {@code conclave.invitation}. Beside three members, there
 * are variants of them: an emptied one with and without a vote, a recovered one, one that is to
 * join it, and one that has met it.
 */
record MemberRecords() implements Artifact {
  private static final String EXPECTED = "records.txt";

  @Override
  public String fileName() {
    return "member-records.zip";
  }

  @Override
  public void record(Path work) throws Exception {
    try (Installation members = new Installation(work)) {
      for (int id = 1; id <= 3; id++) {
        RecoveryFiles.configure(members, id);
      }
      copy(members, "2", "empty");
      copy(members, "2", "invited");
      Files.createDirectory(members.file("invited/data/version-2"));
      RecoveryFiles.startAll(members);
      members.eventually(
          () -> assertThat(List.of(1L, 2L, 3L)).allMatch(files(members, "1").record()::hasJoined));
      members.stopServers();
      members.run("reset-member --vote files/invited/zoo.cfg");
      copy(members, "1", "recovered");
      copy(members, "2", "superseded");
      copy(members, "3", "joining");
      members.run(
          "recover files/joining/zoo.cfg --yes " + RecoveryFiles.recover(members, "recovered"));
      start(members, "recovered");
      start(members, "superseded");
      members.eventually(
          () -> assertThat(files(members, "superseded").record().supersededBy()).isNotZero());
      members.save();
      members.write(EXPECTED, describe(members));
    }
  }

  @Override
  public void check(Path work) throws Exception {
    try (Installation members = Installation.open(work)) {
      // A server takes a file that it can't read for missing, so a start alone proves little.
      assertThat(describe(members)).isEqualTo(members.read(EXPECTED));
      start(members, "superseded");
      members.eventually(
          () -> assertThat(members.ask("client2", "ensm")).contains("Superseded by: "));
      members.stopServers();

      start(members, "1");
      ChildProcess empty = start(members, "empty");
      members.eventually(
          () -> assertThat(members.file("empty/data/version-2/conclave.incomplete")).exists());
      empty.stop();
      start(members, "invited");
      members.awaitServing("client2");
    }
  }

  private static String describe(Installation members) {
    Facts facts = new Facts();
    for (String folder : List.of("1", "invited", "recovered", "superseded", "joining")) {
      MemberRecord record = files(members, folder).record();
      facts.add(
          folder,
          "ensemble %d after %s before %s"
              .formatted(record.ensembleId(), record.predecessors(), record.successors()));
      record
          .members()
          .forEach((id, entry) ->
              facts.add(
                  folder,
                  "member %d %s in generation %d"
                      .formatted(id, entry.status(), entry.generation())));
      Invitation invitation = files(members, folder).invitation();
      facts.add(
          folder,
          "invited to %d from epoch %d, vote %s"
              .formatted(invitation.ensembleId(), invitation.epoch(), invitation.mayVote()));
    }
    return facts.toString();
  }

  private static MemberFiles files(Installation members, String folder) {
    return new MemberFiles(new RealDisk(), members.file(folder + "/data/version-2"));
  }

  private static void copy(Installation members, String from, String to) throws IOException {
    Archives.copy(members.file(from), members.file(to));
  }

  private static ChildProcess start(Installation members, String folder) throws IOException {
    return members.start("server files/" + folder + "/zoo.cfg");
  }
}

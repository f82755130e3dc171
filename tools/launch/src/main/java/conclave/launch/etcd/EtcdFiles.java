package conclave.launch.etcd;

import conclave.launch.LaunchException;
import conclave.protocol.ShellWords;
import conclave.storage.FileNames;
import conclave.storage.directory.ServerPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps a member from starting empty beside etcd's data, which clients would take for deleted. */
record EtcdFiles(MemberDirectory directory, Arguments arguments) {
  private static final List<String> RESTORE_FLAGS =
      List.of(
          "wal-dir",
          "name",
          "initial-cluster",
          "initial-cluster-token",
          "initial-advertise-peer-urls");

  /** Refuses files of etcd in the places where etcd reads them. */
  void checkAbsent() throws LaunchException, IOException {
    Path member = directory.etcdFolder();
    if (member != null && ServerPaths.hasServerFiles(directory.home())) {
      throw MemberDirectory.refusal(
          "%s has Conclave's data, and also files of etcd. To keep Conclave's, move %s away. To use etcd's, move all other files away.",
          directory.path(), directory.isFlat() ? member : "the folders snap and wal of " + member);
    }
    if (member != null) {
      throw MemberDirectory.refusal(
          """
          %s has the data of etcd. A start imports only the complete result of a restore, on which etcd hasn't run. Import this data by hand:
            1. Stop etcd's clients, and save ONE snapshot for all members:
               etcdctl snapshot save etcd.db
               If etcd no longer runs, copy %s of its last leader, which may lack its last writes.
            2. On each member:
               mv %s %s
               %s
          See docs/start/from-etcd.md.\
          """,
          directory.path(),
          member.resolve("snap/db"),
          ShellWords.quoted(member),
          ShellWords.quoted(member.resolveSibling(setAside().getFileName())),
          restoreCommand());
    }
    if (directory.files().hasEtcdLog()) {
      throw MemberDirectory.refusal(
          "%s has the log of etcd. Move its files away, or choose another --wal-dir.",
          directory.logPath());
    }
  }

  /** For a member without data: refuses a start between the two printed commands. */
  void checkNoImportIsPending() throws LaunchException, IOException {
    if (!directory.isFlat() && awaitsImport()) {
      throw MemberDirectory.refusal(
          """
          %s has the data of etcd, which hasn't been imported as far as this user can read. To import it, run:
            %s
          If you are replacing this member, or want to start without that data, move the folder away.\
          """,
          setAside(), restoreCommand());
    }
  }

  /** For a member with data: permits a later empty start, which replaces the member. */
  void recordImport() {
    try {
      if (awaitsImport()) {
        MemberDirectory.write(mark(), databaseVersion());
      }
    } catch (IOException e) {
      arguments.warn(
          "Cannot write %s (%s). Move that folder away before you empty this member."
              .formatted(mark(), e));
    }
  }

  private boolean awaitsImport() throws IOException {
    return Files.exists(setAside()) && !MemberDirectory.read(mark()).equals(databaseVersion());
  }

  /** Changes if the operator returns to etcd, so that a second move is protected, too. */
  private String databaseVersion() {
    return setAside().resolve("snap/db").toFile().lastModified() + "\n";
  }

  private Path setAside() {
    return directory.path().resolve("member.etcd");
  }

  private Path mark() {
    return setAside().resolve(FileNames.IMPORTED);
  }

  private String restoreCommand() {
    return Stream.concat(
            Stream.of("--data-dir=" + directory.path()),
            RESTORE_FLAGS.stream()
                .filter(arguments::isGiven)
                .map(flag -> "--" + flag + "=" + arguments.text(flag)))
        .map(ShellWords::quoted)
        .collect(Collectors.joining(" ", "conclave restore etcd.db ", ""));
  }
}

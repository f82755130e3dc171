package conclave.launch.secure;

import conclave.admin.files.PrivateFiles;
import conclave.launch.secure.Issued.Kind;
import conclave.protocol.security.Withdrawals;
import conclave.protocol.security.Withdrawals.Entry;
import conclave.server.auth.CertificateMarks;
import conclave.server.auth.Identities;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the operator has withdrawn. It follows from the issued certificates, so it covers the
 * withdrawals of 0.4.0. The file adds successors and passwords, and has the whole list for members.
 */
record FolderWithdrawals(OperatorFolder folder) {
  /** The name that all backups of 0.4.0 have as clients. */
  private static final String SHARED_BY_BACKUPS = "Backup";

  private static final Instant FIRST_GENERATION = Instant.parse("2026-01-01T00:00:00Z");

  /** Returns the file that a member reads as {@code conclave.withdrawn}. */
  Path file() {
    return folder.register().withdrawalsFile();
  }

  Withdrawals list() throws IOException {
    Withdrawals derived = Withdrawals.NONE;
    for (Issued issued : folder.issued()) {
      int firstValid = issued.generation() + (issued.isRevoked() ? 1 : 0);
      if (firstValid > 0) {
        derived = derived.with(entries(issued, new Entry(firstValid, !issued.isRevoked(), "")));
      }
    }
    return derived.with(folder.register().withdrawals());
  }

  /** Returns the entries for all certificates in a folder; a backup has two. */
  Withdrawals entries(Issued issued, Entry entry) throws IOException {
    Withdrawals all = Withdrawals.NONE;
    for (String name : namesOf(issued)) {
      all = all.with(Withdrawals.ofCertificate(name, entry));
    }
    return issued.kind() == Kind.BACKUP && sharingBackups(issued).isEmpty()
        ? all.with(Withdrawals.ofCertificate(SHARED_BY_BACKUPS, new Entry(1, false, "")))
        : all;
  }

  /** Returns the common names of the certificates in a folder. */
  static List<String> namesOf(Issued issued) {
    String own = CertificateMarks.commonName(issued.name());
    return issued.kind() == Kind.BACKUP
        ? List.of(own, CertificateMarks.commonName(SHARED_BY_BACKUPS + " " + issued.name()))
        : List.of(own);
  }

  /** Returns the other valid backups whose certificates 0.4.0 has issued. */
  List<String> sharingBackups(Issued backup) throws IOException {
    List<String> names = new ArrayList<>();
    for (Issued other : folder.issued()) {
      if (other.kind() == Kind.BACKUP
          && !other.isRevoked()
          && !other.name().equals(backup.name())
          && folder.register().isWithoutGeneration(other)) {
        names.add(other.name());
      }
    }
    return names;
  }

  /**
   * Returns the first generation that a withdrawal leaves valid. It follows the clock, so that it
   * is also above those that another copy of this folder has issued.
   */
  int nextGeneration(Issued issued, Withdrawals ofEnsemble) throws IOException {
    String name = namesOf(issued).get(0);
    int known = Math.max(issued.generation(), list().with(ofEnsemble).firstValid(name));
    long seconds = Duration.between(FIRST_GENERATION, Instant.now()).toSeconds();
    return (int) Math.max(known + 1L, Math.min(seconds, CertificateMarks.MAX_GENERATION / 2));
  }

  /** Takes over the keys that another copy of this folder has replaced. */
  void learn(Withdrawals ofEnsemble) throws IOException {
    SortedMap<String, Entry> replaced = new TreeMap<>(ofEnsemble.beyond(list()).certificates());
    replaced
        .values()
        .removeIf(
            each -> !each.isReplaced() || each.firstValid() > CertificateMarks.MAX_GENERATION);
    if (!replaced.isEmpty()) {
      add(new Withdrawals(replaced, new TreeSet<>()));
    }
  }

  void add(Withdrawals more) throws IOException {
    PrivateFiles.replace(file(), list().with(more).text());
  }

  /** Withdraws the super user's password, and returns the digest of a new one. */
  String replacePassword() throws IOException {
    Register.Settings settings = folder.register().settings();
    add(Withdrawals.ofPassword(settings.superDigest()));
    String password = OperatorFolder.randomHex(16);
    String digest = Identities.digest("SHA1", "super:" + password);
    PrivateFiles.replace(folder.passwordFile(), password + "\n");
    folder
        .register()
        .save(new Register.Settings(settings.ports(), digest, settings.protectsSessions()));
    return digest;
  }
}

package conclave.launch.secure;

import static conclave.launch.secure.ConfigTexts.CLIENTS_TRUST;
import static conclave.launch.secure.ConfigTexts.CLIENT_KEY;
import static conclave.launch.secure.ConfigTexts.MEMBERS_TRUST;
import static conclave.launch.secure.ConfigTexts.MEMBER_KEY;

import conclave.launch.secure.Issued.Kind;
import conclave.server.auth.CertificateMarks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Writes the folder of a member, a backup or a client. The folder may have been moved away. */
record FolderWriter(Path directory, Register register, OutputFiles files) {
  static final String MY_ID = "data/myid";

  private static final String ADMIN_FOLDER = Register.ADMINISTRATOR + "/";

  private Path file(Issued issued, String name) {
    return directory.resolve(issued.name()).resolve(name);
  }

  Path keyFile(Issued issued) {
    return file(issued, issued.kind() == Kind.CLIENT ? CLIENT_KEY : MEMBER_KEY);
  }

  private Authorities authorities() {
    return new Authorities(register);
  }

  /** Writes new keys, and the trusted certificates. */
  Issued issue(Issued wanted, Duration lifetime) throws IOException {
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    if (wanted.kind() == Kind.BACKUP) {
      // A backup reads the list of members as a client.
      files.replace(
          file(wanted, CLIENT_KEY),
          authorities()
              .signing(Kind.CLIENT)
              .issue(wanted.clientName(), wanted, List.of(), now, lifetime)
              .both());
    }
    Authority authority = authorities().signing(wanted.kind());
    files.replace(
        keyFile(wanted),
        authority.issue(wanted.name(), wanted, wanted.hosts(), now, lifetime).both());
    writeTrust(wanted);
    Instant end = authority.certificate().getNotAfter().toInstant();
    Issued issued = wanted.expiringAt(Collections.min(List.of(now.plus(lifetime), end)));
    register.save(issued);
    return issued;
  }

  private static List<Map.Entry<String, Kind>> trustFiles(Issued issued) {
    Map.Entry<String, Kind> members = Map.entry(MEMBERS_TRUST, Kind.MEMBER);
    return issued.kind() == Kind.MEMBER
        ? List.of(members, Map.entry(CLIENTS_TRUST, Kind.CLIENT))
        : List.of(members);
  }

  void writeTrust(Issued issued) throws IOException {
    for (Map.Entry<String, Kind> trust : trustFiles(issued)) {
      files.write(
          file(issued, trust.getKey()),
          authorities().trusted(trust.getValue()),
          authorities().singleTexts(trust.getValue())::contains);
    }
  }

  /** Writes the trusted certificates, and new keys unless the folder has the wanted ones. */
  Issued writeCertificates(Issued wanted, Duration lifetime) throws IOException {
    Path key = keyFile(wanted);
    if (!Files.exists(key)) {
      return issue(wanted, lifetime);
    }
    Optional<X509Certificate> present =
        Authority.certificateIn(OutputFiles.read(key)).filter(Authority::isFromConclave);
    if (present.isEmpty()) {
      files.warn(
          "%s was edited, so it stays. To replace it, move it away and repeat this command."
              .formatted(key));
    } else if (!isCurrent(present.get(), wanted)) {
      return issue(wanted, lifetime);
    }
    writeTrust(wanted);
    return wanted;
  }

  private boolean isCurrent(X509Certificate present, Issued wanted) throws IOException {
    Instant expiry = present.getNotAfter().toInstant();
    return register.find(wanted.name()).equals(Optional.of(wanted))
        && !expiry.isBefore(wanted.expiry())
        && expiry.isAfter(Instant.now())
        && authorities().signing(wanted.kind()).isIssuerOf(present)
        && CertificateMarks.generation(present) == wanted.generation()
        && (wanted.kind() != Kind.BACKUP || Files.exists(file(wanted, CLIENT_KEY)));
  }

  /** Writes a member's whole folder. */
  Issued writeMember(Site site, EnsembleDescription ensemble, Duration lifetime)
      throws IOException {
    Site complete = site.completedBy(ensemble.shared());
    Issued known =
        register
            .find(site.name())
            .orElse(Issued.unsigned(site.name(), Kind.MEMBER, List.of(), false));
    Issued issued = writeCertificates(known.at(complete), lifetime);
    files.writeIfAbsent(file(issued, MY_ID), site.id() + "\n");
    files.write(
        file(issued, "zoo.cfg"),
        ConfigTexts.member(complete, ensemble.linesFor(site), register.settings()));
    return issued;
  }

  /** Writes the settings of a backup, an application or the administrator. */
  void writeSettings(Issued issued, String servers, EnsembleDescription ensemble)
      throws IOException {
    if (issued.name().equals(Register.ADMINISTRATOR)) {
      files.write(
          directory.resolve(OperatorFolder.PROFILE),
          ConfigTexts.profile(servers, ADMIN_FOLDER),
          isProfileOfInit(ensemble, ADMIN_FOLDER));
    } else if (!issued.isOnlyForMetrics()) {
      files.write(
          file(issued, "client.profile"),
          ConfigTexts.profile(servers, ""),
          isProfileOfInit(ensemble, ""));
      if (issued.kind() == Kind.BACKUP) {
        files.write(file(issued, "zoo.cfg"), ConfigTexts.backup());
      } else {
        files.write(
            file(issued, "client.properties"),
            ConfigTexts.javaClient(directory.resolve(issued.name())));
      }
    }
  }

  /** Gives the administrator's profile the present members. Returns false if it was edited. */
  boolean updateAdminProfile(EnsembleDescription ensemble) throws IOException {
    return files.writeUnlessEdited(
        directory.resolve(OperatorFolder.PROFILE),
        ConfigTexts.profile(ensemble.servers(), ADMIN_FOLDER),
        isProfileOfInit(ensemble, ADMIN_FOLDER));
  }

  /** Each profile of 0.4.0 has the hosts of {@code init}, whose ids count from 1. */
  private static Predicate<String> isProfileOfInit(EnsembleDescription ensemble, String folder) {
    return text -> {
      List<String> servers =
          List.of(text.replaceFirst("(?s)^server=([^\n]*).*", "$1").split(",", -1));
      return text.equals(ConfigTexts.profile(String.join(",", servers), folder))
          && IntStream.range(0, servers.size())
              .allMatch(i ->
                  ensemble.sites().stream()
                      .anyMatch(site ->
                          site.id() == i + 1L
                              && site.clientAddress().toString().equals(servers.get(i))));
    };
  }
}

package conclave.launch.secure;

import conclave.admin.files.PrivateFiles;
import conclave.http.TextFiles;
import conclave.protocol.security.Withdrawals;
import conclave.report.json.Json;
import conclave.server.auth.CertificateMarks;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directory {@code authority}: both authorities with their keys, the ensemble's settings, and a
 * file for each certificate. It is complete without the folders that the operator has given away.
 */
record Register(Path directory) {
  /** The name in the administrator's certificate. */
  static final String ADMINISTRATOR = "admin";

  /** One kind of certificate for each of the two authorities. */
  static final List<Issued.Kind> SIGNERS = List.of(Issued.Kind.MEMBER, Issued.Kind.CLIENT);

  private static final String SUFFIX = ".json";

  /**
   * What a later member's configuration has in common with the first ones.
   *
   * @param protectsSessions true after {@code init}; later it follows the running members
   */
  record Settings(Site.Ports ports, String superDigest, boolean protectsSessions) {}

  Path settingsFile() {
    return directory.resolve("ensemble.json");
  }

  /** Waits until no other command uses the directory. Closing the result releases it. */
  Closeable lock() throws IOException {
    if (!Files.isWritable(directory)) {
      return () -> {};
    }
    FileChannel file =
        PrivateFiles.open(
            directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      file.lock();
    } catch (IOException e) {
      file.close();
      throw e;
    }
    return file;
  }

  /** Creates both authorities. Their names differ from those of every other ensemble. */
  void create(Settings settings, String label, Instant now) throws IOException {
    for (Issued.Kind kind : SIGNERS) {
      PrivateFiles.create(keyFile(kind), Authority.create(kind, label, now).both());
    }
    PrivateFiles.create(directory.resolve("lock"), "");
    save(settings);
  }

  /** The file {@code ensemble.json}. */
  private record StoredSettings(
      Integer clientPort,
      Integer quorumPort,
      Integer electionPort,
      Integer etcdPort,
      Integer adminPort,
      String superDigest,
      boolean protectsSessions) {}

  void save(Settings settings) throws IOException {
    Site.Ports ports = settings.ports();
    write(
        settingsFile(),
        new StoredSettings(
            ports.client(),
            ports.quorum(),
            ports.election(),
            ports.etcd(),
            ports.admin(),
            settings.superDigest(),
            settings.protectsSessions()));
  }

  Path keyFile(Issued.Kind kind) {
    return directory.resolve(Authority.signsFor(kind) + ".pem");
  }

  /** Returns the authority in use for this kind of certificate. */
  Authority authority(Issued.Kind kind) throws IOException {
    return Authority.read(keyFile(kind));
  }

  Settings settings() throws IOException {
    return read(
        settingsFile(),
        StoredSettings.class,
        it ->
            new Settings(
                new Site.Ports(
                    it.clientPort, it.quorumPort, it.electionPort, it.etcdPort, it.adminPort),
                it.superDigest,
                it.protectsSessions));
  }

  private Path file(String name) {
    return directory.resolve("issued").resolve(name + SUFFIX);
  }

  /** Whether version 0.4.0 has issued the latest certificate of this name. */
  boolean isWithoutGeneration(Issued issued) throws IOException {
    return read(file(issued.name()), StoredCertificate.class, it -> it.generation == null);
  }

  /** A file in {@code issued}. Version 0.4.0 has written no generation. */
  private record StoredCertificate(
      Issued.Kind kind,
      Long serverId,
      List<String> hosts,
      String expiry,
      List<String> paths,
      List<String> prefixes,
      Boolean revoked,
      @Nullable Integer generation,
      boolean metrics) {
    Issued named(String name) {
      return new Issued(
          name,
          kind,
          serverId,
          hosts,
          Instant.parse(expiry),
          paths,
          prefixes,
          revoked,
          Objects.requireNonNullElse(generation, 0),
          metrics);
    }
  }

  void save(Issued issued) throws IOException {
    write(
        file(issued.name()),
        new StoredCertificate(
            issued.kind(),
            issued.serverId(),
            issued.hosts(),
            issued.expiry().toString(),
            issued.paths(),
            issued.prefixes(),
            issued.isRevoked(),
            issued.generation(),
            issued.isOnlyForMetrics()));
  }

  Optional<Issued> find(String name) throws IOException {
    return all().stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /** Returns all certificates, by name. */
  List<Issued> all() throws IOException {
    List<Issued> all = new ArrayList<>();
    Withdrawals withdrawals = withdrawals();
    Path issued = directory.resolve("issued");
    try (Stream<Path> files = Files.exists(issued) ? Files.list(issued) : Stream.of()) {
      for (Path file : files.filter(each -> each.toString().endsWith(SUFFIX)).sorted().toList()) {
        String name = String.valueOf(file.getFileName());
        Issued stored =
            read(
                file,
                StoredCertificate.class,
                it -> it.named(name.substring(0, name.lastIndexOf('.'))));
        all.add(caughtUp(stored, withdrawals));
      }
    }
    return all;
  }

  /** Version 0.4.0 drops the generation, and another copy of the folder may have raised it. */
  private static Issued caughtUp(Issued issued, Withdrawals withdrawals) {
    Withdrawals.Entry entry =
        withdrawals.certificates().get(CertificateMarks.commonName(issued.name()));
    return entry != null
            && entry.isReplaced()
            && !issued.isRevoked()
            && entry.firstValid() > issued.generation()
        ? issued.ofGeneration(entry.firstValid())
        : issued;
  }

  Path withdrawalsFile() {
    return directory.resolve("withdrawn.txt");
  }

  Withdrawals withdrawals() throws IOException {
    return Files.exists(withdrawalsFile())
        ? Withdrawals.parse(TextFiles.read(withdrawalsFile()))
        : Withdrawals.NONE;
  }

  static void write(Path file, Record content) throws IOException {
    PrivateFiles.replace(file, Json.line(content) + "\n");
  }

  /**
   * Reads one of the directory's files.
   *
   * @param reader throws {@link IllegalArgumentException} for a value that isn't valid
   */
  static <S, T> T read(Path file, Class<S> stored, Function<S, T> reader) throws IOException {
    try {
      return reader.apply(
          Json.read(
              TextFiles.decode(Files.readAllBytes(file)).getBytes(StandardCharsets.UTF_8), stored));
    } catch (IllegalArgumentException | DateTimeParseException e) {
      throw new IOException(file + " is damaged: " + e.getMessage(), e);
    }
  }
}

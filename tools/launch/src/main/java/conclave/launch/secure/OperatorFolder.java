package conclave.launch.secure;

import static conclave.launch.secure.ConfigTexts.MEMBERS_TRUST;

import conclave.admin.files.PrivateFiles;
import conclave.launch.LaunchException;
import conclave.launch.secure.Issued.Kind;
import conclave.server.ExitCode;
import conclave.server.auth.Identities;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The operator's directory of a secure ensemble: the authorities, {@code admin.profile}, and a
 * folder for each member and each client. All of that but {@code authority} and the administrator's
 * password can be written again.
 */
public final class OperatorFolder {
  public static final String PROFILE = "admin.profile";
  public static final Duration DEFAULT_LIFETIME = Duration.ofDays(730);

  private static final String REGISTER = "authority";

  /** Names of files here, and of the super users of ZooKeeper and etcd. */
  private static final Set<String> RESERVED =
      Set.of(REGISTER, PROFILE, Register.ADMINISTRATOR, "root", "super");

  private final Path directory;
  private final Register register;
  private final FolderWriter writer;

  private OperatorFolder(Path directory) {
    this.directory = directory;
    register = new Register(directory.resolve(REGISTER));
    writer = new FolderWriter(directory, register, new OutputFiles(directory, register));
  }

  /** Creates the authorities, the administrator and the members. Fails if one of them exists. */
  public static OperatorFolder create(Path directory, List<Site> sites, Duration lifetime)
      throws LaunchException, IOException {
    return create(directory, sites, Site.Extras.NONE, lifetime);
  }

  /** Does the same, with extras for these and all later members. */
  public static OperatorFolder create(
      Path directory, List<Site> sites, Site.Extras shared, Duration lifetime)
      throws LaunchException, IOException {
    OperatorFolder folder = new OperatorFolder(directory);
    List<String> names = new ArrayList<>(List.of(REGISTER, PROFILE, Register.ADMINISTRATOR));
    for (Site site : sites) {
      site.ports().check();
      if (names.contains(site.name())) {
        throw usage("\"" + site.name() + "\" is named twice, or is the name of a file of init.");
      }
      names.add(site.name());
    }
    for (String name : names) {
      folder.requireAbsent(name);
    }
    PrivateFiles.createDirectories(directory);
    String login = "super:" + randomHex(16);
    folder.register.create(
        new Register.Settings(sites.get(0).ports(), Identities.digest("SHA1", login), true),
        randomHex(4),
        Instant.now());
    EnsembleDescription ensemble =
        EnsembleDescription.empty(shared, sites.get(0).ports()).withOnly(sites);
    folder.writeMembers(ensemble, sites, lifetime);
    folder.writer.issue(
        Issued.unsigned(Register.ADMINISTRATOR, Kind.CLIENT, List.of(), false), lifetime);
    PrivateFiles.create(folder.passwordFile(), login.substring("super:".length()) + "\n");
    return folder;
  }

  /** Opens the directory in which {@link #create} has run. */
  public static OperatorFolder open(Path directory) throws LaunchException {
    OperatorFolder folder = new OperatorFolder(directory);
    if (!Files.exists(folder.register.settingsFile())) {
      throw usage(
          "%s has no CA. Run this where \"conclave init\" has run, or name that with --dir."
              .formatted(directory.toAbsolutePath().normalize()));
    }
    return folder;
  }

  /** Waits until no other command uses the directory. Closing the result releases it. */
  public static Closeable lock(Path directory) throws IOException {
    return new Register(directory.resolve(REGISTER)).lock();
  }

  Register register() {
    return register;
  }

  public Path profile() {
    return directory.resolve(PROFILE);
  }

  /** Returns the file with the password of the user {@code super}, for the console. */
  public Path passwordFile() {
    return folderOf(Register.ADMINISTRATOR).resolve("password");
  }

  public Path folderOf(String name) {
    return directory.resolve(name);
  }

  /** Returns the file with a certificate and its key. */
  public Path keyFile(Issued issued) {
    return writer.keyFile(issued);
  }

  /** Returns the file by which a client recognises the servers. */
  public Path trustFile(Issued issued) {
    return folderOf(issued.name()).resolve(MEMBERS_TRUST);
  }

  /** Returns the lines for the {@code server.properties} of Kafka. */
  public List<String> kafkaSettings(Issued client, String servers) {
    return ConfigTexts.kafka(servers, folderOf(client.name()));
  }

  /** Returns what this object has written, and what it has kept. */
  public OutputFiles output() {
    return writer.files();
  }

  public EnsembleDescription description() throws IOException {
    return new DescriptionFile(register).read();
  }

  /** Stores a description, and gives {@code admin.profile} its members unless that was edited. */
  public void describe(EnsembleDescription ensemble) throws IOException {
    boolean hasOtherServers = !description().servers().equals(ensemble.servers());
    new DescriptionFile(register).write(ensemble);
    // The folder of the Helm chart has no sites, and a profile for a forwarded port.
    if (!ensemble.sites().isEmpty() && !writer.updateAdminProfile(ensemble) && hasOtherServers) {
      output()
          .warn(
              "%s was edited, so it stays. The servers are %s."
                  .formatted(profile(), ensemble.servers()));
    }
  }

  /** Decides whether a member's new {@code zoo.cfg} has {@code protect.sessions}. */
  void protectSessions(boolean isWanted) throws IOException {
    Register.Settings settings = register.settings();
    if (settings.protectsSessions() != isWanted) {
      register.save(new Register.Settings(settings.ports(), settings.superDigest(), isWanted));
    }
  }

  public AuthorityChange authorityChange() {
    return new AuthorityChange(writer);
  }

  public List<Issued> issued() throws IOException {
    return register.all();
  }

  /** Returns the certificate with this name, or fails with the names that exist. */
  public Issued require(String name) throws LaunchException, IOException {
    Optional<Issued> found = register.find(name);
    if (found.isEmpty()) {
      List<String> names = issued().stream().map(Issued::name).toList();
      throw usage(
          "There is no certificate \"%s\", only %s.".formatted(name, String.join(", ", names)));
    }
    return found.get();
  }

  /** Returns when the first of the two authorities expires. */
  public Instant authorityExpiry() throws IOException {
    return Collections.min(List.of(expiryOf(Kind.MEMBER), expiryOf(Kind.CLIENT)));
  }

  private Instant expiryOf(Kind kind) throws IOException {
    return register.authority(kind).certificate().getNotAfter().toInstant();
  }

  /**
   * Stores a description, and writes the folders of some of its sites. Known sites keep their keys.
   */
  public void writeMembers(EnsembleDescription ensemble, List<Site> sites, Duration lifetime)
      throws LaunchException, IOException {
    EnsembleDescription stored = description();
    for (Site site : sites) {
      site.ports().check();
      Optional<Issued> known = register.find(site.name());
      if (known.isPresent()
          ? known.get().kind() != Kind.MEMBER
          : stored.site(site.name()).isEmpty()) {
        requireNew(site.name());
      } else if (known.isPresent()) {
        requireValid(known.get());
      }
      requireOwnId(site);
    }
    describe(ensemble);
    for (Site site : sites) {
      warnOfOtherDataDir(site.completedBy(ensemble.shared()), stored);
      writer.writeMember(site, ensemble, lifetime);
    }
  }

  private void requireOwnId(Site site) throws LaunchException, IOException {
    Path file = folderOf(site.name()).resolve(FolderWriter.MY_ID);
    if (Files.exists(file) && !OutputFiles.read(file).strip().equals(Long.toString(site.id()))) {
      throw usage(
          "%s doesn't have the id %s, and data is never overwritten. Move the folder away first."
              .formatted(file, site.id()));
    }
  }

  private void warnOfOtherDataDir(Site site, EnsembleDescription stored) {
    stored
        .site(site.name())
        .filter(old ->
            !old.completedBy(stored.shared()).extras().dataDir().equals(site.extras().dataDir()))
        .ifPresent(old ->
            output()
                .warn(
                    "%s has another dataDir. If it has data, stop it and move that before it uses the new zoo.cfg."
                        .formatted(site.name())));
  }

  /** Writes the folder with which a host may copy all data through the quorum ports. */
  public Issued addBackup(String host, String servers, Duration lifetime)
      throws LaunchException, IOException {
    String name = "backup-" + host;
    Optional<Issued> known = register.find(name).filter(each -> each.kind() == Kind.BACKUP);
    if (known.isEmpty()) {
      requireNew(name);
    }
    return writeClient(
        known.orElse(Issued.unsigned(name, Kind.BACKUP, List.of(host), false)), servers, lifetime);
  }

  /** Creates a client's folder. A client that has a certificate already keeps it. */
  public Issued addClient(String name, boolean isOnlyForMetrics, String servers, Duration lifetime)
      throws LaunchException, IOException {
    if (!name.matches("[a-z0-9][a-z0-9._-]{0,63}")) {
      throw usage(
          "A client's name has up to 64 lower-case letters, digits, dots, dashes and underscores.");
    }
    Optional<Issued> known = register.find(name);
    if (known.isEmpty() || known.get().kind() != Kind.CLIENT || RESERVED.contains(name)) {
      requireNew(name);
      return writeClient(
          Issued.unsigned(name, Kind.CLIENT, List.of(), isOnlyForMetrics), servers, lifetime);
    }
    Issued client = known.get();
    requireValid(client);
    if (client.isOnlyForMetrics() != isOnlyForMetrics) {
      throw usage(
          (isOnlyForMetrics
                  ? "\"%s\" is an application. Use another name for --metrics."
                  : "\"%s\" may only read metrics. Add --metrics, or use another name.")
              .formatted(name));
    }
    if (Files.exists(keyFile(client))) {
      writer.writeSettings(client, servers, description());
    }
    return client;
  }

  /** Writes the whole folder of a backup, an application or the administrator. */
  Issued writeClient(Issued client, String servers, Duration lifetime)
      throws LaunchException, IOException {
    requireValid(client);
    Issued issued = writer.writeCertificates(client, lifetime);
    writer.writeSettings(issued, servers, description());
    return issued;
  }

  /** Stores a description, and writes what is missing or outdated in the chosen folders. */
  public void rewrite(
      EnsembleDescription ensemble, List<Issued> chosen, String servers, Duration lifetime)
      throws LaunchException, IOException {
    List<Issued> elsewhere =
        chosen.stream()
            .filter(each -> !Files.exists(keyFile(each)) && each.expiry().isAfter(Instant.now()))
            .toList();
    writeMembers(
        ensemble,
        chosen.stream().flatMap(each -> ensemble.site(each.name()).stream()).toList(),
        lifetime);
    for (Issued each : chosen) {
      if (each.kind() != Kind.MEMBER) {
        writeClient(each, servers, lifetime);
      }
    }
    for (Issued each : elsewhere) {
      keepExpiry(each);
    }
  }

  /** Records access that has been granted. */
  Issued recordAccess(Issued client, List<String> paths, List<String> prefixes) throws IOException {
    Issued more =
        client.with(
            FormerGrants.both(client.paths(), paths),
            FormerGrants.both(client.prefixes(), prefixes));
    register.save(more);
    return more;
  }

  /** Keeps the expiry of a key that is still in use elsewhere, although it has a successor here. */
  void keepExpiry(Issued earlier) throws IOException {
    register.save(register.find(earlier.name()).orElseThrow().expiringAt(earlier.expiry()));
  }

  static boolean isAdministrator(Issued issued) {
    return issued.name().equals(Register.ADMINISTRATOR);
  }

  /** Fails unless the certificate is an application's. */
  static void requireApplication(Issued issued) throws LaunchException {
    if (issued.kind() != Kind.CLIENT || isAdministrator(issued) || issued.isOnlyForMetrics()) {
      throw usage(
          "\"%s\" is no application, so it has no subtrees and prefixes.".formatted(issued.name()));
    }
  }

  /** Records that all certificates of the name are withdrawn. */
  public void revoke(Issued issued) throws IOException {
    register.save(issued.revoked());
  }

  /** Issues the successor of a lost key, also for a name that was withdrawn. */
  public Issued replace(Issued issued, int generation, Duration lifetime) throws IOException {
    Issued holder =
        issued.isRevoked() && issued.kind() == Kind.CLIENT
            ? new FormerGrants(issued.paths(), issued.prefixes()).takeFrom(this, issued)
            : issued;
    return writer.issue(holder.ofGeneration(generation), lifetime);
  }

  /** Replaces a key and its certificate. The old ones stay valid until they expire. */
  public Issued renew(Issued issued, Duration lifetime) throws LaunchException, IOException {
    requireValid(issued);
    return writer.issue(issued, lifetime);
  }

  /** Fails if the certificate was withdrawn. */
  public static void requireValid(Issued issued) throws LaunchException {
    if (issued.isRevoked()) {
      throw usage(
          "The access of \"%s\" was withdrawn, and its certificates are refused. Use another name, or \"conclave cert revoke %1$s --replace\"."
              .formatted(issued.name()));
    }
  }

  private void requireNew(String name) throws LaunchException, IOException {
    if (RESERVED.contains(name) || register.find(name).isPresent()) {
      throw usage("The name \"" + name + "\" is taken; see \"conclave cert list\".");
    }
    requireAbsent(name);
  }

  private void requireAbsent(String name) throws LaunchException {
    if (Files.exists(folderOf(name), LinkOption.NOFOLLOW_LINKS)) {
      throw usage(folderOf(name) + " exists, and is never overwritten. Nothing was written.");
    }
  }

  static LaunchException usage(String message) {
    return new LaunchException(ExitCode.BAD_INVOCATION, message);
  }

  /** Has the exit code 1, like every command that the ensemble refuses. */
  static LaunchException refused(String message) {
    return new LaunchException(1, message);
  }

  static String randomHex(int bytes) {
    byte[] random = new byte[bytes];
    new SecureRandom().nextBytes(random);
    return HexFormat.of().formatHex(random);
  }
}

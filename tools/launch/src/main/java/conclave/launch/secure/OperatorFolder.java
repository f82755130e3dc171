package conclave.launch.secure;

import static conclave.launch.secure.ConfigTexts.CLIENTS_TRUST;
import static conclave.launch.secure.ConfigTexts.CLIENT_KEY;
import static conclave.launch.secure.ConfigTexts.MEMBERS_TRUST;
import static conclave.launch.secure.ConfigTexts.MEMBER_KEY;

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
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The operator's directory of a secure ensemble: the authorities, {@code admin.profile}, and a
 * folder for each member and each client. Only {@link #renew} replaces a key.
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

  private OperatorFolder(Path directory) {
    this.directory = directory;
    register = new Register(directory.resolve(REGISTER));
  }

  /** Creates the authorities, the administrator and the members. Fails if one of them exists. */
  public static OperatorFolder create(Path directory, List<Site> sites, Duration lifetime)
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
    Files.createDirectories(directory);
    String login = "super:" + randomHex(16);
    folder.register.create(
        new Register.Settings(sites.get(0).ports(), Identities.digest("SHA1", login)),
        randomHex(4),
        Instant.now());
    for (Site site : sites) {
      folder.writeMember(site, sites.stream().map(Site::line).toList(), lifetime);
    }
    folder.issue(unsigned(Register.ADMINISTRATOR, Kind.CLIENT, 0, List.of()), lifetime);
    PrivateFiles.create(folder.passwordFile(), login.substring("super:".length()) + "\n");
    String servers =
        sites.stream()
            .map(site -> site.clientAddress().toString())
            .collect(Collectors.joining(","));
    PrivateFiles.create(
        folder.profile(), ConfigTexts.profile(servers, Register.ADMINISTRATOR + "/"));
    return folder;
  }

  /** Opens the directory in which {@link #create} has run. */
  public static OperatorFolder open(Path directory) throws LaunchException {
    OperatorFolder folder = new OperatorFolder(directory);
    if (!Files.exists(folder.register.settingsFile())) {
      throw usage(
          "%s has no authority. Run this where \"conclave init\" has run, or name that with --dir."
              .formatted(directory.toAbsolutePath().normalize()));
    }
    return folder;
  }

  /** Waits until no other command uses the directory. Closing the result releases it. */
  public static Closeable lock(Path directory) throws IOException {
    return new Register(directory.resolve(REGISTER)).lock();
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
    return folderOf(issued.name()).resolve(issued.kind() == Kind.CLIENT ? CLIENT_KEY : MEMBER_KEY);
  }

  /** Returns the file by which a client recognises the servers. */
  public Path trustFile(Issued issued) {
    return folderOf(issued.name()).resolve(MEMBERS_TRUST);
  }

  /** Returns the ports of the first members. */
  public Site.Ports ports() throws IOException {
    return register.settings().ports();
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
   * Creates the folder of a further member.
   *
   * @param present the lines of the present members, without {@code server.} in front
   */
  public void addMember(Site site, List<String> present, Duration lifetime)
      throws LaunchException, IOException {
    site.ports().check();
    requireNew(site.name());
    List<String> lines = new ArrayList<>(present);
    lines.add(site.line());
    writeMember(site, lines, lifetime);
  }

  private void writeMember(Site site, List<String> lines, Duration lifetime) throws IOException {
    Path folder = folderOf(site.name());
    issue(unsigned(site.name(), Kind.MEMBER, site.id(), site.names()), lifetime);
    PrivateFiles.create(folder.resolve("data/myid"), site.id() + "\n");
    PrivateFiles.create(
        folder.resolve("zoo.cfg"),
        ConfigTexts.member(site, lines, register.settings().superDigest()));
  }

  /** Creates the folder with which a host may copy all data through the quorum ports. */
  public Issued addBackup(String host, String servers, Duration lifetime)
      throws LaunchException, IOException {
    String name = "backup-" + host;
    requireNew(name);
    Issued issued = issue(unsigned(name, Kind.BACKUP, 0, List.of(host)), lifetime);
    PrivateFiles.create(folderOf(name).resolve("zoo.cfg"), ConfigTexts.backup());
    PrivateFiles.create(folderOf(name).resolve("client.profile"), ConfigTexts.profile(servers, ""));
    return issued;
  }

  /** Creates an application's folder, unless the application has a certificate already. */
  public Issued addClient(String name, String servers, Duration lifetime)
      throws LaunchException, IOException {
    if (!name.matches("[a-z0-9][a-z0-9._-]{0,63}")) {
      throw usage(
          "A client's name has up to 64 lower-case letters, digits, dots, dashes and underscores.");
    }
    Optional<Issued> known = register.find(name);
    if (known.isPresent() && known.get().kind() == Kind.CLIENT && !RESERVED.contains(name)) {
      requireValid(known.get());
      return known.get();
    }
    requireNew(name);
    Issued issued = issue(unsigned(name, Kind.CLIENT, 0, List.of()), lifetime);
    Path folder = folderOf(name);
    PrivateFiles.create(folder.resolve("client.profile"), ConfigTexts.profile(servers, ""));
    PrivateFiles.create(folder.resolve("client.properties"), ConfigTexts.javaClient(folder));
    return issued;
  }

  /** Records access that has been granted. */
  public Issued recordAccess(Issued client, List<String> paths, List<String> prefixes)
      throws IOException {
    Issued more = client.with(union(client.paths(), paths), union(client.prefixes(), prefixes));
    register.save(more);
    return more;
  }

  private static List<String> union(List<String> first, List<String> second) {
    List<String> all = new ArrayList<>(first);
    all.addAll(second);
    return all.stream().distinct().toList();
  }

  /** Records access that has been taken back. */
  public void forgetAccess(Issued client, List<String> paths, List<String> prefixes)
      throws IOException {
    register.save(
        client.with(
            client.paths().stream().filter(each -> !paths.contains(each)).toList(),
            client.prefixes().stream().filter(each -> !prefixes.contains(each)).toList()));
  }

  public static boolean isAdministrator(Issued issued) {
    return issued.name().equals(Register.ADMINISTRATOR);
  }

  /** Fails unless the certificate is an application's. */
  public static void requireApplication(Issued issued) throws LaunchException {
    if (issued.kind() != Kind.CLIENT || issued.name().equals(Register.ADMINISTRATOR)) {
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
    return issue(issued.ofGeneration(generation), lifetime);
  }

  /** Replaces a key and its certificate. The old ones stay valid until they expire. */
  public Issued renew(Issued issued, Duration lifetime) throws LaunchException, IOException {
    requireValid(issued);
    return issue(issued, lifetime);
  }

  private static Issued unsigned(String name, Kind kind, long serverId, List<String> hosts) {
    return new Issued(name, kind, serverId, hosts, Instant.EPOCH, List.of(), List.of(), false, 0);
  }

  /** Writes the keys and the trusted certificates into a folder, which may have been moved away. */
  private Issued issue(Issued wanted, Duration lifetime) throws IOException {
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    Path folder = folderOf(wanted.name());
    Authority authority = register.authority(wanted.kind());
    PrivateFiles.replace(
        keyFile(wanted),
        authority.issue(wanted.name(), wanted.generation(), wanted.hosts(), now, lifetime).both());
    if (wanted.kind() == Kind.BACKUP) {
      // A backup reads the list of members as a client. No application has a capital letter.
      PrivateFiles.replace(
          folder.resolve(CLIENT_KEY),
          register
              .authority(Kind.CLIENT)
              .issue("Backup " + wanted.name(), wanted.generation(), List.of(), now, lifetime)
              .both());
    }
    createIfAbsent(folder.resolve(MEMBERS_TRUST), register.authority(Kind.MEMBER).trusted());
    if (wanted.kind() == Kind.MEMBER) {
      createIfAbsent(folder.resolve(CLIENTS_TRUST), register.authority(Kind.CLIENT).trusted());
    }
    Issued issued =
        wanted.expiringAt(Collections.min(List.of(now.plus(lifetime), expiryOf(wanted.kind()))));
    register.save(issued);
    return issued;
  }

  private static void createIfAbsent(Path file, String text) throws IOException {
    if (!Files.exists(file)) {
      PrivateFiles.create(file, text);
    }
  }

  private static void requireValid(Issued issued) throws LaunchException {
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

  private static LaunchException usage(String message) {
    return new LaunchException(ExitCode.BAD_INVOCATION, message);
  }

  private static String randomHex(int bytes) {
    byte[] random = new byte[bytes];
    new SecureRandom().nextBytes(random);
    return HexFormat.of().formatHex(random);
  }
}

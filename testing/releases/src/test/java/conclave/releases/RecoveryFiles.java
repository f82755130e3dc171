package conclave.releases;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * A recovery that a release has begun and this build completes. Server 1 is recovered, server 2
 * still has the old data, and server 3 has used the token. None has started since.
 */
record RecoveryFiles() implements Artifact {
  private static final List<Integer> IDS = List.of(1, 2, 3);
  private static final String JOIN = "join.args";
  private static final String EXPECTED = "state.txt";
  static final String RECOVER = "recover files/%s/zoo.cfg --stopped 2,3 --keep-members --yes";
  private static final Pattern TOKEN =
      Pattern.compile("(j1-\\S+)-\\p{XDigit}{8}( (?:--members )?)(\\S+)");

  @Override
  public String fileName() {
    return "recovery.zip";
  }

  @Override
  public void record(Path work) throws Exception {
    try (Installation members = new Installation(work)) {
      for (int id : IDS) {
        configure(members, id);
      }
      startAll(members);
      try (ConclaveClient client = Znodes.connectAsOwner(members.address("client1"))) {
        Znodes.write(client, "/app");
        new Keys(members.port("etcd1")).write("app", 100);
        members.stopServers();
      }
      members.write(JOIN, recover(members, "1"));
      join(members, 3);
      // A recovery's last step renames this file.
      Archives.copy(members.file("1"), members.file("interrupted"));
      Path plan = members.file("interrupted/data/version-2/conclave.recovered");
      Files.move(plan, plan.resolveSibling("conclave.recovering"));
      members.save();

      Path copy = Files.createDirectory(work.resolve("copy"));
      Archives.copy(members.file(""), copy.resolve(FILES));
      members.write(EXPECTED, complete(copy));
    }
  }

  @Override
  public void check(Path work) throws Exception {
    assertThat(complete(work)).isEqualTo(Files.readString(work.resolve(FILES).resolve(EXPECTED)));
  }

  /** Completes the recovery, and describes the new ensemble's data. */
  private static String complete(Path work) throws Exception {
    String recorded = Files.readString(work.resolve(FILES).resolve(JOIN));
    assertThat(withChecksums(recorded)).as("the release's checksum").isEqualTo(recorded);
    try (Installation members = Installation.open(work)) {
      members.edit(RecoveryFiles::withChecksums);
      assertThat(members.refusal("server files/interrupted/zoo.cfg")).contains("conclave recover");
      assertThat(recover(members, "interrupted")).isEqualTo(members.read(JOIN));
      assertThat(members.file("interrupted/data/version-2/conclave.recovering")).doesNotExist();
      assertThat(recover(members, "1")).isEqualTo(members.read(JOIN));

      join(members, 2);
      startAll(members);
      String state = describe(members, 1);
      assertThat(List.of(describe(members, 2), describe(members, 3))).containsOnly(state);
      return state;
    }
  }

  /** A token's checksum covers the members' ports, which each check replaces. */
  private static String withChecksums(String text) {
    return TOKEN
        .matcher(text)
        .replaceAll(token -> {
          CRC32 checksum = new CRC32();
          checksum.update(Znodes.bytes(token.group(1) + token.group(3)));
          return "$1-" + HexFormat.of().toHexDigits((int) checksum.getValue()) + "$2$3";
        });
  }

  /** Returns the options that the command prints for the other members. */
  static String recover(Installation members, String folder) throws IOException {
    String output = members.run(RECOVER.formatted(folder));
    List<String> options = Keys.all("(--join \\S+ --members \\S+)", output);
    assertThat(options).as(output).isNotEmpty();
    return options.get(0).replace("'", "");
  }

  private static void join(Installation members, int id) throws IOException {
    members.run("recover files/%d/zoo.cfg --yes %s".formatted(id, members.read(JOIN)));
  }

  static void configure(Installation members, int id) throws IOException {
    StringBuilder config =
        new StringBuilder(
            """
            pathsRelativeToFile=true
            dataDir=data
            tickTime=500
            initLimit=6
            syncLimit=4
            preAllocSize=4
            extendedTypesEnabled=true
            admin.enableServer=false
            etcdClientPortAddress=127.0.0.1
            etcdClientPort=%d
            """
                .formatted(members.port("etcd" + id)));
    for (int each : IDS) {
      config.append(
          "server.%d=%s:%d;%s\n"
              .formatted(
                  each,
                  members.address("quorum" + each),
                  members.port("election" + each),
                  members.address("client" + each)));
    }
    members.write(id + "/zoo.cfg", config.toString());
    members.write(id + "/data/myid", id + "\n");
  }

  static void startAll(Installation members) throws IOException {
    for (int id : IDS) {
      members.start("server files/" + id + "/zoo.cfg");
    }
    for (int id : IDS) {
      members.awaitServing("client" + id);
      members.eventually(() -> new Keys(members.port("etcd" + id)).members());
    }
  }

  private static String describe(Installation members, int id) throws Exception {
    try (ConclaveClient client = Znodes.connectAsOwner(members.address("client" + id))) {
      Facts facts = Znodes.describe(client);
      facts.addAll(new Keys(members.port("etcd" + id)).describe());
      facts.add(
          "ensemble id", Keys.all("Ensemble id: (.*)", members.ask("client" + id, "ensm")).get(0));
      return facts.toString();
    }
  }
}

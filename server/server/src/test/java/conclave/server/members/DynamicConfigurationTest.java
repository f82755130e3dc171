package conclave.server.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.consensus.Membership;
import conclave.server.config.ServerConfig;
import conclave.server.config.ZooCfg;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DynamicConfigurationTest {
  private static final String SERVERS =
      "server.1=h1:2888:3888:participant;0.0.0.0:2181\n"
          + "server.2=h2:2888:3888:participant;0.0.0.0:2181\n";

  @TempDir Path directory;
  private Path file;
  private String original;

  @BeforeEach
  void write() throws IOException {
    file = directory.resolve("zoo.cfg");
    Files.createDirectories(directory.resolve("data"));
    Files.writeString(directory.resolve("data/myid"), "1\n");
    original =
        "# ours\ntickTime=2000\ninitLimit=10\nsyncLimit=5\nreconfigEnabled=true\nclientPort=2181\n"
            + "clientPortListenBacklog=50\ndataDir="
            + directory.resolve("data")
            + "\n"
            + SERVERS;
    Files.writeString(file, original);
  }

  private DynamicConfiguration open() throws Exception {
    return new DynamicConfiguration(ZooCfg.load(file, Map.of()));
  }

  private static Membership of(long version, String servers) {
    return Membership.parse(servers + "version=" + Long.toHexString(version));
  }

  @Test
  void currentConfigurationIsStoredInItsOwnFile() throws Exception {
    DynamicConfiguration first = open();
    assertThat(first.current().version()).isZero();
    assertThat(first.next()).isNull();
    Set<PosixFilePermission> secret = PosixFilePermissions.fromString("rw-------");
    Files.setPosixFilePermissions(file, secret);
    first = open();
    String three = SERVERS + "server.3=h3:2888:3888:observer;0.0.0.0:2181\n";
    first.next(of(0x100000005L, three));
    assertThat(first.members()).containsOnlyKeys(1L, 2L, 3L);
    assertThat(Objects.requireNonNull(open().next()).version()).isEqualTo(0x100000005L);

    first.current(of(0x100000005L, three));
    Path dynamic = directory.resolve("zoo.cfg.dynamic.100000005");
    assertThat(Files.readString(dynamic)).isEqualTo(three.strip());
    assertThat(Files.readString(file))
        .isEqualTo(
            "# ours\ntickTime=2000\ninitLimit=10\nsyncLimit=5\nreconfigEnabled=true\n"
                + "clientPortListenBacklog=50\ndataDir="
                + directory.resolve("data")
                + "\ndynamicConfigFile="
                + dynamic
                + "\n");
    assertThat(directory.resolve("zoo.cfg.bak")).hasContent(original);
    assertThat(Files.getPosixFilePermissions(directory.resolve("zoo.cfg.bak"))).isEqualTo(secret);
    assertThat(Files.getPosixFilePermissions(file)).isEqualTo(secret);
    assertThat(directory.resolve("zoo.cfg.dynamic.next")).doesNotExist();
    assertThat(first.view().ensemble().servers()).containsOnlyKeys(1L, 2L, 3L);

    DynamicConfiguration again = open();
    assertThat(again.current().version()).isEqualTo(0x100000005L);
    assertThat(again.current().isObserver(3)).isTrue();
    assertThat(again.next()).isNull();
    ServerConfig config = ZooCfg.load(file, Map.of());
    assertThat(Objects.requireNonNull(config.ports().client()).port()).isEqualTo(2181);
  }

  @Test
  void aFolderWithRelativePathsCanBeMovedAfterAChange(@TempDir Path elsewhere) throws Exception {
    Files.writeString(file, original + "pathsRelativeToFile=true\ndataDir=data\n");
    open().current(of(0x100000005L, SERVERS));

    Path moved = Files.move(directory, elsewhere.resolve("moved"));
    Files.createDirectory(directory);
    file = moved.resolve("zoo.cfg");

    assertThat(open().current().version()).isEqualTo(0x100000005L);
  }

  @Test
  void discardedProposalIsDeleted() throws Exception {
    DynamicConfiguration configuration = open();
    configuration.next(of(9, SERVERS));
    configuration.next(null);
    assertThat(open().next()).isNull();
  }

  @Test
  void missingOrMalformedFilesAreReported() throws Exception {
    ServerConfig withoutFile = ZooCfg.parse(original, Map.of());
    assertThatThrownBy(() -> new DynamicConfiguration(withoutFile))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("requires a configuration file");
    Files.writeString(directory.resolve("zoo.cfg.dynamic.next"), "nonsense");
    assertThatThrownBy(this::open).hasMessageContaining("is not a valid configuration");
  }
}

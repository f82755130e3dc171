package conclave.packaging;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import conclave.harness.Installed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts a secure ensemble, uses both APIs, replaces a member, and restores a backup. The hosts
 * have a missing locale, an odd time zone, and spaces and accents in their paths. The user isn't
 * root, and reaches the store only through Tinyproxy. The steps and their checks are in {@code
 * src/test/transcripts/situations/awkward.sh}.
 */
@Tag("slow")
@Timeout(840)
class AwkwardHostTest {
  @TempDir Path dir;

  @Test
  void ensembleLivesWithUnderscoresInItsNames() throws Exception {
    live("hosts_with_underscores");
  }

  @Test
  void ensembleLivesWithIpv6Only() throws Exception {
    live("hosts_with_ipv6_only");
  }

  private void live(String kindOfHosts) throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "the hosts need root");
    Path installation = dir.resolve("installation");
    TestHosts.install(Path.of(System.getProperty("conclave.unpacked")), installation);
    try (TestHosts hosts = new TestHosts(installation)) {
      hosts.run(
          "trap 'print_logs >&2' EXIT; short_life %s '%s'"
              .formatted(kindOfHosts, Installed.program("minio", "minio")));
    }
  }
}

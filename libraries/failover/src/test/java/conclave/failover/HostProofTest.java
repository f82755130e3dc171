package conclave.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostProofTest {
  @TempDir Path directory;

  private String place(String address, String machineId) throws Exception {
    Path file = Files.writeString(directory.resolve("machine-id"), machineId);
    return HostProof.ofThisHost(InetAddress.getByName(address), file).place();
  }

  @Test
  void machinesWithAnUnknownIdAreNotConsideredDifferent() {
    HostProof one = new HostProof("boot1", "", "machine1");
    assertThat(one.isOtherMachine(new HostProof("boot2", "", "machine2"))).isTrue();
    assertThat(one.isOtherMachine(new HostProof("boot2", "", "machine1")))
        .as("restarted")
        .isFalse();
    assertThat(one.isOtherMachine(new HostProof("boot1", "", "machine2"))).as("same").isFalse();
    assertThat(one.isOtherMachine(new HostProof("boot2", "", ""))).as("unknown").isFalse();
    assertThat(HostProof.NONE.isOtherMachine(one)).as("unknown").isFalse();
  }

  /** Controllers of other versions write fewer or additional words. */
  @Test
  void identitiesWithMissingOrAdditionalWordsAreParsed() {
    HostProof host = new HostProof("boot", "place", "machine");
    Identity identity = new Identity("a", "h:1", "h:2", "id", host);
    assertThat(Identity.parse(identity.data())).isEqualTo(identity);
    assertThat(Identity.parse(identity.data() + " new words")).isEqualTo(identity);
    assertThat(Identity.parse("a h:1 h:2 id boot/place").host())
        .isEqualTo(new HostProof("boot", "place", ""));
    assertThat(Identity.parse("a h:1 h:2")).isEqualTo(new Identity("a", "h:1", "h:2"));
  }

  /** Containers on different hosts can have the same address, and usually have no machine ID. */
  @Test
  void aPlaceIsUnknownWithoutAMachineId() throws Exception {
    assertThat(place("172.17.0.2", "")).isEmpty();
    assertThat(place("172.17.0.2", "uninitialized\n")).isEmpty();
    InetAddress address = InetAddress.getByName("172.17.0.2");
    assertThat(HostProof.ofThisHost(address, directory.resolve("none")).place()).isEmpty();
  }

  @Test
  void aPlaceDependsOnAddressAndMachineId() throws Exception {
    String place = place("172.17.0.2", "0123456789abcdef0123456789abcdef\n");
    assertThat(place).isNotEmpty();
    assertThat(place("172.17.0.2", "1123456789abcdef0123456789abcdef\n")).isNotEqualTo(place);
    assertThat(place("172.17.0.3", "0123456789abcdef0123456789abcdef\n")).isNotEqualTo(place);
    assertThat(place("127.0.0.1", "0123456789abcdef0123456789abcdef\n")).isEmpty();
  }
}

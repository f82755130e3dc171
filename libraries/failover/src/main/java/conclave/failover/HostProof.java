package conclave.failover;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * Proves whether two controller processes ran on the same host. Names and addresses can't prove it,
 * because two hosts may both be {@code local} at {@code 127.0.0.1}.
 *
 * @param boot digest of the kernel's boot id and the network namespace. Processes with the same
 *     value share their ports. Empty if the system has no boot id
 * @param place digest of the machine ID and the address by which other hosts reach this one. It
 *     survives a reboot. Empty for a loopback address, which every host has. Also empty without a
 *     machine ID, as in most containers, whose private addresses are not unique
 * @param machine digest of the machine ID alone. It can only prove that two hosts differ, because
 *     cloned machines share their ID. Empty without a machine ID
 */
record HostProof(String boot, String place, String machine) {
  static final HostProof NONE = new HostProof("", "", "");

  private static final int BYTES = 6;

  /** The placeholder in an image until systemd creates a machine ID at the first boot. */
  private static final String UNINITIALIZED = "uninitialized";

  /**
   * Returns the proof of this host.
   *
   * @param address the address that the controller listens on
   */
  static HostProof ofThisHost(InetAddress address) {
    return ofThisHost(address, Path.of("/etc/machine-id"));
  }

  static HostProof ofThisHost(InetAddress address, Path machineId) {
    boolean reachable = !address.isLoopbackAddress() && !address.isAnyLocalAddress();
    String machine = read(machineId);
    boolean known = !machine.isEmpty() && !machine.equals(UNINITIALIZED);
    String kernel = read(Path.of("/proc/sys/kernel/random/boot_id"));
    return new HostProof(
        kernel.isEmpty() ? "" : digest(kernel + networkNamespace()),
        reachable && known ? digest(address.getHostAddress() + machine) : "",
        known ? digest("machine " + machine) : "");
  }

  private static String networkNamespace() {
    try {
      return Files.readSymbolicLink(Path.of("/proc/self/ns/net")).toString();
    } catch (IOException e) {
      return "";
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      return "";
    }
  }

  private static String digest(String text) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(hash, 0, BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /** Whether both proofs are certain to come from the same host. */
  boolean isSameHost(HostProof other) {
    return (!boot.isEmpty() && boot.equals(other.boot))
        || (!place.isEmpty() && place.equals(other.place));
  }

  /** Whether both proofs are certain to come from different machines. */
  boolean isOtherMachine(HostProof other) {
    return !isSameHost(other)
        && !machine.isEmpty()
        && !other.machine.isEmpty()
        && !machine.equals(other.machine);
  }

  /** The proof as one word, or two if the machine ID is known. */
  String words() {
    return (boot + "/" + place + " " + machine).strip();
  }

  static HostProof parse(String host, String machine) {
    int slash = host.indexOf('/');
    return slash < 0
        ? NONE
        : new HostProof(host.substring(0, slash), host.substring(slash + 1), machine);
  }
}

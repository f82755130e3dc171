package conclave.launch.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The number of voters that the release wants, as a znode records it. Only the chart's jobs lower
 * it; members.sh writes the same lines.
 *
 * @param count 0 without a record
 * @param job differs for each record that a job writes
 * @param supersedes the release's revision that an upgrade is about to replace; else -1
 */
record WantedVoters(int count, String job, long supersedes) {
  static final String PATH = "/zookeeper/conclave-voters";
  static final WantedVoters NONE = new WantedVoters(0, "", -1);

  /** Returns {@link #NONE} for the record of another ensemble, which a restore leaves behind. */
  static WantedVoters parse(byte @Nullable [] data, String ensembleId) {
    Map<String, String> lines = new HashMap<>();
    (data == null ? "" : new String(data, UTF_8))
        .lines()
        .map(line -> line.split("=", 2))
        .filter(pair -> pair.length == 2)
        .forEach(pair -> lines.put(pair[0], pair[1]));
    String count = lines.getOrDefault("voters", "");
    String supersedes = lines.getOrDefault("supersedes", "");
    return count.matches("\\d{1,2}")
            && supersedes.matches("-1|\\d{1,9}")
            && lines.getOrDefault("ensembleId", "").equals(ensembleId)
        ? new WantedVoters(
            Integer.parseInt(count), lines.getOrDefault("job", ""), Long.parseLong(supersedes))
        : NONE;
  }

  WantedVoters raisedTo(int voters) {
    return new WantedVoters(voters, job, supersedes);
  }

  byte[] toBytes(String ensembleId) {
    return "voters=%s\njob=%s\nsupersedes=%s\nensembleId=%s"
        .formatted(count, job, supersedes, ensembleId)
        .getBytes(UTF_8);
  }
}

package conclave.cli.recover;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.consensus.Membership;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.Zxid;
import conclave.server.StoredMembers;
import conclave.state.Lineage;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * What the other members need to join a recovered server.
 *
 * @param sourceZxid the last transaction of the old ensemble that was recovered
 * @param electors the members that vote while they are empty. They are a quorum only with the
 *     recovered server, so no order of starting gives an empty ensemble.
 */
record JoinToken(
    String ensembleId, long epoch, long sourceZxid, List<Long> electors, Membership members) {
  private static final Pattern FORM =
      Pattern.compile(
          "j1-([0-9a-f]{16}|none)-(\\d{1,10})-0x([0-9a-f]{1,16})((?:-\\d{1,18})*)-[0-9a-f]{8}");

  /** Bounds the search among groups and weights. */
  private static final int MOST_CANDIDATES = 20;

  /** Chooses the electors, if possible among the survivors: a new machine may not exist yet. */
  static List<Long> electors(Membership members, long recovered, LongPredicate hasSurvived)
      throws CommandFailure {
    List<Long> others =
        members.voters().stream()
            .filter(id -> id != recovered)
            .sorted(Comparator.comparing(id -> !hasSurvived.test(id)))
            .limit(MOST_CANDIDATES)
            .toList();
    for (long subset = 0; subset < 1L << others.size(); subset++) {
      List<Long> some = BitSet.valueOf(new long[] {subset}).stream().mapToObj(others::get).toList();
      if (members.quorum().isQuorum(id -> id == recovered || some.contains(id))
          && !members.quorum().isQuorum(some::contains)) {
        return some;
      }
    }
    throw new CommandFailure(
        ExitCode.USAGE,
        "Server "
            + recovered
            + " needs a vote that counts in the new ensemble. Name it as a participant with --members.");
  }

  /** Reads lines of {@code zoo.cfg} that are separated by commas. */
  static Membership parseMembers(String text) throws CommandFailure {
    try {
      return Membership.parse(text.strip().replaceAll("[,\\s]+", "\n"));
    } catch (MalformedRecordException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--members needs server.N lines, separated by commas: " + e.getMessage() + ".",
          e);
    }
  }

  /** Reads the results of {@link #text} and {@link #membersText}. */
  static JoinToken parse(String text, String members) throws CommandFailure {
    Matcher parts = FORM.matcher(text.strip());
    if (parts.matches()) {
      JoinToken token =
          new JoinToken(
              parts.group(1),
              Long.parseLong(parts.group(2)),
              Long.parseUnsignedLong(parts.group(3), 16),
              Stream.of(parts.group(4).split("-")).skip(1).map(Long::valueOf).toList(),
              parseMembers(members));
      if (token.text().equals(parts.group())) {
        return token;
      }
    }
    throw new CommandFailure(
        ExitCode.USAGE,
        "--join or --members is incomplete or mistyped. Copy both from the recovered server's output.");
  }

  /** Returns one word, whose checksum also covers the members. */
  String text() {
    String fields =
        "j1-"
            + ensembleId
            + "-"
            + epoch
            + "-"
            + Zxid.hex(sourceZxid)
            + electors.stream().map(id -> "-" + id).collect(Collectors.joining());
    CRC32 checksum = new CRC32();
    checksum.update((fields + membersText()).getBytes(UTF_8));
    return fields + "-" + HexFormat.of().toHexDigits((int) checksum.getValue());
  }

  String membersText() {
    return StoredMembers.lines(members).replace('\n', ',');
  }

  /**
   * Whether data belongs to the new ensemble. Only the epoch shows it if the tree can have no id.
   */
  boolean covers(@Nullable String id, long lastZxid) {
    return ensembleId.equals(id == null ? Lineage.format(0) : id) && Zxid.epoch(lastZxid) >= epoch;
  }
}

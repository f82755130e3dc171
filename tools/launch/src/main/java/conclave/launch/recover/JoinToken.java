package conclave.launch.recover;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.consensus.Membership;
import conclave.consensus.members.Electors;
import conclave.launch.LaunchException;
import conclave.protocol.Invitation;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.Zxid;
import conclave.server.members.StoredMembers;
import conclave.state.Lineage;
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
 * @param electors see {@link Electors}
 */
public record JoinToken(
    String ensembleId, long epoch, long sourceZxid, List<Long> electors, Membership members) {
  private static final Pattern FORM =
      Pattern.compile(
          "j1-([0-9a-f]{16}|none)-(\\d{1,10})-0x([0-9a-f]{1,16})((?:-\\d{1,18})*)-[0-9a-f]{8}");

  static List<Long> electors(Membership members, long recovered, LongPredicate hasSurvived)
      throws LaunchException {
    return Electors.choose(members, recovered, hasSurvived)
        .orElseThrow(() ->
            Refusals.ofUsage(
                "Server %s needs a vote that counts in the new ensemble. Name it as a participant with --members."
                    .formatted(recovered)));
  }

  /** Reads lines of {@code zoo.cfg} that are separated by commas. */
  public static Membership parseMembers(String text) throws LaunchException {
    try {
      return Membership.parse(text.strip().replaceAll("[,\\s]+", "\n"));
    } catch (MalformedRecordException e) {
      throw Refusals.ofUsage(
          "--members needs server.N lines, separated by commas: " + e.getMessage() + ".", e);
    }
  }

  /** Reads the results of {@link #text} and {@link #membersText}. */
  public static JoinToken parse(String text, String members) throws LaunchException {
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
    throw Refusals.ofUsage(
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

  /** Returns the instruction to join only this ensemble, without a vote. */
  Invitation invitation() {
    boolean hasId = !ensembleId.equals(Lineage.format(0));
    return new Invitation(false, hasId ? Long.parseUnsignedLong(ensembleId, 16) : 0, epoch);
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

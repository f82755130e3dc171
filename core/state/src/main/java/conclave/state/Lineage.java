package conclave.state;

import conclave.protocol.Zxid;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An ensemble's id and its latest terms, stored as the data of {@code /zookeeper}.
 *
 * <p>Zxids don't identify transactions across ensembles: two copies of one ensemble continue with
 * the same epochs. So each leader begins with a transaction that adds a term with a random token.
 * Two histories with the same term are equal up to it. See docs/internals/decisions/lost-data.md.
 *
 * <pre>
 * ensembleId=5d1c0f7a93b2e846
 * term=100000001,0,c41e99d07a5b3f12
 * term=200000001,10000002b,0e7d2a6cb1f48359
 * </pre>
 *
 * @param ensembleId 0 if the tree has none
 * @param terms the oldest first
 */
public record Lineage(long ensembleId, List<Term> terms) {
  public static final Lineage NONE = new Lineage(0, List.of());

  static final int MAX_TERMS = 256;

  /** The length of the longest line. */
  static final int TERM_BYTES = 56;

  /** What operators read if {@link #isPreventedBy} holds. */
  public static final String PREVENTED =
      """
      This ensemble has no ensemble id, because a client has stored data in /zookeeper. So it \
      accepts servers of other ensembles. Set that znode's data to an empty value; the next \
      leader writes an id there.\
      """;

  private static final String ID = "ensembleId=";
  private static final String TERM = "term=";

  /**
   * The time of one leader, or one run of a standalone server.
   *
   * @param zxid its first transaction
   * @param previousZxid the last transaction before it
   */
  public record Term(long zxid, long previousZxid, long token) {
    public static final Term NONE = new Term(0, 0, 0);
  }

  /**
   * A transaction in a server's history.
   *
   * @param term the latest one that begins at or before it
   */
  public record Position(long ensembleId, long zxid, Term term) {}

  /** Whether a history has a {@link Position} of another one. */
  public enum Relation {
    CONTAINED,
    /** The terms don't show it: its leader wrote no term, or the term is too old. */
    UNKNOWN,
    MISSING,
    /** It is missing, and the history has other transactions with its zxid or earlier ones. */
    CONTRADICTED;

    public boolean isLacking() {
      return this == MISSING || this == CONTRADICTED;
    }
  }

  public Lineage {
    terms = List.copyOf(terms);
  }

  public boolean exists() {
    return ensembleId != 0;
  }

  /** Returns {@link #NONE} for data that isn't a lineage. */
  public static Lineage parse(byte @Nullable [] data) {
    String text = data == null ? "" : new String(data, StandardCharsets.US_ASCII);
    if (!text.startsWith(ID)) {
      return NONE;
    }
    List<String> lines = text.lines().toList();
    List<Term> terms = new ArrayList<>();
    try {
      // Later versions may add other lines.
      for (String line : lines) {
        String[] parts = line.startsWith(TERM) ? line.substring(TERM.length()).split(",") : null;
        if (parts != null && parts.length >= 3) {
          terms.add(new Term(number(parts[0]), number(parts[1]), number(parts[2])));
        }
      }
      long id = number(lines.get(0).substring(ID.length()));
      return id == 0 || terms.isEmpty() ? NONE : new Lineage(id, terms);
    } catch (NumberFormatException e) {
      return NONE;
    }
  }

  private static long number(String hex) {
    return Long.parseUnsignedLong(hex, 16);
  }

  public byte[] toBytes() {
    StringBuilder text = new StringBuilder(ID).append(format(ensembleId)).append('\n');
    for (Term term : terms) {
      text.append(TERM).append(Long.toHexString(term.zxid));
      text.append(',').append(Long.toHexString(term.previousZxid));
      text.append(',').append(Long.toHexString(term.token)).append('\n');
    }
    return text.toString().getBytes(StandardCharsets.US_ASCII);
  }

  /** Returns an ensemble's id as operators see it. */
  public static String format(long ensembleId) {
    return ensembleId == 0 ? "none" : HexFormat.of().toHexDigits(ensembleId);
  }

  /** Adds a term, and drops the oldest ones beyond the limit. The first token becomes the id. */
  Lineage with(Term next, int maxTerms) {
    List<Term> kept = new ArrayList<>(terms);
    kept.add(next);
    return new Lineage(
        ensembleId == 0 ? next.token : ensembleId,
        kept.subList(Math.max(0, kept.size() - maxTerms), kept.size()));
  }

  /**
   * Drops the terms that can't belong to a history in which that transaction has stored them. A
   * client has copied them from another ensemble, under a leader that doesn't prevent that.
   */
  public Lineage storedAt(long zxid) {
    ArrayDeque<Term> kept = new ArrayDeque<>();
    for (int i = terms.size() - 1; i >= 0; i--) {
      if (terms.get(i).zxid <= (kept.isEmpty() ? zxid : kept.getFirst().previousZxid)) {
        kept.addFirst(terms.get(i));
      }
    }
    return kept.isEmpty() ? NONE : new Lineage(ensembleId, List.copyOf(kept));
  }

  /** Whether the first transaction of this history is a leader's term. A restore's isn't. */
  public boolean beganEmpty() {
    return exists() && terms.get(0).previousZxid == 0 && Zxid.counter(terms.get(0).zxid) == 1;
  }

  /** Whether an application has stored this data in {@code /zookeeper}, which prevents an id. */
  public static boolean isPreventedBy(byte @Nullable [] data) {
    return data != null && data.length > 0 && !parse(data).exists();
  }

  /** Returns the token of the latest term, as servers report it. */
  public String latestToken() {
    return HexFormat.of().toHexDigits(at(Long.MAX_VALUE).term.token);
  }

  /** Returns the position of a transaction of this history. */
  public Position at(long zxid) {
    for (int i = terms.size() - 1; i >= 0; i--) {
      if (terms.get(i).zxid <= zxid) {
        return new Position(ensembleId, zxid, terms.get(i));
      }
    }
    return new Position(0, zxid, Term.NONE);
  }

  /**
   * Returns whether this history has the position.
   *
   * @param lastZxid the end of this history
   */
  public Relation find(Position other, long lastZxid) {
    if (other.zxid == 0) {
      return Relation.CONTAINED;
    }
    Term own = at(other.zxid).term;
    boolean hasTerm = !own.equals(Term.NONE);
    if (!own.equals(other.term)) {
      if (!hasTerm) {
        return other.ensembleId == ensembleId ? Relation.UNKNOWN : Relation.MISSING;
      }
      return own.zxid >= other.term.zxid ? Relation.CONTRADICTED : Relation.MISSING;
    }
    long endZxid =
        terms.stream()
            .filter(term -> term.zxid > other.zxid)
            .findFirst()
            .map(Term::previousZxid)
            .orElse(lastZxid);
    if (other.zxid > endZxid) {
      return Relation.MISSING;
    }
    // Leaders of other versions write no terms, so it is unknown where their epochs begin.
    return hasTerm && (other.zxid == own.zxid || Zxid.epoch(own.zxid) == Zxid.epoch(endZxid))
        ? Relation.CONTAINED
        : Relation.UNKNOWN;
  }

  /**
   * Returns the last transaction that the terms prove to be committed. A leader orders transactions
   * only after a quorum has its initial history.
   *
   * @param lastZxid the end of this history
   */
  public long provenCommittedZxid(long lastZxid) {
    Term latest = at(lastZxid).term;
    // A standalone server or a restore needs no quorum. A leader's term has the counter 1.
    boolean isCommitted =
        Zxid.counter(latest.zxid) != 1
            || Zxid.epoch(lastZxid) > Zxid.epoch(latest.zxid) && Zxid.counter(lastZxid) != 0;
    if (isCommitted) {
      return latest.zxid;
    }
    // A zxid with the counter 0 names a snapshot, which other members may not have.
    return Zxid.counter(latest.previousZxid) != 0
        ? latest.previousZxid
        : at(latest.previousZxid).term.zxid;
  }
}

package conclave.protocol.status;

/**
 * Something in a server's report that an operator should know. Programs decide by its code.
 *
 * @param text for the operator
 */
public record Problem(Code code, String text) {
  /** The kinds of problems, with their labels in {@code ensm}, and in its order. */
  public enum Code {
    /** For which servers it waits, and what ends the wait. */
    WAITS("Waits"),
    /** A recovery has ended its ensemble. The text is the id of the new one. */
    SUPERSEDED("Superseded by"),
    /** It was removed, or hasn't been added. The text is "false". */
    OUTSIDE_CONFIGURATION("In configuration"),
    /** It can't work with another server. */
    CONFLICT("Conflict"),
    /** What its supervisor advises without a quorum. */
    NEXT_STEP("Next step"),
    /** What an operator can do about the conflicts. */
    CONFLICT_ADVICE("Advice"),
    DISK_HANGS("Disk hangs"),
    /** No quorum confirms its heartbeats, so it answers no clients. */
    CUT_OFF("Cut off"),
    /** A silent leader is replaced only after syncLimit. The text is "syncLimit". */
    SLOW_ELECTIONS("Leader timeout"),
    /** About its data, such as files that were moved aside. */
    WARNING("Warning"),
    /** A port is open although other ports need a login. */
    OPEN_PORT("Open port"),
    /** A znode's counter for sequential names has reached the end of its range. */
    COUNTER_OVERFLOW("Counter overflow"),
    /** A znode's counter for sequential names has used half of its range. */
    HIGH_COUNTER("High counter"),
    /** It keeps its previous certificates, because their changed files can't be loaded. */
    OUTDATED_TLS_FILES("TLS files"),
    /** It refuses new sessions at an administrator's request. */
    DRAINED("Drained"),
    /** Its work is often late. */
    SHORT_OF_CPU("Short of CPU"),
    /** The full tree has refused a branch in the last minute. Only a leader reports that. */
    TREE_REFUSES("Tree refuses"),
    /** Likewise for a tenant's or a quota's limit on size. */
    WRITES_REFUSED("Writes refused"),
    /** A tenant's limits have refused this member's clients in the last minute. */
    CLIENTS_REFUSED("Clients refused"),
    /** The tree, the keys or a tenant will soon be full. */
    FILLING("Filling"),
    /** The tree or the keys use 80 % of their limit. The figures say that only with mntr. */
    MEMORY_NEAR_LIMIT("Memory near limit"),
    /** A tenant or a quota uses 80 % of a limit on size. */
    SIZE_NEAR_LIMIT("Size near limit"),
    /** A tenant's clients use 80 % of a limit on this member. */
    CLIENTS_NEAR_LIMIT("Clients near limit"),
    /** Hard limits of quotas aren't enforced. */
    IGNORED_QUOTAS("Ignored quotas"),
    /** The problems about limits lack names that only some readers may see. */
    HIDDEN_NAMES("Hidden names");

    final String label;

    Code(String label) {
      this.label = label;
    }

    /** Whether the command {@code limits} reports it, too. */
    public boolean isAboutLimits() {
      return compareTo(TREE_REFUSES) >= 0 && compareTo(HIDDEN_NAMES) <= 0;
    }
  }
}

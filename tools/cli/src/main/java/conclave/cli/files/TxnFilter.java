package conclave.cli.files;

import conclave.admin.text.Moment;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.MomentOption;
import conclave.protocol.LoggedTxn;
import conclave.protocol.Paths;
import conclave.protocol.Txn;
import org.jspecify.annotations.Nullable;

/**
 * Selects transactions.
 *
 * @param since selects the transactions after this moment; null for no limit
 * @param until selects the other transactions; null for no limit
 * @param session null for all sessions
 * @param path a znode whose subtree is selected; null for all znodes
 */
record TxnFilter(
    long fromZxid,
    long toZxid,
    @Nullable Moment since,
    @Nullable Moment until,
    @Nullable Long session,
    @Nullable String path) {

  static TxnFilter of(
      @Nullable String from,
      @Nullable String to,
      @Nullable String since,
      @Nullable String until,
      @Nullable String session,
      @Nullable String path)
      throws CommandFailure {
    String problem = path == null ? null : Paths.problem(path);
    if (problem != null) {
      throw new CommandFailure(ExitCode.USAGE, "--path \"" + path + "\": " + problem + ".");
    }
    return new TxnFilter(
        from == null ? 0 : Texts.number("--from", from),
        to == null ? Long.MAX_VALUE : Texts.number("--to", to),
        since == null ? null : MomentOption.boundInUtc("--since", since),
        until == null ? null : MomentOption.boundInUtc("--until", until),
        session == null ? null : Texts.number("--session", session),
        path);
  }

  boolean accepts(LoggedTxn txn) {
    return txn.zxid() >= fromZxid
        && txn.zxid() <= toZxid
        && (since == null || follows(txn, since))
        && (until == null || !follows(txn, until))
        && (session == null || session == txn.header().clientId())
        && (path == null || touches(txn.txn(), path));
  }

  /** A transaction of the very millisecond follows a time. */
  private static boolean follows(LoggedTxn txn, Moment moment) {
    if (moment instanceof Moment.AtTime at) {
      return txn.header().timeMs() >= at.time().toInstant().toEpochMilli();
    }
    return moment instanceof Moment.AtZxid at && txn.zxid() > at.zxid();
  }

  private static boolean touches(Txn txn, String path) {
    if (txn instanceof Txn.OfPath named) {
      return isAtOrBelow(named.path(), path);
    }
    if (txn instanceof Txn.Multi multi) {
      return multi.txns().stream().anyMatch(part -> touches(part, path));
    }
    return txn instanceof Txn.CloseSession close
        && close.paths() != null
        && close.paths().stream().anyMatch(each -> isAtOrBelow(each, path));
  }

  static boolean isAtOrBelow(String path, String top) {
    return path.equals(top)
        || top.equals(Paths.ROOT)
        || path.startsWith(top) && path.charAt(top.length()) == '/';
  }
}

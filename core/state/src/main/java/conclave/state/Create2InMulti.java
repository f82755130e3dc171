package conclave.state;

import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.Reply.OpResult;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import conclave.protocol.TxnHeader;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps create2 out of the transactions of multis. ZooKeeper 3.6, 3.7.1 and 3.8.1 silently skip a
 * whole multi with such a part. So the part is logged as a plain create, and the member that
 * answers adds the Stat.
 */
public final class Create2InMulti {
  private Create2InMulti() {}

  /** Whether the request is a multi with a create2. */
  public static boolean isIn(Request request) {
    if (request instanceof Request.Multi multi) {
      for (Request op : multi.ops()) {
        if (op.op() == OpCode.CREATE2) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns any request as it must be prepared. */
  public static Request withPlainCreates(Request request) {
    return isIn(request)
        ? new Request.Multi(request.parts().stream().map(Create2InMulti::plain).toList())
        : request;
  }

  private static Request plain(Request op) {
    return op instanceof Request.Create create && create.op() == OpCode.CREATE2
        ? new Request.Create(
            OpCode.CREATE, create.path(), create.data(), create.acl(), create.flags(), 0)
        : op;
  }

  /**
   * Returns the outcome of any request, with a Stat for each create2.
   *
   * @param outcome has one result for each operation, if it is that of a multi
   */
  public static Outcome withStats(Request request, TxnHeader header, Outcome outcome) {
    if (!isIn(request) || !(outcome.reply() instanceof Reply.OfMulti multi)) {
      return outcome;
    }
    List<OpResult> results = new ArrayList<>(multi.results().size());
    for (OpResult result : multi.results()) {
      results.add(
          result.reply() instanceof Reply.OfPath created
                  && request.parts().get(results.size()) instanceof Request.Create create
                  && create.op() == OpCode.CREATE2
              ? new OpResult(
                  OpCode.CREATE2,
                  ErrorCode.OK,
                  new Reply.OfPathAndStat(created.path(), statOfNew(create, header)))
              : result);
    }
    return Outcome.of(new Reply.OfMulti(results));
  }

  private static Stat statOfNew(Request.Create create, TxnHeader header) {
    long zxid = header.zxid();
    long owner = create.ephemeralCount() > 0 ? header.clientId() : 0;
    byte[] data = create.data();
    int length = data == null ? 0 : data.length;
    return new Stat(zxid, zxid, header.timeMs(), header.timeMs(), 0, 0, 0, owner, length, 0, zxid);
  }
}

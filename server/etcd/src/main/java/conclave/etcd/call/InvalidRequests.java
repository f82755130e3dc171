package conclave.etcd.call;

import com.google.protobuf.Message;
import conclave.etcd.wire.AlarmRequest;
import conclave.etcd.wire.AlarmType;
import conclave.etcd.wire.AuthRoleGrantPermissionRequest;
import conclave.etcd.wire.Compare;
import conclave.etcd.wire.Permission;
import conclave.etcd.wire.RangeRequest;
import conclave.etcd.wire.RequestOp;
import conclave.etcd.wire.TxnRequest;
import conclave.keyspace.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds values in requests that have no meaning, such as an unknown number for an enum. Taking the
 * default instead would execute another request than the client has sent.
 */
final class InvalidRequests {
  private InvalidRequests() {}

  /** Returns why a request is invalid, in etcd's words where it has some, or null. */
  static @Nullable String check(Message request) {
    if (request instanceof RangeRequest range) {
      return range.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
              || range.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED
          ? "invalid sort option"
          : null;
    }
    if (request instanceof TxnRequest txn) {
      return checkTxn(txn);
    }
    if (request instanceof AlarmRequest alarm) {
      return alarm.getAction() == AlarmRequest.AlarmAction.UNRECOGNIZED
              || alarm.getAlarm() == AlarmType.UNRECOGNIZED
          ? "invalid alarm action or type"
          : null;
    }
    if (request instanceof AuthRoleGrantPermissionRequest grant) {
      if (!grant.hasPerm()) {
        return "permission not given";
      }
      if (!hasKeys(grant.getPerm())) {
        return "invalid auth management";
      }
      return grant.getPerm().getPermType() == Permission.Type.UNRECOGNIZED
          ? "invalid permission type"
          : null;
    }
    return null;
  }

  /** Keys compare as bytes, so the range from {@code shard9} to {@code shard12} is empty. */
  private static boolean hasKeys(Permission permission) {
    byte[] key = permission.getKey().toByteArray();
    return key.length > 0
        && new KeyRange(key, permission.getRangeEnd().toByteArray()).contains(key);
  }

  private static @Nullable String checkTxn(TxnRequest txn) {
    for (Compare compare : txn.getCompareList()) {
      if (compare.getResult() == Compare.CompareResult.UNRECOGNIZED
          || compare.getTarget() == Compare.CompareTarget.UNRECOGNIZED) {
        return "invalid compare result or target";
      }
    }
    String invalid = checkOperations(txn.getSuccessList());
    return invalid != null ? invalid : checkOperations(txn.getFailureList());
  }

  private static @Nullable String checkOperations(List<RequestOp> operations) {
    for (RequestOp operation : operations) {
      String invalid =
          check(
              operation.hasRequestTxn() ? operation.getRequestTxn() : operation.getRequestRange());
      if (invalid != null) {
        return invalid;
      }
    }
    return null;
  }
}

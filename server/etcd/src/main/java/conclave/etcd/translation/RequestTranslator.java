package conclave.etcd.translation;

import com.google.protobuf.ByteString;
import conclave.etcd.wire.CompactionRequest;
import conclave.etcd.wire.DeleteRangeRequest;
import conclave.etcd.wire.PutRequest;
import conclave.etcd.wire.RangeRequest;
import conclave.etcd.wire.RequestOp;
import conclave.etcd.wire.TxnRequest;
import conclave.keyspace.Compare;
import conclave.keyspace.KeyRange;
import conclave.keyspace.Request;
import java.util.ArrayList;
import java.util.List;

/** Translates requests of the API for the keyspace. */
public final class RequestTranslator {
  private static final byte[] NO_BYTES = {};

  private RequestTranslator() {}

  public static Request.Range range(RangeRequest request) {
    return new Request.Range(
        range(request.getKey(), request.getRangeEnd()),
        request.getLimit(),
        request.getRevision(),
        sort(request),
        new Request.Filter(
            request.getMinModRevision(),
            request.getMaxModRevision(),
            request.getMinCreateRevision(),
            request.getMaxCreateRevision()),
        request.getKeysOnly(),
        request.getCountOnly());
  }

  private static Request.Sort sort(RangeRequest request) {
    Request.Sort.Target target =
        switch (request.getSortTarget()) {
          case VERSION -> Request.Sort.Target.VERSION;
          case CREATE -> Request.Sort.Target.CREATE;
          case MOD -> Request.Sort.Target.MOD;
          case VALUE -> Request.Sort.Target.VALUE;
          case KEY, UNRECOGNIZED -> Request.Sort.Target.KEY;
        };
    Request.Sort.Order order =
        switch (request.getSortOrder()) {
          case ASCEND -> Request.Sort.Order.ASCEND;
          case DESCEND -> Request.Sort.Order.DESCEND;
          case NONE, UNRECOGNIZED -> Request.Sort.Order.NONE;
        };
    return new Request.Sort(target, order);
  }

  public static Request.Put put(PutRequest request) {
    return new Request.Put(
        bytes(request.getKey()),
        bytes(request.getValue()),
        request.getLease(),
        request.getPrevKv(),
        request.getIgnoreValue(),
        request.getIgnoreLease());
  }

  public static Request.DeleteRange delete(DeleteRangeRequest request) {
    return new Request.DeleteRange(
        range(request.getKey(), request.getRangeEnd()), request.getPrevKv());
  }

  public static Request.Compact compact(CompactionRequest request) {
    return new Request.Compact(request.getRevision());
  }

  public static Request.Txn txn(TxnRequest request) {
    List<Compare> compares = new ArrayList<>(request.getCompareCount());
    request.getCompareList().forEach(compare -> compares.add(compare(compare)));
    return new Request.Txn(
        compares, operations(request.getSuccessList()), operations(request.getFailureList()));
  }

  private static List<Request.Operation> operations(List<RequestOp> requests) {
    List<Request.Operation> operations = new ArrayList<>(requests.size());
    for (RequestOp request : requests) {
      operations.add(
          switch (request.getRequestCase()) {
            case REQUEST_RANGE -> range(request.getRequestRange());
            case REQUEST_PUT -> put(request.getRequestPut());
            case REQUEST_DELETE_RANGE -> delete(request.getRequestDeleteRange());
            case REQUEST_TXN -> txn(request.getRequestTxn());
            case REQUEST_NOT_SET -> new Request.Missing();
          });
    }
    return operations;
  }

  private static Compare compare(conclave.etcd.wire.Compare compare) {
    KeyRange range = range(compare.getKey(), compare.getRangeEnd());
    Compare.Result result =
        switch (compare.getResult()) {
          case GREATER -> Compare.Result.GREATER;
          case LESS -> Compare.Result.LESS;
          case NOT_EQUAL -> Compare.Result.NOT_EQUAL;
          case EQUAL, UNRECOGNIZED -> Compare.Result.EQUAL;
        };
    return switch (compare.getTarget()) {
      case CREATE -> number(range, Compare.Target.CREATE, result, compare.getCreateRevision());
      case MOD -> number(range, Compare.Target.MOD, result, compare.getModRevision());
      case VALUE -> new Compare(range, Compare.Target.VALUE, result, 0, bytes(compare.getValue()));
      case LEASE -> number(range, Compare.Target.LEASE, result, compare.getLease());
      case VERSION, UNRECOGNIZED ->
          number(range, Compare.Target.VERSION, result, compare.getVersion());
    };
  }

  private static Compare number(
      KeyRange range, Compare.Target target, Compare.Result result, long number) {
    return new Compare(range, target, result, number, NO_BYTES);
  }

  public static KeyRange range(ByteString key, ByteString end) {
    return new KeyRange(bytes(key), bytes(end));
  }

  public static byte[] bytes(ByteString value) {
    return value.isEmpty() ? NO_BYTES : value.toByteArray();
  }
}

package conclave.etcd;

import static com.google.protobuf.ByteString.copyFrom;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import conclave.etcd.wire.CompactionRequest;
import conclave.etcd.wire.CompactionResponse;
import conclave.etcd.wire.DeleteRangeRequest;
import conclave.etcd.wire.DeleteRangeResponse;
import conclave.etcd.wire.LeaseGrantRequest;
import conclave.etcd.wire.LeaseGrantResponse;
import conclave.etcd.wire.LeaseRevokeRequest;
import conclave.etcd.wire.LeaseRevokeResponse;
import conclave.etcd.wire.PutRequest;
import conclave.etcd.wire.PutResponse;
import conclave.etcd.wire.RangeRequest;
import conclave.etcd.wire.RangeResponse;
import conclave.etcd.wire.RequestOp;
import conclave.etcd.wire.ResponseOp;
import conclave.etcd.wire.TxnRequest;
import conclave.etcd.wire.TxnResponse;
import conclave.etcd.wire.WatchCreateRequest;
import conclave.etcd.wire.WatchRequest;
import conclave.etcd.wire.WatchResponse;
import conclave.keyspace.Compare;
import conclave.keyspace.Event;
import conclave.keyspace.KeyRange;
import conclave.keyspace.KeyValue;
import conclave.keyspace.Refusal;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;

/** Sends requests of the module keyspace as a client of etcd, and translates the replies. */
record KeyspaceClient(ApiClient client) {

  Reply run(Request request) {
    try {
      return call(request);
    } catch (StatusRuntimeException e) {
      for (Refusal refusal : Refusal.values()) {
        if (refusal.text().equals(e.getStatus().getDescription())
            && refusal.grpcCode() == e.getStatus().getCode().value()) {
          return new Reply.Refused(refusal);
        }
      }
      throw e;
    }
  }

  private Reply call(Request request) {
    if (request instanceof Request.Range range) {
      return reply(client.call("KV/Range", message(range), RangeResponse.getDefaultInstance()));
    }
    if (request instanceof Request.Put put) {
      return reply(client.call("KV/Put", message(put), PutResponse.getDefaultInstance()));
    }
    if (request instanceof Request.DeleteRange delete) {
      return reply(
          client.call("KV/DeleteRange", message(delete), DeleteRangeResponse.getDefaultInstance()));
    }
    if (request instanceof Request.Txn txn) {
      return reply(client.call("KV/Txn", message(txn), TxnResponse.getDefaultInstance()));
    }
    if (request instanceof Request.Compact compact) {
      Message message = CompactionRequest.newBuilder().setRevision(compact.revision()).build();
      return new Reply.Done(
          client
              .call("KV/Compact", message, CompactionResponse.getDefaultInstance())
              .getHeader()
              .getRevision());
    }
    if (request instanceof Request.LeaseRevoke revoke) {
      Message message = LeaseRevokeRequest.newBuilder().setID(revoke.id()).build();
      return new Reply.Done(
          client
              .call("Lease/LeaseRevoke", message, LeaseRevokeResponse.getDefaultInstance())
              .getHeader()
              .getRevision());
    }
    Request.LeaseGrant grant = (Request.LeaseGrant) request;
    LeaseGrantResponse response =
        client.call(
            "Lease/LeaseGrant",
            LeaseGrantRequest.newBuilder().setID(grant.id()).setTTL(grant.ttlSeconds()).build(),
            LeaseGrantResponse.getDefaultInstance());
    return new Reply.LeaseGrant(
        response.getHeader().getRevision(), response.getID(), response.getTTL());
  }

  /**
   * The events of all keys from a revision to another.
   *
   * @param to must not be without an event
   */
  List<Event> events(long from, long to) {
    ByteString zero = ByteString.copyFrom(new byte[1]);
    WatchCreateRequest.Builder all =
        WatchCreateRequest.newBuilder().setKey(zero).setRangeEnd(zero).setPrevKv(true);
    List<Event> events = new ArrayList<>();
    try (ApiClient.Stream<WatchResponse> stream =
        client.open("Watch/Watch", WatchResponse.getDefaultInstance())) {
      stream.send(WatchRequest.newBuilder().setCreateRequest(all.setStartRevision(from)).build());
      for (long seen = 0; seen < to; ) {
        for (conclave.etcd.wire.Event event : stream.next().getEventsList()) {
          KeyValue previous = event.hasPrevKv() ? keyValue(event.getPrevKv()) : null;
          events.add(new Event(keyValue(event.getKv()), previous));
          seen = event.getKv().getModRevision();
        }
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
    return events;
  }

  // --- requests

  private static RangeRequest message(Request.Range range) {
    return RangeRequest.newBuilder()
        .setKey(copyFrom(range.range().key()))
        .setRangeEnd(copyFrom(range.range().end()))
        .setLimit(range.limit())
        .setRevision(range.revision())
        .setSortOrderValue(range.sort().order().ordinal())
        .setSortTargetValue(range.sort().target().ordinal())
        .setKeysOnly(range.keysOnly())
        .setCountOnly(range.countOnly())
        .setMinModRevision(range.filter().minModRevision())
        .setMaxModRevision(range.filter().maxModRevision())
        .setMinCreateRevision(range.filter().minCreateRevision())
        .setMaxCreateRevision(range.filter().maxCreateRevision())
        .build();
  }

  private static PutRequest message(Request.Put put) {
    return PutRequest.newBuilder()
        .setKey(copyFrom(put.key()))
        .setValue(copyFrom(put.value()))
        .setLease(put.lease())
        .setPrevKv(put.previous())
        .setIgnoreValue(put.ignoreValue())
        .setIgnoreLease(put.ignoreLease())
        .build();
  }

  private static DeleteRangeRequest message(Request.DeleteRange delete) {
    return DeleteRangeRequest.newBuilder()
        .setKey(copyFrom(delete.range().key()))
        .setRangeEnd(copyFrom(delete.range().end()))
        .setPrevKv(delete.previous())
        .build();
  }

  private static TxnRequest message(Request.Txn txn) {
    TxnRequest.Builder message = TxnRequest.newBuilder();
    txn.compares().forEach(compare -> message.addCompare(message(compare)));
    txn.success().forEach(operation -> message.addSuccess(nested(operation)));
    txn.failure().forEach(operation -> message.addFailure(nested(operation)));
    return message.build();
  }

  private static RequestOp nested(Request.Operation operation) {
    RequestOp.Builder message = RequestOp.newBuilder();
    if (operation instanceof Request.Range range) {
      message.setRequestRange(message(range));
    } else if (operation instanceof Request.Put put) {
      message.setRequestPut(message(put));
    } else if (operation instanceof Request.DeleteRange delete) {
      message.setRequestDeleteRange(message(delete));
    } else if (operation instanceof Request.Txn txn) {
      message.setRequestTxn(message(txn));
    }
    return message.build();
  }

  private static conclave.etcd.wire.Compare message(Compare compare) {
    KeyRange range = compare.range();
    conclave.etcd.wire.Compare.Builder message =
        conclave.etcd.wire.Compare.newBuilder()
            .setKey(copyFrom(range.key()))
            .setRangeEnd(copyFrom(range.end()))
            .setTargetValue(compare.target().ordinal())
            .setResultValue(compare.result().ordinal());
    switch (compare.target()) {
      case VERSION -> message.setVersion(compare.number());
      case CREATE -> message.setCreateRevision(compare.number());
      case MOD -> message.setModRevision(compare.number());
      case LEASE -> message.setLease(compare.number());
      case VALUE -> message.setValue(copyFrom(compare.value()));
    }
    return message.build();
  }

  // --- replies

  private static Reply reply(RangeResponse response) {
    return new Reply.Range(
        response.getHeader().getRevision(),
        keyValues(response.getKvsList()),
        response.getMore(),
        response.getCount());
  }

  private static Reply reply(PutResponse response) {
    return new Reply.Put(
        response.getHeader().getRevision(),
        response.hasPrevKv() ? keyValue(response.getPrevKv()) : null);
  }

  private static Reply reply(DeleteRangeResponse response) {
    return new Reply.DeleteRange(
        response.getHeader().getRevision(),
        response.getDeleted(),
        keyValues(response.getPrevKvsList()));
  }

  private static Reply reply(TxnResponse response) {
    List<Reply> replies = new ArrayList<>();
    for (ResponseOp nested : response.getResponsesList()) {
      replies.add(
          switch (nested.getResponseCase()) {
            case RESPONSE_RANGE -> reply(nested.getResponseRange());
            case RESPONSE_PUT -> reply(nested.getResponsePut());
            case RESPONSE_DELETE_RANGE -> reply(nested.getResponseDeleteRange());
            case RESPONSE_TXN -> reply(nested.getResponseTxn());
            case RESPONSE_NOT_SET -> throw new IllegalStateException("empty reply " + response);
          });
    }
    return new Reply.Txn(response.getHeader().getRevision(), response.getSucceeded(), replies);
  }

  private static List<KeyValue> keyValues(List<conclave.etcd.wire.KeyValue> messages) {
    return messages.stream().map(KeyspaceClient::keyValue).toList();
  }

  private static KeyValue keyValue(conclave.etcd.wire.KeyValue message) {
    return new KeyValue(
        bytes(message.getKey()),
        bytes(message.getValue()),
        message.getCreateRevision(),
        message.getModRevision(),
        message.getVersion(),
        message.getLease());
  }

  private static byte[] bytes(ByteString value) {
    return value.toByteArray();
  }
}

package conclave.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import conclave.etcd.wire.DeleteRangeResponse;
import conclave.etcd.wire.Event;
import conclave.etcd.wire.KeyValue;
import conclave.etcd.wire.PutResponse;
import conclave.etcd.wire.RangeResponse;
import conclave.etcd.wire.ResponseHeader;
import conclave.etcd.wire.ResponseOp;
import conclave.etcd.wire.TxnResponse;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.Reply;
import java.util.List;

/** Translates replies of the keyspace for clients. */
final class Responses {
  /** The memory of a key in a message, beyond its bytes. */
  private static final int KEY_BYTES = 200;

  private Responses() {}

  /** The estimated memory of a reply as a message. */
  static long sizeBytes(Reply reply) {
    if (reply instanceof Reply.Range range) {
      return sizeBytes(range.kvs());
    }
    if (reply instanceof Reply.Put put) {
      return put.previous() == null ? 0 : sizeBytes(List.of(put.previous()));
    }
    if (reply instanceof Reply.DeleteRange delete) {
      return sizeBytes(delete.previous());
    }
    return reply instanceof Reply.Txn txn
        ? txn.replies().stream().mapToLong(Responses::sizeBytes).sum()
        : 0;
  }

  private static long sizeBytes(List<conclave.keyspace.KeyValue> kvs) {
    long bytes = 0;
    for (conclave.keyspace.KeyValue kv : kvs) {
      bytes += KEY_BYTES + kv.key().length + kv.value().length;
    }
    return bytes;
  }

  static ResponseHeader header(KeyspaceService.Status status, long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(status.cluster())
        .setMemberId(status.member())
        .setRevision(revision)
        .setRaftTerm(status.term())
        .build();
  }

  static RangeResponse range(Reply.Range reply, ResponseHeader header) {
    RangeResponse.Builder response = RangeResponse.newBuilder().setHeader(header);
    reply.kvs().forEach(kv -> response.addKvs(keyValue(kv)));
    return response.setMore(reply.more()).setCount(reply.count()).build();
  }

  static PutResponse put(Reply.Put reply, ResponseHeader header) {
    PutResponse.Builder response = PutResponse.newBuilder().setHeader(header);
    if (reply.previous() != null) {
      response.setPrevKv(keyValue(reply.previous()));
    }
    return response.build();
  }

  static DeleteRangeResponse delete(Reply.DeleteRange reply, ResponseHeader header) {
    DeleteRangeResponse.Builder response =
        DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(reply.deleted());
    reply.previous().forEach(kv -> response.addPrevKvs(keyValue(kv)));
    return response.build();
  }

  static TxnResponse txn(Reply.Txn reply, ResponseHeader header) {
    return txn(reply).setHeader(header).build();
  }

  private static TxnResponse.Builder txn(Reply.Txn reply) {
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(reply.succeeded());
    for (Reply nested : reply.replies()) {
      response.addResponses(nested(nested));
    }
    return response;
  }

  /** As in etcd, headers inside a transaction have only the revision, or nothing. */
  private static ResponseOp nested(Reply reply) {
    ResponseOp.Builder response = ResponseOp.newBuilder();
    if (reply instanceof Reply.Range range) {
      response.setResponseRange(range(range, revisionOnly(range.revision())));
    } else if (reply instanceof Reply.Put put) {
      response.setResponsePut(put(put, revisionOnly(put.revision())));
    } else if (reply instanceof Reply.DeleteRange delete) {
      response.setResponseDeleteRange(delete(delete, revisionOnly(delete.revision())));
    } else if (reply instanceof Reply.Txn txn) {
      response.setResponseTxn(txn(txn));
    }
    return response.build();
  }

  private static ResponseHeader revisionOnly(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  static Event event(conclave.keyspace.Event event, boolean withPrevious) {
    Event.Builder message = Event.newBuilder().setKv(keyValue(event.kv()));
    if (event.isDelete()) {
      message.setType(Event.EventType.DELETE);
    }
    if (withPrevious && event.previous() != null) {
      message.setPrevKv(keyValue(event.previous()));
    }
    return message.build();
  }

  static List<ByteString> keys(List<byte[]> keys) {
    return keys.stream().map(Responses::bytes).toList();
  }

  static KeyValue keyValue(conclave.keyspace.KeyValue kv) {
    return KeyValue.newBuilder()
        .setKey(bytes(kv.key()))
        .setCreateRevision(kv.createRevision())
        .setModRevision(kv.modRevision())
        .setVersion(kv.version())
        .setValue(bytes(kv.value()))
        .setLease(kv.lease())
        .build();
  }

  /** Without a copy: arrays of a keyspace never change. */
  private static ByteString bytes(byte[] array) {
    return UnsafeByteOperations.unsafeWrap(array);
  }
}

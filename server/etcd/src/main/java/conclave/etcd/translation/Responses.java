package conclave.etcd.translation;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import conclave.etcd.rpc.PieceEncoder;
import conclave.etcd.values.WireValues;
import conclave.etcd.wire.DeleteRangeResponse;
import conclave.etcd.wire.Event;
import conclave.etcd.wire.PutResponse;
import conclave.etcd.wire.RangeResponse;
import conclave.etcd.wire.ResponseHeader;
import conclave.etcd.wire.ResponseOp;
import conclave.etcd.wire.TxnResponse;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.MappedList;
import conclave.keyspace.Reply;
import java.util.List;

/** Translates replies of the keyspace for clients. */
public final class Responses {
  /** The memory of a key in a message, beyond its bytes. */
  private static final int KEY_BYTES = 200;

  private Responses() {}

  /** Whether a reply needs {@link LargeResponses}. */
  public static boolean isLarge(Reply reply) {
    return sizeBytes(reply) >= PieceEncoder.PIECE_BYTES;
  }

  /** The estimated memory of a reply as a message; counting stops when it is large. */
  private static long sizeBytes(Reply reply) {
    if (reply instanceof Reply.Range range) {
      return sizeBytes(range.kvs());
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
      bytes += sizeBytes(kv);
      if (bytes >= PieceEncoder.PIECE_BYTES) {
        break;
      }
    }
    return bytes;
  }

  /** The estimated memory of a key in a message. */
  static long sizeBytes(conclave.keyspace.KeyValue kv) {
    return (long) KEY_BYTES + kv.key().length + kv.value().length;
  }

  public static ResponseHeader header(KeyspaceService.Status status, long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(status.cluster())
        .setMemberId(status.member())
        .setRevision(revision)
        .setRaftTerm(status.term())
        .build();
  }

  public static RangeResponse range(Reply.Range reply, ResponseHeader header) {
    RangeResponse.Builder response = RangeResponse.newBuilder().setHeader(header);
    reply.kvs().forEach(kv -> response.addKvs(WireValues.message(kv)));
    return response.setMore(reply.more()).setCount(reply.count()).build();
  }

  public static PutResponse put(Reply.Put reply, ResponseHeader header) {
    PutResponse.Builder response = PutResponse.newBuilder().setHeader(header);
    if (reply.previous() != null) {
      response.setPrevKv(WireValues.message(reply.previous()));
    }
    return response.build();
  }

  public static DeleteRangeResponse delete(Reply.DeleteRange reply, ResponseHeader header) {
    DeleteRangeResponse.Builder response =
        DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(reply.deleted());
    reply.previous().forEach(kv -> response.addPrevKvs(WireValues.message(kv)));
    return response.build();
  }

  public static TxnResponse txn(Reply.Txn reply, ResponseHeader header) {
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(reply.succeeded());
    for (Reply nested : reply.replies()) {
      response.addResponses(nested(nested));
    }
    return response.setHeader(header).build();
  }

  /** As in etcd, headers inside a transaction have only the revision, or are empty. */
  private static ResponseOp nested(Reply reply) {
    ResponseOp.Builder response = ResponseOp.newBuilder();
    if (reply instanceof Reply.Range range) {
      response.setResponseRange(range(range, revisionOnly(range.revision())));
    } else if (reply instanceof Reply.Put put) {
      response.setResponsePut(put(put, revisionOnly(put.revision())));
    } else if (reply instanceof Reply.DeleteRange delete) {
      response.setResponseDeleteRange(delete(delete, revisionOnly(delete.revision())));
    } else if (reply instanceof Reply.Txn txn) {
      response.setResponseTxn(txn(txn, ResponseHeader.getDefaultInstance()));
    }
    return response.build();
  }

  static ResponseHeader revisionOnly(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  public static Event event(conclave.keyspace.Event event, boolean withPrevious) {
    Event.Builder message = Event.newBuilder().setKv(WireValues.message(event.kv()));
    if (event.isDelete()) {
      message.setType(Event.EventType.DELETE);
    }
    if (withPrevious && event.previous() != null) {
      message.setPrevKv(WireValues.message(event.previous()));
    }
    return message.build();
  }

  public static List<ByteString> keys(List<byte[]> keys) {
    return new MappedList<>(keys, Responses::bytes);
  }

  /** Without a copy: arrays of a keyspace never change. */
  private static ByteString bytes(byte[] array) {
    return UnsafeByteOperations.unsafeWrap(array);
  }
}

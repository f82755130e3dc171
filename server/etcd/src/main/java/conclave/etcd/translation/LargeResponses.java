package conclave.etcd.translation;

import conclave.etcd.rpc.LazyMessage;
import conclave.etcd.rpc.ReplyStream;
import conclave.etcd.values.WireValues;
import conclave.etcd.wire.DeleteRangeResponse;
import conclave.etcd.wire.RangeResponse;
import conclave.etcd.wire.RangeStreamResponse;
import conclave.etcd.wire.ResponseHeader;
import conclave.etcd.wire.ResponseOp;
import conclave.etcd.wire.TxnResponse;
import conclave.keyspace.KeyValue;
import conclave.keyspace.MappedList;
import conclave.keyspace.Reply;
import java.util.Iterator;
import java.util.List;

/** Translates replies like {@link Responses}, but each key only when it is encoded. */
public final class LargeResponses {
  /** Lists of this length or longer are sent lazily. */
  public static final int MANY_ITEMS = 1_000;

  /** With one more value of the maximum size, a chunk is below the 4 MiB that clients accept. */
  private static final long CHUNK_BYTES = 256 << 10;

  private LargeResponses() {}

  /** Translates the reply to a range, a deletion or a transaction. */
  public static LazyMessage of(Reply reply, ResponseHeader header) {
    if (reply instanceof Reply.Range range) {
      return new LazyMessage(
          withoutKeys(range, header),
          RangeResponse.KVS_FIELD_NUMBER,
          new MappedList<>(range.kvs(), WireValues::message));
    }
    if (reply instanceof Reply.DeleteRange delete) {
      return new LazyMessage(
          DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(delete.deleted()).build(),
          DeleteRangeResponse.PREV_KVS_FIELD_NUMBER,
          new MappedList<>(delete.previous(), WireValues::message));
    }
    Reply.Txn txn = (Reply.Txn) reply;
    return new LazyMessage(
        TxnResponse.newBuilder().setHeader(header).setSucceeded(txn.succeeded()).build(),
        TxnResponse.RESPONSES_FIELD_NUMBER,
        txn.replies().stream().map(LargeResponses::nested).toList());
  }

  private static RangeResponse withoutKeys(Reply.Range range, ResponseHeader header) {
    return RangeResponse.newBuilder()
        .setHeader(header)
        .setMore(range.more())
        .setCount(range.count())
        .build();
  }

  private static LazyMessage nested(Reply reply) {
    ResponseHeader header = Responses.revisionOnly(reply.revision());
    if (reply instanceof Reply.Put put) {
      return operation(ResponseOp.RESPONSE_PUT_FIELD_NUMBER, Responses.put(put, header));
    }
    if (reply instanceof Reply.Range) {
      return operation(ResponseOp.RESPONSE_RANGE_FIELD_NUMBER, of(reply, header));
    }
    return reply instanceof Reply.DeleteRange
        ? operation(ResponseOp.RESPONSE_DELETE_RANGE_FIELD_NUMBER, of(reply, header))
        : operation(ResponseOp.RESPONSE_TXN_FIELD_NUMBER, of(reply, header));
  }

  private static LazyMessage operation(int field, Object response) {
    return new LazyMessage(ResponseOp.getDefaultInstance(), field, List.of(response));
  }

  /** Sends the chunks of {@code RangeStream}. As in etcd, only the last one has more than keys. */
  public static void replyInChunks(Reply.Range range, ResponseHeader header, ReplyStream replies) {
    long heldBytes =
        Responses.isLarge(range) ? CHUNK_BYTES + (long) Integer.BYTES * range.kvs().size() : 0;
    replies.replyAll(new Chunks(range.kvs().iterator(), withoutKeys(range, header)), heldBytes);
  }

  private static final class Chunks implements Iterator<RangeStreamResponse> {
    private final Iterator<KeyValue> kvs;
    private final RangeResponse last;
    private boolean hasNext = true;

    Chunks(Iterator<KeyValue> kvs, RangeResponse last) {
      this.kvs = kvs;
      this.last = last;
    }

    @Override
    public boolean hasNext() {
      return hasNext;
    }

    @Override
    public RangeStreamResponse next() {
      RangeResponse.Builder chunk = RangeResponse.newBuilder();
      long bytes = 0;
      while (bytes < CHUNK_BYTES && kvs.hasNext()) {
        KeyValue kv = kvs.next();
        bytes += Responses.sizeBytes(kv);
        chunk.addKvs(WireValues.message(kv));
      }
      hasNext = kvs.hasNext();
      return RangeStreamResponse.newBuilder()
          .setRangeResponse(hasNext ? chunk : chunk.mergeFrom(last))
          .build();
    }
  }
}

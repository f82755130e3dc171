package conclave.etcd.keys;

import com.google.protobuf.Message;
import conclave.etcd.host.EtcdOptions;
import conclave.etcd.metrics.PortMetrics;
import conclave.etcd.rpc.GrpcStatus;
import conclave.etcd.rpc.PieceEncoder;
import conclave.etcd.rpc.ReplyStream;
import conclave.etcd.rpc.RpcMethod;
import conclave.etcd.translation.LargeResponses;
import conclave.etcd.translation.RequestTranslator;
import conclave.etcd.translation.Responses;
import conclave.etcd.wire.CompactionRequest;
import conclave.etcd.wire.CompactionResponse;
import conclave.etcd.wire.DeleteRangeRequest;
import conclave.etcd.wire.PutRequest;
import conclave.etcd.wire.RangeRequest;
import conclave.etcd.wire.RequestOp;
import conclave.etcd.wire.ResponseHeader;
import conclave.etcd.wire.TxnRequest;
import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.Refusal;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import conclave.keyspace.SelectedKeys;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The service KV. */
public final class KeyValueMethods {
  private final KeyspaceService service;
  private final EtcdOptions options;
  private final PortMetrics metrics;

  public KeyValueMethods(KeyspaceService service, EtcdOptions options, PortMetrics metrics) {
    this.service = service;
    this.options = options;
    this.metrics = metrics;
  }

  public List<RpcMethod<?>> all() {
    return List.of(
        RpcMethod.unary("/etcdserverpb.KV/Range", RangeRequest.getDefaultInstance(), this::range),
        RpcMethod.serverStreaming(
            "/etcdserverpb.KV/RangeStream", RangeRequest.getDefaultInstance(), this::rangeStream),
        RpcMethod.unary("/etcdserverpb.KV/Put", PutRequest.getDefaultInstance(), this::put),
        RpcMethod.unary(
            "/etcdserverpb.KV/DeleteRange", DeleteRangeRequest.getDefaultInstance(), this::delete),
        RpcMethod.unary("/etcdserverpb.KV/Txn", TxnRequest.getDefaultInstance(), this::txn),
        RpcMethod.unary(
            "/etcdserverpb.KV/Compact", CompactionRequest.getDefaultInstance(), this::compact));
  }

  private void range(RangeRequest request, ReplyStream replies) {
    read(RequestTranslator.range(request), request.getSerializable(), replies, this::answer);
  }

  private void rangeStream(RangeRequest request, ReplyStream replies) {
    read(
        RequestTranslator.range(request), request.getSerializable(), replies, this::answerInChunks);
  }

  private void put(PutRequest request, ReplyStream replies) {
    change(request, RequestTranslator.put(request), replies);
  }

  private void delete(DeleteRangeRequest request, ReplyStream replies) {
    change(request, RequestTranslator.delete(request), replies);
  }

  private void compact(CompactionRequest request, ReplyStream replies) {
    change(request, RequestTranslator.compact(request), replies);
  }

  private void txn(TxnRequest request, ReplyStream replies) {
    Request.Txn txn = RequestTranslator.txn(request);
    if (txn.isRead()) {
      read(txn, isSerializable(request), replies, this::answer);
    } else {
      change(request, txn, replies);
    }
  }

  /**
   * Whether all its reads may be answered by this server alone. Unlike in etcd, a transaction that
   * has only conditions is linearizable.
   */
  private static boolean isSerializable(TxnRequest txn) {
    return txn.getSuccessCount() + txn.getFailureCount() > 0
        && Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
            .allMatch(KeyValueMethods::isSerializable);
  }

  private static boolean isSerializable(RequestOp operation) {
    return operation.hasRequestTxn()
        ? isSerializable(operation.getRequestTxn())
        : operation.getRequestRange().getSerializable();
  }

  private void read(
      Request.Operation request,
      boolean isSerializable,
      ReplyStream replies,
      BiConsumer<Reply, ReplyStream> answer) {
    Keyspace applied = service.applied();
    Consumer<Keyspace> readInTurn =
        keyspace ->
            replies.scan(
                keyspace.keysInRangesOf(request),
                () -> answer.accept(read(keyspace, request, replies.user()), replies));
    if (isSerializable && !applied.isReleased()) {
      readInTurn.accept(applied);
    } else {
      replies.await(service.latest(), readInTurn);
    }
  }

  private Reply read(Keyspace keyspace, Request.Operation request, String user) {
    Refusal denial = keyspace.denial(user, request);
    return denial == null
        ? counted(request, keyspace.read(request, options.keyspace()))
        : new Reply.Refused(denial);
  }

  private Reply counted(Request request, Reply reply) {
    metrics.count(request, reply);
    return reply;
  }

  private void change(Message message, Request request, ReplyStream replies) {
    if (message.getSerializedSize() > options.maxRequestBytes()) {
      replies.end(GrpcStatus.of(Refusal.REQUEST_TOO_LARGE));
      return;
    }
    replies.markExecuted();
    long keys = service.applied().keysInRangesOf(request);
    replies.await(
        replies.execute(request),
        reply -> replies.scan(keys, () -> answer(counted(request, reply), replies)));
  }

  private void answerInChunks(Reply reply, ReplyStream replies) {
    if (!(reply instanceof Reply.Range range)) {
      answer(reply, replies);
    } else if (selectKeys(range, replies)) {
      LargeResponses.replyInChunks(
          range, Responses.header(service.status(), range.revision()), replies);
    }
  }

  /** Sorts and filters a reply's keys. Returns false if the call has ended for lack of memory. */
  private static boolean selectKeys(Reply reply, ReplyStream replies) {
    List<SelectedKeys> selections = SelectedKeys.in(reply);
    long bytes = SelectedKeys.selectionBytes(selections);
    return bytes < PieceEncoder.PIECE_BYTES
        || replies.withMemory(bytes, () -> selections.forEach(SelectedKeys::select));
  }

  private void answer(Reply reply, ReplyStream replies) {
    if (reply instanceof Reply.Refused refused) {
      replies.end(GrpcStatus.of(refused.refusal()));
      return;
    }
    if (!selectKeys(reply, replies)) {
      return;
    }
    ResponseHeader header = Responses.header(service.status(), reply.revision());
    if (Responses.isLarge(reply)) {
      replies.reply(LargeResponses.of(reply, header));
    } else if (reply instanceof Reply.Range range) {
      replies.reply(Responses.range(range, header));
    } else if (reply instanceof Reply.Put put) {
      replies.reply(Responses.put(put, header));
    } else if (reply instanceof Reply.DeleteRange delete) {
      replies.reply(Responses.delete(delete, header));
    } else if (reply instanceof Reply.Txn txn) {
      replies.reply(Responses.txn(txn, header));
    } else {
      replies.reply(CompactionResponse.newBuilder().setHeader(header).build());
    }
  }
}

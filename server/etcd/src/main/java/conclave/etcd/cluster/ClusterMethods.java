package conclave.etcd.cluster;

import com.google.protobuf.Message;
import conclave.etcd.host.EtcdHost;
import conclave.etcd.host.MemberChange;
import conclave.etcd.rpc.GrpcStatus;
import conclave.etcd.rpc.ReplyStream;
import conclave.etcd.rpc.RpcMethod;
import conclave.etcd.translation.Responses;
import conclave.etcd.wire.Member;
import conclave.etcd.wire.MemberAddRequest;
import conclave.etcd.wire.MemberAddResponse;
import conclave.etcd.wire.MemberListRequest;
import conclave.etcd.wire.MemberListResponse;
import conclave.etcd.wire.MemberPromoteRequest;
import conclave.etcd.wire.MemberRemoveRequest;
import conclave.etcd.wire.MemberUpdateRequest;
import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import java.util.List;
import java.util.function.Function;

/** The service Cluster. */
public final class ClusterMethods {
  private static final String PATH = "/etcdserverpb.Cluster/Member";

  private final KeyspaceService service;
  private final EtcdHost host;

  public ClusterMethods(KeyspaceService service, EtcdHost host) {
    this.service = service;
    this.host = host;
  }

  public List<RpcMethod<?>> all() {
    return List.of(
        RpcMethod.unary(PATH + "List", MemberListRequest.getDefaultInstance(), this::list),
        method(
            "Add",
            MemberAddRequest.getDefaultInstance(),
            add -> new MemberChange.Add(add.getPeerURLsList(), add.getIsLearner())),
        method(
            "Remove",
            MemberRemoveRequest.getDefaultInstance(),
            remove -> new MemberChange.Remove(remove.getID())),
        method(
            "Update",
            MemberUpdateRequest.getDefaultInstance(),
            update -> new MemberChange.Update(update.getID(), update.getPeerURLsList())),
        method(
            "Promote",
            MemberPromoteRequest.getDefaultInstance(),
            promote -> new MemberChange.Promote(promote.getID())));
  }

  private <Q extends Message> RpcMethod<Q> method(
      String name, Q empty, Function<Q, MemberChange> translation) {
    // After a linearizable read, this server knows the current users and members.
    return RpcMethod.unary(
        PATH + name,
        empty,
        (request, replies) ->
            replies.await(
                service.latest(),
                keyspace -> change(keyspace, translation.apply(request), replies)));
  }

  private void change(Keyspace keyspace, MemberChange change, ReplyStream replies) {
    if (!keyspace.auth().isEnabled() && host.members().needRoot()) {
      replies.end(
          GrpcStatus.failedPrecondition(
              "changes of members need the user root, because they also affect ZooKeeper's clients: run \"etcdctl auth enable\", or use \"conclave member\""));
    } else if (ServerMethods.admitsAdmin(keyspace, replies)) {
      replies.await(
          host.members().change(change, replies.user()), result -> answer(change, result, replies));
    }
  }

  private void answer(MemberChange change, MemberChange.Result result, ReplyStream replies) {
    MemberListResponse list = members();
    if (result instanceof MemberChange.Refused refused) {
      replies.end(new GrpcStatus(refused.grpcCode(), "etcdserver: " + refused.why()));
    } else if (change instanceof MemberChange.Add && result instanceof MemberChange.Done added) {
      MemberAddResponse.Builder response =
          MemberAddResponse.newBuilder()
              .setHeader(list.getHeader())
              .addAllMembers(list.getMembersList());
      list.getMembersList().stream()
          .filter(member -> member.getID() == added.id())
          .forEach(response::setMember);
      replies.reply(response.build());
    } else {
      replies.reply(list);
    }
  }

  private void list(MemberListRequest request, ReplyStream replies) {
    if (request.getLinearizable()) {
      // Changes of the members are in the same log as the keys.
      replies.await(service.latest(), keyspace -> replies.reply(members()));
    } else {
      replies.reply(members());
    }
  }

  private MemberListResponse members() {
    // As in etcd, this header has no revision.
    MemberListResponse.Builder response =
        MemberListResponse.newBuilder().setHeader(Responses.header(service.status(), 0));
    for (KeyspaceService.Member member : service.members()) {
      response.addMembers(
          Member.newBuilder()
              .setID(member.id())
              .setName(member.name())
              .addAllPeerURLs(member.peerUrls())
              .addAllClientURLs(member.clientUrls())
              .setIsLearner(member.isLearner()));
    }
    return response.build();
  }
}

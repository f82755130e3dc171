package conclave.etcd;

import conclave.etcd.wire.AlarmMember;
import conclave.etcd.wire.AlarmRequest;
import conclave.etcd.wire.AlarmResponse;
import conclave.etcd.wire.AlarmType;
import conclave.etcd.wire.DefragmentRequest;
import conclave.etcd.wire.DefragmentResponse;
import conclave.etcd.wire.HashKVRequest;
import conclave.etcd.wire.HashKVResponse;
import conclave.etcd.wire.Member;
import conclave.etcd.wire.MemberListRequest;
import conclave.etcd.wire.MemberListResponse;
import conclave.etcd.wire.StatusRequest;
import conclave.etcd.wire.StatusResponse;
import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.Refusal;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import conclave.keyspace.RevisionHash;
import conclave.keyspace.UnavailableException;
import conclave.keyspace.UnavailableException.Reason;
import java.util.List;

/** The services Cluster and Maintenance, as far as they concern clients. */
final class ServerMethods {
  /**
   * The version of etcd that clients are told. Kubernetes asks for progress notifications from
   * 3.5.13 on.
   */
  static final String VERSION = "3.5.13";

  private final KeyspaceService service;

  ServerMethods(KeyspaceService service) {
    this.service = service;
  }

  List<RpcMethod<?>> all() {
    return List.of(
        RpcMethod.unary(
            "/etcdserverpb.Cluster/MemberList",
            MemberListRequest.getDefaultInstance(),
            this::memberList),
        RpcMethod.unary(
            "/etcdserverpb.Maintenance/Status", StatusRequest.getDefaultInstance(), this::status),
        RpcMethod.unary(
            "/etcdserverpb.Maintenance/Alarm", AlarmRequest.getDefaultInstance(), this::alarm),
        RpcMethod.unary(
            "/etcdserverpb.Maintenance/Defragment",
            DefragmentRequest.getDefaultInstance(),
            (request, replies) -> replies.reply(DefragmentResponse.getDefaultInstance())),
        RpcMethod.unary(
            "/etcdserverpb.Maintenance/HashKV", HashKVRequest.getDefaultInstance(), this::hash));
  }

  private void memberList(MemberListRequest request, ReplyStream replies) {
    if (request.getLinearizable()) {
      // Changes of the members are in the same log as the keys.
      replies.await(service.latest(), keyspace -> listMembers(replies));
    } else {
      listMembers(replies);
    }
  }

  private void listMembers(ReplyStream replies) {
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
    replies.reply(response.build());
  }

  private void status(StatusRequest request, ReplyStream replies) {
    KeyspaceService.Status status = service.status();
    Keyspace keyspace = service.applied();
    StatusResponse.Builder response =
        StatusResponse.newBuilder()
            .setHeader(Responses.header(status, keyspace.revision()))
            .setVersion(VERSION)
            .setDbSize(keyspace.sizeBytes() + keyspace.historyBytes())
            .setDbSizeInUse(keyspace.sizeBytes())
            .setLeader(status.leader())
            .setRaftIndex(status.index())
            .setRaftAppliedIndex(status.index())
            .setRaftTerm(status.term());
    if (status.leader() == 0) {
      response.addErrors(UnavailableException.Reason.NO_LEADER.text());
    }
    if (keyspace.hasSpaceAlarm()) {
      response.addErrors(
          "memberID:" + Long.toUnsignedString(status.member()) + " alarm:" + AlarmType.NOSPACE);
    }
    for (KeyspaceService.Member member : service.members()) {
      if (member.id() == status.member()) {
        response.setIsLearner(member.isLearner());
      }
    }
    replies.reply(response.build());
  }

  /**
   * The quota is that of the ensemble, so each server reports its alarm as its own, and every
   * client can clear it for all members.
   */
  private void alarm(AlarmRequest request, ReplyStream replies) {
    boolean isNoSpace = request.getAlarm() == AlarmType.NOSPACE;
    switch (request.getAction()) {
      case ACTIVATE -> {
        if (isNoSpace) {
          setAlarm(true, request.getMemberID(), replies);
        } else {
          replies.end(new GrpcStatus(GrpcStatus.UNIMPLEMENTED, "the only alarm is NOSPACE"));
        }
      }
      case DEACTIVATE ->
          replies.await(
              service.latest(),
              (Keyspace keyspace) -> {
                if (isNoSpace && keyspace.hasSpaceAlarm()) {
                  setAlarm(false, request.getMemberID(), replies);
                } else {
                  replies.reply(AlarmResponse.getDefaultInstance());
                }
              });
      default ->
          replies.await(
              service.latest(),
              (Keyspace keyspace) ->
                  replies.reply(
                      keyspace.hasSpaceAlarm()
                              && (isNoSpace || request.getAlarm() == AlarmType.NONE)
                          ? alarmOf(service.status().member())
                          : AlarmResponse.getDefaultInstance()));
    }
  }

  private void setAlarm(boolean isActive, long member, ReplyStream replies) {
    replies.await(
        service.execute(new Request.As(replies.user(), new Request.Alarm(isActive))),
        reply -> {
          if (reply instanceof Reply.Refused refused) {
            replies.end(GrpcStatus.of(refused.refusal()));
          } else {
            replies.reply(alarmOf(member));
          }
        });
  }

  private static AlarmResponse alarmOf(long member) {
    return AlarmResponse.newBuilder()
        .addAlarms(AlarmMember.newBuilder().setMemberID(member).setAlarm(AlarmType.NOSPACE))
        .build();
  }

  private void hash(HashKVRequest request, ReplyStream replies) {
    Keyspace keyspace = service.applied();
    if (keyspace.isReleased()) {
      replies.end(GrpcStatus.of(Reason.NO_LEADER));
      return;
    }
    RevisionHash hash = keyspace.hashAt(request.getRevision());
    if (hash == null) {
      replies.end(
          GrpcStatus.of(
              request.getRevision() > keyspace.revision()
                  ? Refusal.FUTURE_REVISION
                  : Refusal.COMPACTED));
      return;
    }
    replies.reply(
        HashKVResponse.newBuilder()
            .setHeader(Responses.header(service.status(), keyspace.revision()))
            .setHash(hash.hash())
            .setCompactRevision(hash.compactRevision())
            .setHashRevision(hash.revision())
            .build());
  }
}

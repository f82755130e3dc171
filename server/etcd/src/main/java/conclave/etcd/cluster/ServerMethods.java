package conclave.etcd.cluster;

import conclave.etcd.rpc.GrpcStatus;
import conclave.etcd.rpc.ReplyStream;
import conclave.etcd.rpc.RpcMethod;
import conclave.etcd.translation.Responses;
import conclave.etcd.values.EtcdVersions;
import conclave.etcd.wire.AlarmMember;
import conclave.etcd.wire.AlarmRequest;
import conclave.etcd.wire.AlarmResponse;
import conclave.etcd.wire.AlarmType;
import conclave.etcd.wire.DefragmentRequest;
import conclave.etcd.wire.DefragmentResponse;
import conclave.etcd.wire.DowngradeInfo;
import conclave.etcd.wire.HashKVRequest;
import conclave.etcd.wire.HashKVResponse;
import conclave.etcd.wire.HashRequest;
import conclave.etcd.wire.HashResponse;
import conclave.etcd.wire.MoveLeaderRequest;
import conclave.etcd.wire.MoveLeaderResponse;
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
import java.util.Objects;

/** The service Maintenance. */
public final class ServerMethods {
  private final KeyspaceService service;
  private final String version;

  public ServerMethods(KeyspaceService service, String version) {
    this.service = service;
    this.version = version;
  }

  public List<RpcMethod<?>> all() {
    return List.of(
        RpcMethod.unary(
            "/etcdserverpb.Maintenance/Status", StatusRequest.getDefaultInstance(), this::status),
        RpcMethod.unary(
            "/etcdserverpb.Maintenance/Alarm", AlarmRequest.getDefaultInstance(), this::alarm),
        RpcMethod.unary(
            "/etcdserverpb.Maintenance/Defragment",
            DefragmentRequest.getDefaultInstance(),
            this::defragment),
        RpcMethod.unary(
            "/etcdserverpb.Maintenance/MoveLeader",
            MoveLeaderRequest.getDefaultInstance(),
            this::moveLeader),
        RpcMethod.unary(
            "/etcdserverpb.Maintenance/Hash", HashRequest.getDefaultInstance(), this::hash),
        RpcMethod.unary(
            "/etcdserverpb.Maintenance/HashKV", HashKVRequest.getDefaultInstance(), this::hashKv));
  }

  private void defragment(DefragmentRequest request, ReplyStream replies) {
    Keyspace keyspace = service.applied();
    if (!keyspace.auth().isEnabled() || admitsAdmin(keyspace, replies)) {
      replies.reply(DefragmentResponse.getDefaultInstance());
    }
  }

  private void status(StatusRequest request, ReplyStream replies) {
    KeyspaceService.Status status = service.status();
    Keyspace keyspace = service.applied();
    // etcd's file is never empty, so tools divide by these sizes.
    long usedBytes = Math.max(1, keyspace.sizeBytes());
    StatusResponse.Builder response =
        StatusResponse.newBuilder()
            .setHeader(Responses.header(status, keyspace.revision()))
            .setVersion(version)
            .setStorageVersion(EtcdVersions.STORAGE)
            .setDowngradeInfo(DowngradeInfo.getDefaultInstance())
            .setDbSize(usedBytes + keyspace.historyBytes())
            .setDbSizeInUse(usedBytes)
            .setDbSizeQuota(service.quotaBytes())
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
                  replies.reply(noAlarm());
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
                          : noAlarm()));
    }
  }

  private void setAlarm(boolean isActive, long member, ReplyStream replies) {
    replies.await(
        replies.execute(new Request.Alarm(isActive)),
        reply -> {
          if (reply instanceof Reply.Refused refused) {
            replies.end(GrpcStatus.of(refused.refusal()));
          } else {
            replies.reply(alarmOf(member));
          }
        });
  }

  private AlarmResponse noAlarm() {
    return AlarmResponse.newBuilder()
        .setHeader(Responses.header(service.status(), service.applied().revision()))
        .build();
  }

  private AlarmResponse alarmOf(long member) {
    return noAlarm().toBuilder()
        .addAlarms(AlarmMember.newBuilder().setMemberID(member).setAlarm(AlarmType.NOSPACE))
        .build();
  }

  /** As in etcd, only the leader accepts this. */
  private void moveLeader(MoveLeaderRequest request, ReplyStream replies) {
    if (!admitsAdmin(service.applied(), replies)) {
      return;
    }
    KeyspaceService.Status status = service.status();
    long target = request.getTargetID();
    if (status.leader() != status.member()) {
      replies.end(GrpcStatus.failedPrecondition("not leader"));
    } else if (target == status.member()) {
      replies.reply(MoveLeaderResponse.getDefaultInstance());
    } else if (service.members().stream().noneMatch(m -> m.id() == target && !m.isLearner())) {
      replies.end(GrpcStatus.failedPrecondition("bad leader transferee"));
    } else {
      replies.await(
          service.moveLeader(target),
          refusal ->
              refusal.ifPresentOrElse(
                  why -> replies.end(GrpcStatus.failedPrecondition(why)),
                  () -> replies.reply(MoveLeaderResponse.getDefaultInstance())));
    }
  }

  /** Ends the call unless users are disabled or its user has the role root. */
  static boolean admitsAdmin(Keyspace keyspace, ReplyStream replies) {
    if (keyspace.isReleased()) {
      replies.end(GrpcStatus.of(Reason.NO_LEADER));
      return false;
    }
    if (keyspace.auth().isEnabled() && !keyspace.auth().isAdmin(replies.user())) {
      replies.end(GrpcStatus.of(Refusal.PERMISSION_DENIED));
      return false;
    }
    return true;
  }

  /** etcd hashes its database file. There is none here, so this is the hash of the keys. */
  private void hash(HashRequest request, ReplyStream replies) {
    Keyspace keyspace = service.applied();
    if (admitsAdmin(keyspace, replies)) {
      replies.reply(
          HashResponse.newBuilder()
              .setHeader(Responses.header(service.status(), keyspace.revision()))
              .setHash(Objects.requireNonNull(keyspace.hashAt(0)).hash())
              .build());
    }
  }

  private void hashKv(HashKVRequest request, ReplyStream replies) {
    Keyspace keyspace = service.applied();
    if (!admitsAdmin(keyspace, replies)) {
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

package conclave.admin;

import conclave.admin.connection.Target;
import conclave.admin.keys.KeyClient;
import conclave.admin.member.StateQuery;
import conclave.protocol.MembershipText;
import conclave.protocol.status.Role;
import java.time.Duration;
import java.util.Optional;

/** The members of an ensemble that is started as etcd, without a session. All methods block. */
public record MembersAtEtcdPort(Target target, MembershipText config) {

  /** Returns empty unless the first listed server that answers does so on its port for etcd. */
  public static Optional<MembersAtEtcdPort> find(Target target) {
    return new StateQuery(target, Roster.ANSWER_WITHIN_MS)
        .membersAtEtcdPort()
        .map(config -> new MembersAtEtcdPort(target, config));
  }

  public Roster roster() {
    return Roster.ask(config, config.members().values(), target, Roster.ANSWER_WITHIN_MS);
  }

  /**
   * Makes a voter the leader. Returns the reason if that wasn't completed.
   *
   * @throws conclave.admin.keys.KeyException if the leader refuses
   */
  public Optional<String> lead(long id, Duration limit) throws InterruptedException {
    return new LeaderChange(this::roster, before -> request(before, id), id).run(limit);
  }

  /** As in etcd, only the leader accepts the request. */
  private Optional<String> request(Roster roster, long id) {
    for (Roster.Found member : roster.serving().values()) {
      if (member.status().role() == Role.LEADER) {
        KeyClient.of(target.at(target.url(member.address()).toString())).moveLeader(id);
        return Optional.empty();
      }
    }
    return Optional.of("There is no leader, or its port for etcd can't be reached from here");
  }
}

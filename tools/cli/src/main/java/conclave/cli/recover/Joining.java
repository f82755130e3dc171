package conclave.cli.recover;

import conclave.admin.DataPosition;
import conclave.admin.MemberStatus;
import conclave.cli.common.CommandFailure;
import conclave.protocol.Zxid;
import conclave.storage.recovery.Storage;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Prepares the local server to get its data from a recovered one. Every step can be repeated. */
record Joining(LocalMember local, MemberFinder finder, Dialog dialog, JoinToken token) {
  void run() throws CommandFailure, IOException {
    if (token.members().member(local.id) == null) {
      throw Dialog.refusal("Server " + local.id + " isn't a member of the new ensemble.");
    }
    Storage storage = local.requireLocked();
    Survivor own = Survivor.read(local.id, local.options);
    if (token.covers(own.ensembleId(), own.lastZxid())) {
      dialog.print("This server already has the data of the new ensemble. Start it.");
      return;
    }
    if (Zxid.epoch(own.lastZxid()) >= token.epoch()) {
      throw Dialog.refusal(
          "The data of %s isn't older than the token: it comes from another recovery or a restore. To give it up, run `conclave reset-member` first."
              .formatted(own.name()));
    }
    List<MemberFinder.Answer> running =
        finder.ask(
            Survey.membersOf(
                Stream.concat(local.members.read().stream(), Stream.of(token.members())).toList()));
    for (MemberFinder.Answer answer : running) {
      checkIsNotOld(answer);
    }
    if (local.config.ensemble().oraclePath() != null
        && token.members().voters().size() == 2
        && running.isEmpty()) {
      throw Dialog.refusal(
          "With oraclePath, this server could lead alone while it is empty. Start the recovered server first.");
    }
    local.checkCanStore(token.members());
    dialog.print("This is " + own.text());
    if (own.lastZxid() > token.sourceZxid()) {
      dialog.print(
          "Warning: this server has later data than the recovery, which ends at zxid %s. The new ensemble WILL LACK those writes; they stay only in the files that are moved aside."
              .formatted(Zxid.hex(token.sourceZxid())));
    }
    dialog.printMembers(token.members());
    if (!dialog.confirm("Move this server's files aside, and join the new ensemble?")) {
      return;
    }
    // The vote comes last: with the old members, it could complete a quorum of the old ensemble.
    dialog.printKept(storage.reset(false));
    local.storeMembers(token, dialog);
    if (running.stream().noneMatch(MemberFinder.Answer::hasQuorum)) {
      if (token.electors().contains(local.id)) {
        storage.reset(true);
      } else {
        dialog.print("This server has no vote in the first election.");
      }
      dialog.print(
          "The first leader needs the recovered server"
              + (token.electors().isEmpty()
                  ? "."
                  : ", and the servers " + token.electors() + " after their --join."));
    }
    dialog.print("Start this server. It gets the data from the new ensemble's leader.");
  }

  /** An empty member would follow the old ensemble, or help it to a quorum. */
  private void checkIsNotOld(MemberFinder.Answer answer) throws CommandFailure {
    MemberStatus status = answer.status();
    DataPosition position = status.identity().position();
    long zxid = position == null ? status.zxid() : position.lastZxid();
    boolean isEmpty = position != null && zxid == 0;
    if (!isEmpty && !token.covers(status.identity().ensembleId(), zxid)) {
      throw Dialog.refusal(
          status.address() + " still runs with another ensemble's data. Stop that server first.");
    }
  }
}

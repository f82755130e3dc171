package conclave.launch.recover;

import conclave.launch.LaunchException;
import conclave.protocol.Zxid;
import conclave.protocol.status.DataPosition;
import conclave.protocol.status.Problem.Code;
import conclave.storage.recovery.Storage;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Prepares the local server to get its data from a recovered one. Every step can be repeated. */
public record Joining(LocalMember local, MemberFinder finder, Dialog dialog, JoinToken token) {
  public void run() throws LaunchException, IOException {
    if (token.members().member(local.id) == null) {
      throw Refusals.of("Server " + local.id + " isn't a member of the new ensemble.");
    }
    Storage storage = local.requireLocked();
    Survivor own = Survivor.read(local.id, local.options);
    if (token.covers(own.ensembleId(), own.lastZxid())) {
      dialog.print("This server already has the data of the new ensemble. Start it.");
      return;
    }
    if (Zxid.epoch(own.lastZxid()) >= token.epoch()) {
      throw Refusals.of(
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
    // The vote comes last: the electors were chosen for the quorums of the new members.
    dialog.printKept(storage.reset(token.invitation()));
    local.storeMembers(token, dialog);
    if (running.stream().noneMatch(each -> each.hasQuorum() && isOfNewEnsemble(each))) {
      if (token.electors().contains(local.id)) {
        storage.reset(token.invitation().withVote());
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

  /** Old members that don't know of the recovery can still become a second ensemble. */
  private void checkIsNotOld(MemberFinder.Answer answer) throws LaunchException {
    if (lastZxid(answer) != 0
        && !isOfNewEnsemble(answer)
        && answer.status().state().text(Code.SUPERSEDED) == null) {
      throw Refusals.of(
          answer.status().address()
              + " still runs with another ensemble's data. Stop that server first.");
    }
  }

  private boolean isOfNewEnsemble(MemberFinder.Answer answer) {
    return token.covers(answer.status().state().ensembleId(), lastZxid(answer));
  }

  private static long lastZxid(MemberFinder.Answer answer) {
    DataPosition position = answer.status().state().position();
    return position == null ? answer.status().zxid() : position.lastZxid();
  }
}

package conclave.launch.secure;

import static conclave.launch.secure.OperatorFolder.usage;

import conclave.launch.LaunchException;
import conclave.launch.secure.Authorities.Progress;
import conclave.launch.secure.Issued.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Replaces both authorities in four steps. A step is recorded before its files are written, so
 * repeating it completes it.
 *
 * <p>Clients change before members. A server can't see which authorities a client trusts, but it
 * sees the client's certificate, and both files are copied together.
 */
public final class AuthorityChange {
  private final FolderWriter writer;
  private final Authorities authorities;

  AuthorityChange(FolderWriter writer) {
    this.writer = writer;
    authorities = new Authorities(writer.register());
  }

  /** Returns the latest step that has begun; empty before the first change. */
  public Optional<AuthorityStep> step() throws IOException {
    return authorities.progress().map(Progress::step);
  }

  /** Returns the step that is due: an interrupted one, or else the next. */
  public AuthorityStep due() throws IOException {
    return authorities
        .progress()
        .map(at -> at.isWritten() ? at.step().next() : at.step())
        .orElse(AuthorityStep.TRUST);
  }

  /** Fails unless the step is due, or is the latest one. */
  public void requireInOrder(AuthorityStep wanted) throws LaunchException, IOException {
    if (wanted != due() && !step().equals(Optional.of(wanted))) {
      throw usage(
          "The step \"%s\" is due, not \"%s\". Nothing was written."
              .formatted(due().word(), wanted.word()));
    }
  }

  /**
   * Takes or repeats a step.
   *
   * @param holders the certificates that stay valid
   */
  public void take(AuthorityStep step, List<Issued> holders, Duration lifetime)
      throws LaunchException, IOException {
    requireInOrder(step);
    if (step == AuthorityStep.TRUST && !step().equals(Optional.of(step))) {
      authorities.createNew(OperatorFolder.randomHex(4), Instant.now());
    }
    // A folder that was moved away after the step has its files already.
    boolean isRepeated = step != due();
    if (!isRepeated) {
      authorities.save(new Progress(step, false));
    }
    if (step == AuthorityStep.CLIENTS || step == AuthorityStep.MEMBERS) {
      authorities.useNew(step == AuthorityStep.CLIENTS ? Kind.CLIENT : Kind.MEMBER);
    }
    for (Issued holder : holders) {
      if (isRepeated && !Files.exists(writer.keyFile(holder))) {
        continue;
      }
      boolean isMember = holder.kind() == Kind.MEMBER;
      if (step == (isMember ? AuthorityStep.MEMBERS : AuthorityStep.CLIENTS)) {
        writer.writeCertificates(holder, lifetime);
      } else if (step == AuthorityStep.FINISH || step == AuthorityStep.TRUST && isMember) {
        writer.writeTrust(holder);
      }
    }
    authorities.save(new Progress(step, true));
  }

  /** Connects to the members, and returns a sentence for each that lacks the files of a step. */
  List<String> membersBehind(AuthorityStep step, List<Site> members, int timeoutMs)
      throws IOException {
    MemberCheck check =
        new MemberCheck(
            step,
            new MemberCheck.Pair(authorities.older(Kind.MEMBER), authorities.newer(Kind.MEMBER)),
            new MemberCheck.Pair(authorities.older(Kind.CLIENT), authorities.newer(Kind.CLIENT)),
            timeoutMs);
    return members.parallelStream().map(check::obstacle).flatMap(Optional::stream).toList();
  }

  /** Returns the hosts and clients that lack the latest step's files. Prints what is unknown. */
  public List<String> obstacles(
      AuthorityStep latest, OperatorFolder folder, CurrentMembers members, CommandContext context)
      throws LaunchException, IOException {
    List<Issued> all = folder.issued();
    List<String> withdrawn = all.stream().filter(Issued::isRevoked).map(Issued::name).toList();
    List<Site> sites =
        members.ensemble().present().stream()
            .filter(site -> !withdrawn.contains(site.name()))
            .toList();
    List<String> obstacles = new ArrayList<>(membersBehind(latest, sites, context.timeoutMs()));
    if (latest == AuthorityStep.FINISH) {
      context.print("Members can't see whether a client or a backup still trusts the old CA.");
    } else if (latest != AuthorityStep.TRUST) {
      ClientCheck clients =
          ClientCheck.ask(
              context.target(folder), sites, all.stream().filter(members::isInUse).toList());
      obstacles.addAll(clients.obstacles());
      printUnlessEmpty(
          context, "These members don't list their clients' certificates: ", clients.silent());
      printUnlessEmpty(
          context,
          "No member has seen these within an hour, so check their files yourself: ",
          clients.unseen());
    }
    return obstacles;
  }

  private static void printUnlessEmpty(CommandContext context, String text, List<String> names) {
    if (!names.isEmpty()) {
      context.print(text + String.join(", ", names) + ".");
    }
  }
}

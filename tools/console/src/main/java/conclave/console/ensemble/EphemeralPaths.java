package conclave.console.ensemble;

import conclave.admin.connection.Target;
import conclave.admin.member.MemberClients;
import conclave.console.access.Overseers;
import conclave.console.web.Call;
import conclave.console.web.CallMemory;
import conclave.protocol.Paths;
import java.util.List;
import java.util.Optional;

/** Lists the ephemerals of the ensemble. The caller must check the ACLs. Thread-safe. */
public final class EphemeralPaths {
  private final Overseers overseers;
  private final Members members;
  private final Reused<Optional<List<String>>> latest = new Reused<>();

  /** The index of the member that answered last. Guarded by {@link #latest}. */
  private int preferred;

  public EphemeralPaths(Overseers overseers, Members members) {
    this.overseers = overseers;
    this.members = members;
  }

  /** Returns the paths; empty if no member offers {@code dump}. Blocks. */
  public Optional<List<String>> list(Call call) {
    Target login = overseers.withPasswords(call, members.target());
    return latest.get(overseers.visitors().credentials(call), () -> ask(login, call.memory()));
  }

  /** Every member knows all ephemerals, so one answer is enough. */
  private Optional<List<String>> ask(Target login, CallMemory memory) {
    List<Member> all = members.all();
    for (int tried = 0; tried < all.size(); tried++) {
      var bySession =
          members.paths(all.get(preferred % all.size()), login, memory, MemberClients::ephemerals);
      if (bySession.isPresent()) {
        return Optional.of(
            bySession.get().values().stream()
                .flatMap(List::stream)
                .filter(Paths::isValid)
                .toList());
      }
      preferred = (preferred + 1) % all.size();
    }
    return Optional.empty();
  }
}

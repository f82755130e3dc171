package conclave.console.ensemble;

import conclave.admin.member.MemberClients;
import conclave.console.web.CallMemory;
import conclave.protocol.Paths;
import java.util.List;
import java.util.Optional;

/** Lists the ephemerals of the ensemble, regardless of ACLs. Thread-safe. */
public final class EphemeralPaths {
  private final Members members;
  private final Reused<Optional<List<String>>> latest = new Reused<>();

  /** The index of the member that answered last. Guarded by {@link #latest}. */
  private int preferred;

  public EphemeralPaths(Members members) {
    this.members = members;
  }

  /** Returns the paths; empty if no member offers {@code dump}. Blocks. */
  public Optional<List<String>> list(CallMemory memory) {
    return latest.get(() -> ask(memory));
  }

  /** Every member knows all ephemerals, so one answer is enough. */
  private Optional<List<String>> ask(CallMemory memory) {
    List<Member> all = members.all();
    for (int tried = 0; tried < all.size(); tried++) {
      var bySession =
          members.paths(all.get(preferred % all.size()), memory, MemberClients::ephemerals);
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

package conclave.server.admin;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a server's supervisor adds to its probes, warnings and metrics.
 *
 * @param unready why the server isn't ready even with a quorum; null if nothing prevents that
 * @param advice replaces the commands that a server suggests without a quorum or in a conflict
 * @param wantedVoters 0 if it is unknown
 * @param details further fields of the probes' answers
 */
public record Assessment(
    @Nullable String unready,
    List<String> warnings,
    @Nullable String advice,
    int wantedVoters,
    Map<String, Object> details) {
  public static final Assessment NONE = new Assessment(null, List.of(), null, 0, Map.of());
}

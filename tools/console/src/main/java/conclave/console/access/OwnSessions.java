package conclave.console.access;

import conclave.console.web.Replies;
import java.util.LinkedHashSet;
import java.util.Set;

/** The latest sessions in which the console has read for its pages, even if closed. Thread-safe. */
public final class OwnSessions {
  /** Enough for a day of traffic: the sampler opens a session a minute, the page Security four. */
  private static final int MOST = 8_192;

  private final Set<String> ids = new LinkedHashSet<>();

  public synchronized void add(long sessionId) {
    ids.add(Replies.hex(sessionId));
    if (ids.size() > MOST) {
      ids.remove(ids.iterator().next());
    }
  }

  public synchronized Set<String> ids() {
    return Set.copyOf(ids);
  }
}

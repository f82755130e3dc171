package conclave.server.loop;

import conclave.consensus.Membership;
import conclave.server.config.ServerConfig.EnsembleServer;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Stores the ensemble's dynamic configuration. Durable when a method returns. */
public interface MembershipFiles {

  /** Stores a configuration that may come into force; null deletes it. */
  void next(@Nullable Membership next);

  /** Stores the configuration in force. */
  void current(Membership current);

  /** The members of both configurations. */
  SortedMap<Long, EnsembleServer> members();
}

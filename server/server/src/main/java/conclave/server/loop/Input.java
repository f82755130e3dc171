package conclave.server.loop;

import conclave.replica.role.Replica;

/** An input of the replica from a peer, a timer or a command. */
@FunctionalInterface
public interface Input {

  /** Called on the replica's event loop, during a batch. */
  void into(Replica replica);
}

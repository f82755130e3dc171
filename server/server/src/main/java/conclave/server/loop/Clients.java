package conclave.server.loop;

import conclave.replica.Serving;

/** The clients of a server, as the replica's thread sees them. */
public interface Clients {

  /** Accepts these clients from now on. With {@link Serving#NONE}, all connections are closed. */
  void serve(Serving whom);

  /** Makes the event loops process what the replica has delivered. */
  void flush();
}

package conclave.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The loopback ports of a test server or ensemble, which stay available while a server is stopped.
 *
 * <p>They lie below the range from which the system serves outgoing connections and listeners on
 * port 0. Ports come in pairs: a server listens on the first, and the second stays bound until
 * {@link #close}. So the testkit gives a port to no other server, in this process or another.
 */
final class ReservedPorts implements AutoCloseable {
  private final int firstPort;
  private final int pairs;
  private final List<Socket> reservations = new ArrayList<>();

  ReservedPorts() {
    this(16_000, 8_000);
  }

  ReservedPorts(int firstPort, int pairs) {
    this.firstPort = firstPort;
    this.pairs = pairs;
  }

  /** Reserves a port on which no process listens. */
  int next() throws BindException {
    // Random, because clients of a closed server may still be trying its port.
    int start = ThreadLocalRandom.current().nextInt(pairs);
    for (int i = 0; i < pairs; i++) {
      int port = firstPort + 2 * ((start + i) % pairs);
      if (reserve(port)) {
        return port;
      }
    }
    throw new BindException(
        "no free port from " + firstPort + " to " + (firstPort + 2 * pairs - 1));
  }

  private boolean reserve(int port) {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    Socket reservation = new Socket();
    try {
      reservation.setReuseAddress(false);
      // First, because the probe would disturb a server that is restarting on its reserved port.
      reservation.bind(new InetSocketAddress(loopback, port + 1));
      new ServerSocket(port, 1, loopback).close();
      reservations.add(reservation);
      return true;
    } catch (IOException taken) {
      release(reservation);
      return false;
    }
  }

  private static void release(Socket reservation) {
    try {
      reservation.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    reservations.forEach(ReservedPorts::release);
    reservations.clear();
  }
}

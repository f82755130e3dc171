package conclave.simulator;

import conclave.protocol.HostPort;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.Notification;
import conclave.replica.peers.ElectionChannel;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One end of an election connection. It carries bytes in the production encoding. */
final class ElectionLink implements ElectionChannel, Network.Handler {
  private final SimulatedHost host;
  private final Network.End end;
  private final String address;
  private final ArrayDeque<byte[]> unread = new ArrayDeque<>();
  private ElectionChannel.@Nullable Receiver owner;
  private boolean isOpen = true;

  ElectionLink(SimulatedHost host, Network.End end) {
    this.host = host;
    this.end = end;
    this.address = host.ensemble.network().addresses.of(end.peerSid());
  }

  @Override
  public String address() {
    return address;
  }

  @Override
  public boolean isAuthenticated() {
    return host.ensemble.options().provesMembership;
  }

  @Override
  public boolean provesMember(List<HostPort> configured) {
    return isAuthenticated();
  }

  /** As with Java's own transport. */
  @Override
  public boolean limitsUnacknowledgedData() {
    return false;
  }

  @Override
  public boolean isOpen() {
    return isOpen;
  }

  /** Nothing is read without an owner. */
  @Override
  public void hold() {}

  @Override
  public void belongTo(ElectionChannel.Receiver receiver) {
    owner = receiver;
    end.keepAlive();
    host.after(0, this::read);
  }

  @Override
  public void send(Notification notification) {
    JuteWriter out = new JuteWriter(128);
    notification.write(out);
    end.send(out.toByteArray(), out.length());
  }

  @Override
  public void received(Object message) {
    host.run(() -> {
      unread.add((byte[]) message);
      read();
    });
  }

  private void read() {
    while (isOpen && owner != null && !unread.isEmpty()) {
      owner.heard(this, Notification.read(new JuteReader(unread.remove())));
    }
  }

  /** No process stays at an address that its member has left. */
  @Override
  public void confirmAddress() {}

  @Override
  public void refuse(String why) {
    host.log(() -> "refuses " + address + ": " + why);
    close();
  }

  @Override
  public void closed() {
    host.run(this::close);
  }

  @Override
  public void close() {
    ElectionChannel.Receiver receiver = owner;
    if (isOpen && receiver != null) {
      host.after(0, () -> receiver.lost(this));
    }
    end(false);
  }

  void end(boolean silently) {
    if (isOpen) {
      isOpen = false;
      end.end(silently);
    }
  }
}

package conclave.etcd.grpc;

import conclave.http.HttpPort;
import io.netty.buffer.ByteBuf;

/** Receives the events of a stream of HTTP/2, on the event loop of its connection. */
interface StreamListener {

  /** Returns how many bytes the client may send in place of these. */
  int onData(ByteBuf data, boolean isLast);

  /** The client has ended its side of the stream with trailers. */
  void onRequestsEnd();

  void onWritabilityChanged();

  void onStop(HttpPort.Stop phase);

  void onClosed();
}

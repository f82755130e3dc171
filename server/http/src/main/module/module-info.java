/** HTTP ports and Prometheus's text format. Not an API: only Conclave's modules may use it. */
module conclave.http {
  requires static org.jspecify;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires org.slf4j;

  exports conclave.http to
      conclave.failover;
}

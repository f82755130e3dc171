/** The client. */
module conclave.client {
  requires transitive conclave.protocol;
  requires static org.jspecify;
  requires io.netty.buffer;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires java.naming;
  requires java.security.jgss;
  requires java.security.sasl;
  requires org.slf4j;

  exports conclave.client;
}

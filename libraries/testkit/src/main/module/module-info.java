/** Servers for tests. The server's packages are exported for types that the testkit returns. */
module conclave.testkit {
  requires transitive conclave.protocol;
  requires static org.jspecify;
  requires static org.junit.jupiter.api;
  requires java.logging;
  requires java.management;
  requires java.naming;
  requires java.security.jgss;
  requires java.security.sasl;
  requires jdk.jfr;
  requires jdk.management;
  requires jdk.unsupported;
  requires org.slf4j;
  requires org.xerial.snappy;

  exports conclave.replica;
  exports conclave.server;
  exports conclave.server.config;
  exports conclave.server.loop;
  exports conclave.storage;
  exports conclave.testkit;
}

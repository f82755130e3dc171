/** Keeps exactly one of several services active. */
module conclave.failover {
  requires transitive conclave.client;
  requires transitive conclave.recipes;
  requires static org.jspecify;
  requires java.logging;
  requires java.net.http;
  requires jdk.jfr;
  requires jdk.unsupported;
  requires org.slf4j;
  requires org.snakeyaml.engine;

  exports conclave.failover;
}

/** The records of ZooKeeper's protocols. */
module conclave.protocol {
  requires static org.jspecify;

  exports conclave.protocol;
}

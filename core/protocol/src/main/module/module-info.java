/** The records of ZooKeeper's protocols. */
module conclave.protocol {
  requires static org.jspecify;

  exports conclave.protocol;
  // For the server in the testkit, and no API.
  exports conclave.protocol.security to
      conclave.testkit;
  exports conclave.protocol.status to
      conclave.testkit;
}

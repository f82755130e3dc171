/** The records of ZooKeeper's protocols. */
module conclave.protocol {
  requires static org.jspecify;

  exports conclave.protocol;
  // For the client and the server in the testkit, and no API.
  exports conclave.protocol.security to
      conclave.client,
      conclave.testkit;
  exports conclave.protocol.status to
      conclave.testkit;
  exports conclave.protocol.tenant to
      conclave.testkit;
}

package conclave.console;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.Target;
import conclave.client.ConclaveClient;
import conclave.client.Transaction;
import conclave.console.access.Backend;
import conclave.harness.FrameRelay;
import conclave.protocol.CreateMode;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class CoordinationPageTest extends PageFixture {
  private long listings() {
    return (Long)
        browser.driver.executeScript(
            "return performance.getEntries().filter(({name}) => name.includes('v1/coordination/')).length");
  }

  private static void locks(Programs programs, String parent, int count) {
    for (int i = 1; i <= count; i++) {
      programs.ephemeral(parent + i + "/lock-0000000001", "worker-" + i);
      programs.ephemeral(parent + i + "/lock-0000000002", "waiter-" + i);
    }
  }

  @Test
  void anOpenTabSendsFewRequestsToALargeTree() throws Exception {
    try (ConclaveClient client = fixture.connect();
        FrameRelay relay = new FrameRelay(fixture.server::port)) {
      for (int parent = 0; parent < 30; parent++) {
        String path = "/large" + parent;
        Transaction batch = client.transaction().create(path, null, CreateMode.PERSISTENT);
        IntStream.range(0, 1_000)
            .forEach(i -> batch.create(path + "/n" + i, null, CreateMode.PERSISTENT));
        batch.commit().join().orThrow();
      }
      locks(new Programs(client, ""), "/large0/n", 16);
      browser
          .open(
              fixture
                      .open(
                          new ConsoleOptions.Port(
                              new InetSocketAddress("127.0.0.1", 0),
                              null,
                              false,
                              List.of(),
                              List.of()),
                          relay.connectString())
                      .url()
                  + "#/coordination")
          .sees("Path", "Holder", "Status", "Since request")
          .sees("worker-16", "Queues are not listed")
          .until("two refreshes", () -> listings() >= 3);

      assertThat((long) relay.requests()).isBetween(16L, 200 * (listings() + 1));
      assertThat((Long) browser.driver.executeScript("return document.body.scrollHeight"))
          .isLessThan(900);
      assertThat(browser.text()).containsSubsequence("worker-9", "worker-10");
      browser
          .lacks("waiter-7")
          .toggle("/large0/n7")
          .sees("waiter-7", "127.0.0.1:")
          .inspect("coordination-locks");
      IntStream.range(0, 30).forEach(parent -> client.deleteTree("/large" + parent).join());
    }
  }

  @Test
  void thePagesOwnReadsAppearInTrafficOnlyOnRequest() throws Exception {
    try (Fixture own = new Fixture();
        ConclaveClient client = own.connect()) {
      locks(new Programs(client, ""), "/job-", 1);
      browser
          .open(own.api.url() + "#/coordination")
          .sees("worker-1")
          .open(own.api.url() + "#/traffic?last=15")
          .sees("Leaves out this console's reads", "/job-1")
          .inspect("traffic-without-console");
      assertThat(browser.text()).doesNotContain("/zookeeper/quota");
      browser
          .click("Show them")
          .sees("/zookeeper/quota")
          .click("Hide them")
          .lacks("/zookeeper/quota");
      open("coordination");
    }
  }

  @Test
  @Tag("slow")
  void mastersAndMembersHaveTheirHosts() throws Exception {
    try (ConclaveClient client = fixture.connect()) {
      Programs programs = new Programs(client, "");
      programs.startAll();
      locks(programs, "/locks/job-", 3);
      browser.resize(1280, 1400);
      open("coordination")
          .sees(
              "nn1.example.com:8020",
              "hm1.example.com:16000",
              "rm2",
              "kafka10:9093",
              "3 clients for 2 leases",
              "job-3")
          .toggle("/locks/job-1")
          .sees("waiter-1", "127.0.0.1:")
          .inspect("coordination")
          .toggle("/crawl")
          .sees("crawler-3")
          .toggle("/kafka/brokers/ids")
          .sees("registered", "(10)");
      browser.resize(390, 800);
      browser.inspect("coordination-narrow").resize(1280, 800);
      open("coordination?path=/locks/job-2").sees("waiter-2").lacks("worker-1");
    }
  }

  @Test
  @Tag("slow")
  void withoutAListOfEphemeralsTheTreeIsSearchedOnce() throws Exception {
    try (ConclaveClient client = fixture.connect();
        FrameRelay relay = new FrameRelay(fixture.server::port)) {
      locks(new Programs(client, ""), "/unlisted/job-", 2);
      Api blind =
          fixture.open(
              new ConsoleOptions.Port(
                  new InetSocketAddress("127.0.0.1", 0), null, false, List.of(), List.of()),
              new Backend(Target.of(relay.connectString()), "SHA1", 0xfffff),
              List.of());
      browser
          .open(blind.url() + "#/coordination?path=/unlisted")
          .sees("This list is not live", "worker-2");
      locks(new Programs(client, ""), "/unlisted/later-", 1);
      long seen = listings();
      browser
          .until("a refresh", () -> listings() > seen)
          .lacks("later-1")
          .click("Search again")
          .toggle("/unlisted/later-1")
          .sees("waiter-1")
          .inspect("coordination-fallback");
      browser
          .open(blind.url() + "#/data?path=/unlisted/job-1")
          .click("Delete…")
          .sees("live lock", "worker-1");
    }
  }

  @Test
  @Tag("slow")
  void anElectionIsFoundAmongThousandsOfLeases() throws Exception {
    try (Fixture own = new Fixture()) {
      for (int lease = 1; lease <= 3001; lease++) {
        Fixture.call(own.etcd, "lease/grant", "ID", lease, "TTL", 3600);
        Fixture.call(own.etcd, "kv/put", "key", Fixture.base64("/nodes/n" + lease), "lease", lease);
      }
      Fixture.call(
          own.etcd,
          "election/campaign",
          "name",
          Fixture.base64("/patroni/leader"),
          "value",
          Fixture.base64("postgres-1"),
          "lease",
          3001);
      browser
          .open(own.api.url() + "#/coordination")
          .sees("postgres-1")
          .inspect("coordination-leases");
      browser.open(own.api.url() + "#/coordination?path=/patroni").sees("postgres-1");
      for (String prefix : new String[] {"/none", "none"}) {
        browser
            .open(own.api.url() + "#/coordination?path=" + prefix)
            .sees("No locks")
            .lacks("does not exist")
            .lacks("Invalid path");
      }
      open("coordination");
    }
  }
}

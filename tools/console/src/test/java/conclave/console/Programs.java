package conclave.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedOutputStream;
import conclave.client.ConclaveClient;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLEncoder;

/** Writes the znodes of HDFS, YARN, HBase, Kafka, Solr, Dubbo and kazoo in their formats. */
record Programs(ConclaveClient client, String chroot) {
  void startAll() throws IOException {
    startMasters();
    ephemeral("/hbase/backup-masters/hm2.example.com,16000,1700000000001", "");
    for (int i = 1; i <= 3; i++) {
      ephemeral("/hbase/rs/rs" + i + ".example.com,16020,170000000000" + i, "");
    }
    ephemeral("/solr/overseer_elect/election/-7205759403792793-solr-1:8983_solr-n_0000000004", "");
    ephemeral("/solr/live_nodes/solr-1:8983_solr", "");
    ephemeral("/solr/live_nodes/solr-2:8983_solr", "");
    ephemeral(
        "/solr/collections/books/leaders/shard1/leader",
        "{'core':'books_shard1_replica_n1','node_name':'solr-2:8983_solr'}");
    ephemeral(
        "/solr/collections/books/leader_elect/shard1/election/72057-core_node2-n_0000000000", "");
    dubbo(
        "providers",
        "dubbo://user:pw@10.0.0.7:20880/org.example.Billing?anyhost=true&application=billing");
    dubbo("consumers", "consumer://10.0.0.9/org.example.Billing?application=shop&side=consumer");
    ephemeral("/crawl/" + "0f".repeat(16), "crawler-1");
    ephemeral("/crawl/" + "1e".repeat(16), "crawler-2");
    client.setData(chroot + "/crawl", "2".getBytes(UTF_8)).join().orThrow();
    ephemeral("/crawl-__lock__/" + "2d".repeat(16) + "__lock__0000000002", "crawler-3");
  }

  void startMasters() throws IOException {
    ephemeral(
        "/hadoop-ha/prod/ActiveStandbyElectorLock",
        message("prod", "nn1", "nn1.example.com", 8020, 8019));
    ephemeral("/yarn-leader-election/prod/ActiveStandbyElectorLock", message("prod", "rm2"));
    ByteArrayOutputStream master = new ByteArrayOutputStream();
    master.writeBytes(new byte[] {-1, 0, 0, 0, 6});
    master.writeBytes("masterPBUF".getBytes(UTF_8));
    master.writeBytes(message(message("hm1.example.com", 16000, 17), 0, 16010));
    ephemeral("/hbase/master", master.toByteArray());
    ephemeral("/kafka/controller", "{'version':2,'brokerid':10,'timestamp':'1'}");
    ephemeral("/kafka/brokers/ids/2", "{'version':5,'host':'kafka2','port':9092}");
    ephemeral(
        "/kafka/brokers/ids/10",
        "{'version':5,'host':null,'port':-1,'endpoints':['SASL_SSL://kafka10:9093']}");
    ephemeral(
        "/solr/overseer_elect/leader", "{'id':'-7205759403792793-solr-1:8983_solr-n_0000000004'}");
  }

  private void dubbo(String category, String url) {
    ephemeral("/dubbo/org.example.Billing/" + category + "/" + URLEncoder.encode(url, UTF_8), "");
  }

  void ephemeral(String path, String quoted) {
    ephemeral(path, Api.json(quoted).getBytes(UTF_8));
  }

  void ephemeral(String path, byte[] data) {
    client.ensurePath(Paths.parent(chroot + path)).join();
    client.create(chroot + path, data, CreateMode.EPHEMERAL).join().orThrow();
  }

  /** Encodes a protocol buffer whose fields are numbered from 1. */
  private static byte[] message(Object... fields) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    for (int i = 0; i < fields.length; i++) {
      if (fields[i] instanceof Integer number) {
        out.writeInt32(i + 1, number);
      } else {
        out.writeByteArray(
            i + 1,
            fields[i] instanceof byte[] nested ? nested : fields[i].toString().getBytes(UTF_8));
      }
    }
    out.flush();
    return bytes.toByteArray();
  }
}

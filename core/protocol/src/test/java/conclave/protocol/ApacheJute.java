package conclave.protocol;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;

/** Encodes with ZooKeeper's own record classes, as the expected result. */
final class ApacheJute {
  /** The same ACL as Conclave's record and as ZooKeeper's. */
  static final List<Acl> ACL =
      List.of(new Acl(Acl.ALL, Id.ANYONE), new Acl(Acl.READ, new Id("ip", "10.0.0.0/8")));

  static final List<org.apache.zookeeper.data.ACL> APACHE_ACL =
      List.of(
          new org.apache.zookeeper.data.ACL(
              31, new org.apache.zookeeper.data.Id("world", "anyone")),
          new org.apache.zookeeper.data.ACL(
              1, new org.apache.zookeeper.data.Id("ip", "10.0.0.0/8")));

  private ApacheJute() {}

  static byte[] bytesOf(Record record) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      record.serialize(BinaryOutputArchive.getArchive(bytes), "record");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }
}

package conclave.admin.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QuotaTest {
  @Test
  void quotasAreReadInEveryFormThatServersWrite() {
    Quota old = Quota.parse("count=5,bytes=-1".getBytes(UTF_8));
    assertThat(old).isEqualTo(new Quota(5, -1, -1, -1));
    Quota full = new Quota(5, 6, 7, 8);
    assertThat(Quota.parse(full.toBytes())).isEqualTo(full);
    assertThat(Quota.parse(null)).isEqualTo(Quota.NONE);
    assertThat(old.with(new Quota(-1, 9, -1, -1))).isEqualTo(new Quota(5, 9, -1, -1));
    Quota clients = Quota.parse("operationsPerSecond=7,bytes=1".getBytes(UTF_8)).with(full);
    assertThat(new String(clients.toBytes(), UTF_8)).endsWith(";operationsPerSecond=7");
    assertThat(Quota.pathOf(Quota.place("/a/b"))).isEqualTo("/a/b");
    assertThat(Quota.limitsOf("/")).isEqualTo("/zookeeper/quota/zookeeper_limits");
  }
}

package conclave.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortTest {
  @ParameterizedTest
  @CsvSource({
    "shop_etcd1:2379, shop_etcd1:2379",
    "shop_etcd1, shop_etcd1:80",
    "shop_etcd1:, shop_etcd1:80",
    "user:secret@zk1.3:1, zk1.3:1",
    "[::1]:2379, [::1]:2379",
    "[fe80::1%br_0], [fe80::1%br_0]:80",
    "::1, [::1]:80"
  })
  void authorityIsParsedAndPrinted(String authority, String printed) {
    assertThat(HostPort.ofAuthority(authority, 80)).hasToString(printed);
  }

  @ParameterizedTest
  @NullAndEmptySource
  @ValueSource(strings = {":1", "a:b", "a:65536", "a:-1", "a:1:2", "[::1", "[::1]x", "a b", "a,b"})
  void malformedAuthorityIsRefused(String authority) {
    assertThat(HostPort.ofAuthority(authority, 80)).isNull();
  }
}

package conclave.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.replica.admission.MemoryBudget;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemorySettingsTest {
  private static final long MIB = 1 << 20;
  private static final HeapShares SMALL = new HeapShares(112 * MIB, 48 * MIB);
  private static final HeapShares LARGE = new HeapShares(16_384 * MIB, 16_384 * MIB);

  private SettingLookup options;

  private MemorySettings read(HeapShares shares, String lines) {
    options = new SettingLookup(PropertiesText.parse("zoo.cfg", lines), Map.of());
    return new MemorySettings(options, shares);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "etcdQuotaBackendBytes",
        "maxTreeBytes",
        "maxUnreadBytes",
        "maxWatchBytes",
        "maxRequestBytes",
        "maxSessions",
        "maxMemoryBytes"
      })
  void limitBeyondTheMemoryIsCappedWithAWarning(String key) {
    for (HeapShares shares : List.of(SMALL, LARGE)) {
      MemorySettings memory = read(shares, key + "=" + Long.MAX_VALUE);

      assertThat(
              List.of(
                  memory.keyBytes,
                  memory.treeBytes,
                  memory.clients.watchBytes(),
                  memory.clients.requestBytes(),
                  memory.clients.sessions() * MemoryBudget.CONNECTION_BYTES,
                  memory.clients.sharedBytes()))
          .allMatch(bytes -> bytes > 0 && bytes < shares.heapBytes() * 0.85);
      assertThat(memory.unreadBytes + shares.etcdPortBytes()).isLessThan(shares.directBytes());
      assertThat(options.warnings()).singleElement().asString().contains(key, "raise -X");
    }
  }

  @Test
  void limitsThatFitAloneShareTheHeap() {
    long half = SMALL.heapBytes() / 2;
    MemorySettings memory =
        read(
            SMALL,
            "maxTreeBytes=%d\netcdQuotaBackendBytes=%1$d\nmaxWatchBytes=%1$d".formatted(half));

    assertThat(memory.clients.sharedBytes()).isEqualTo(SMALL.roomBytes(0));
    assertThat(SMALL.stateBytes(memory.treeBytes, memory.keyBytes)).isEqualTo(SMALL.treeBytes());
    assertThat(options.warnings()).singleElement().asString().contains("znodes and keys share");
  }

  @Test
  void largeHeapAllowsMoreThanTheDefaults() {
    long bytes = LARGE.heapBytes() / 10 * 7;
    MemorySettings memory = read(LARGE, "maxTreeBytes=" + bytes);

    assertThat(memory.treeBytes).isEqualTo(bytes);
    assertThat(memory.clients.sharedBytes())
        .isEqualTo(LARGE.roomBytes(0) + bytes - LARGE.treeBytes());
    assertThat(options.warnings()).isEmpty();
  }

  @Test
  void defaultsFollowTheDirectMemorySilently() {
    assertThat(read(SMALL, "").unreadBytes).isEqualTo(SMALL.heapBytes() / 4);
    assertThat(read(new HeapShares(LARGE.heapBytes(), 100 * MIB), "").unreadBytes)
        .isEqualTo(60 * MIB);
    assertThat(options.warnings()).isEmpty();
  }

  @Test
  void cappedRequestsLeaveStoredRecordsReadable() throws ConfigException {
    ServerConfig config =
        ZooCfg.parse(
            "dataDir=/d\nclientPort=0\nobserverMaster.sizeLimit=2000000000",
            Map.of("jute.maxbuffer", "1000000000"));

    long most = HeapShares.OF_THIS_JVM.maxBufferBytes();
    assertThat(config.limits().juteMaxBufferBytes()).isEqualTo(Math.min(most, 1_000_000_000));
    assertThat(config.limits().maxRecordBytes()).isEqualTo(2_000_000_000);
    assertThat(config.ensemble().sockets().observerMasterSizeLimitBytes())
        .isEqualTo(Math.min(most, 2_000_000_000));
  }
}

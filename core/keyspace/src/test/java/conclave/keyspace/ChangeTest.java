package conclave.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The format of changes in the log, which must stay readable. */
class ChangeTest {
  private static final byte[] KEY = {'k'};

  private static byte[] encode(Change change) {
    JuteWriter out = new JuteWriter();
    change.write(out);
    return out.toByteArray();
  }

  private static Change decode(byte[] bytes) {
    return Change.read(new JuteReader(bytes));
  }

  private static void assertFormat(String hex, Effect effect) {
    byte[] bytes = encode(new Change(3, 4, effect));
    String header = "01" + "0000000000000003" + "0000000000000004";
    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(header + hex.replace(" ", ""));
    assertThat(encode(decode(bytes))).isEqualTo(bytes);
    if (effect instanceof Effect.Write write) {
      int headerAndCount = header.length() / 2 + 5;
      assertThat(write.writes().stream().mapToInt(KeyWrite::encodedBytes).sum())
          .isEqualTo(bytes.length - headerAndCount);
    }
  }

  @Test
  void formatIsFixed() {
    KeyWrite put = new KeyWrite.Put(KEY, new byte[] {'v', 'w'}, 5);
    KeyWrite delete = new KeyWrite.Delete(new KeyRange(KEY, new byte[1]));
    assertFormat(
        "01 00000002 01 00000001 6b 00000002 7677 0000000000000005 02 00000001 6b 00000001 00",
        new Effect.Write(List.of(put, delete)));
    assertFormat(
        "01 00000001 01 00000001 6b ffffffff 0000000000000000",
        new Effect.Write(List.of(new KeyWrite.Put(KEY, null, 0))));
    assertFormat("01 00000000", new Effect.Write(List.of()));
    assertFormat("02 0000000000000006 0000000000000007", new Effect.Grant(new Lease(6, 7)));
    assertFormat("03 ffffffffffffffff", new Effect.Revoke(-1));
    assertFormat("04 0000000000000002", new Effect.Compact(2));
    assertFormat("05 00", new Effect.Refuse(Refusal.EMPTY_KEY));
    assertFormat("05 0b", new Effect.Refuse(Refusal.LEASE_TTL_TOO_LARGE));
    assertFormat("06 01", new Effect.Alarm(true));
    assertFormat(
        "07 0000000000000008 0000000000000009 00000001 75", new Effect.Advertise(8, 9, "u"));
    assertFormat(
        "08 09 00000000 00000001 72 00000000 00000001 01 00000001 6b 00000000",
        new Effect.ChangeAuth(
            AuthChange.of(
                AuthChange.Kind.GRANT_PERMISSION,
                "r",
                new Permission(Permission.Type.WRITE, KeyRange.of(KEY)))));
  }

  @ParameterizedTest
  @EnumSource(Refusal.class)
  void everyRefusalCanBeLogged(Refusal refusal) {
    Change change = new Change(1, 2, new Effect.Refuse(refusal));
    assertThat(decode(encode(change))).isEqualTo(change);
  }

  @Test
  void otherBytesAreMalformed() {
    KeyWrite put = new KeyWrite.Put(KEY, new byte[20], 5);
    byte[] good = encode(new Change(3, 4, new Effect.Write(List.of(put, put, put))));
    for (int length = 0; length < good.length; length++) {
      byte[] cut = Arrays.copyOf(good, length);
      assertThatThrownBy(() -> decode(cut)).isInstanceOf(MalformedRecordException.class);
    }
    assertThatThrownBy(() -> decode(Arrays.copyOf(good, good.length + 1)))
        .hasMessage("bytes after change=1");
    byte[] newer = good.clone();
    newer[0] = 2;
    assertThatThrownBy(() -> decode(newer)).hasMessage("format of change=2 supported=1");
  }

  @Test
  void damagedChangeIsMalformedOrAnother() {
    KeyWrite put = new KeyWrite.Put(KEY, new byte[20], 5);
    KeyWrite delete = new KeyWrite.Delete(new KeyRange(KEY, KEY));
    byte[] good = encode(new Change(3, 4, new Effect.Write(List.of(put, delete, put))));
    Random random = new Random(1);
    int malformed = 0;
    for (int i = 0; i < 20_000; i++) {
      byte[] bad = good.clone();
      bad[random.nextInt(bad.length)] = (byte) random.nextInt();
      try {
        assertThat(encode(decode(bad))).isEqualTo(bad);
      } catch (MalformedRecordException expected) {
        malformed++;
      }
    }
    assertThat(malformed).isBetween(5_000, 15_000);
  }
}

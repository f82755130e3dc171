package conclave.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RequestCodecTest {
  private static byte[] encode(Request request) {
    JuteWriter out = new JuteWriter();
    RequestCodec.write(request, out);
    return out.toByteArray();
  }

  @Test
  @Tag("full")
  void everyRequestIsReadAsItWasWritten() {
    RandomRequests requests = new RandomRequests(1);
    for (int i = 0; i < 2_000; i++) {
      Request request = requests.next(20);
      byte[] bytes = encode(request);
      JuteReader in = new JuteReader(bytes);
      Request read = RequestCodec.read(in);
      assertThat(in.remaining()).isZero();
      assertThat(read).usingRecursiveComparison().isEqualTo(request);
      assertThat(encode(read)).isEqualTo(bytes);
    }
  }

  @Test
  void requestsOfMembersAndAdministratorsAreReadAsTheyWereWritten() {
    Permission permission = new Permission(Permission.Type.READWRITE, KeyRange.of(new byte[1]));
    AuthChange grant = AuthChange.of(AuthChange.Kind.GRANT_PERMISSION, "role", permission);
    for (Request request :
        List.of(
            new Request.Alarm(true),
            new Request.Advertise(1, 2, "url"),
            new Request.As("user", new Request.ChangeAuth(grant)),
            new Request.As(null, new Request.LeaseRevoke(5)))) {
      JuteReader in = new JuteReader(encode(request));
      assertThat(RequestCodec.read(in)).usingRecursiveComparison().isEqualTo(request);
      assertThat(in.remaining()).isZero();
    }
  }

  @Test
  void incompleteRequestsAreRefused() {
    RandomRequests requests = new RandomRequests(2);
    for (int i = 0; i < 100; i++) {
      byte[] bytes = encode(requests.next(20));
      for (int length = 0; length < bytes.length; length++) {
        byte[] cut = Arrays.copyOf(bytes, length);
        assertThatThrownBy(() -> RequestCodec.read(new JuteReader(cut)))
            .isInstanceOf(MalformedRecordException.class);
      }
    }
  }

  @Test
  void unknownKindsAreRefused() {
    assertThatThrownBy(() -> RequestCodec.read(new JuteReader(new byte[] {99})))
        .isInstanceOf(MalformedRecordException.class)
        .hasMessageContaining("kind of request=99");
  }

  /** Returns the first bytes of the request, many times. */
  private static JuteReader repeated(Request request, int bytes) {
    JuteWriter out = new JuteWriter();
    byte[] encoded = encode(request);
    for (int i = 0; i < 100_000; i++) {
      out.writeRaw(encoded, 0, bytes);
    }
    return new JuteReader(out.toByteArray());
  }

  private static Request.Txn nested(int levels) {
    return new Request.Txn(
        List.of(), levels == 1 ? List.of() : List.of(nested(levels - 1)), List.of());
  }

  @Test
  void nestedSendersAreRefusedWithoutAStackOverflow() {
    JuteReader in = repeated(new Request.As(null, new Request.Missing()), 5);
    assertThatThrownBy(() -> RequestCodec.read(in)).hasMessage("request with two senders");
  }

  @Test
  void nestedTransactionsAreRefusedWithoutAStackOverflow() {
    JuteReader in = repeated(nested(2), 9);
    assertThatThrownBy(() -> RequestCodec.read(in)).isInstanceOf(MalformedRecordException.class);
  }

  /** The leader must read it to answer that it has too many operations. */
  @Test
  void deepestTransactionOfAClientIsRead() {
    byte[] bytes = encode(nested(Limits.DEFAULT.operations() + 3));
    assertThat(encode(RequestCodec.read(new JuteReader(bytes)))).isEqualTo(bytes);
  }
}

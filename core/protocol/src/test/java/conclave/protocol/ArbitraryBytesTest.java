package conclave.protocol;

import java.util.List;
import java.util.function.Consumer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Any input is either decoded or refused with a {@link MalformedRecordException}. */
class ArbitraryBytesTest {
  private static final List<Consumer<JuteReader>> OTHERS =
      List.of(
          ConnectRequest::read,
          ConnectResponse::read,
          ReplyHeader::read,
          WatcherEvent::read,
          LoggedTxn::read,
          Stat::read,
          Acl::readList,
          Notification::read,
          ElectionGreeting::read,
          QuorumAuthPacket::read);

  @Property(tries = 3000)
  void arbitraryBytesAreDecodedOrRefused(@ForAll byte[] bytes) {
    for (OpCode op : OpCode.values()) {
      attempt(bytes, in -> Request.read(op, in));
      attempt(bytes, in -> Reply.read(op, in));
      attempt(bytes, in -> Txn.read(op, in));
    }
    OTHERS.forEach(read -> attempt(bytes, read));
  }

  /** Plausible lengths and counts before the noise reach more of the decoders. */
  @Property(tries = 3000)
  void plausibleLengthsAreDecodedOrRefused(
      @ForAll @IntRange(min = -1, max = 9) int first,
      @ForAll @IntRange(min = -12, max = 30) int second,
      @ForAll byte[] noise) {
    JuteWriter out = new JuteWriter();
    out.writeInt(first);
    out.writeInt(second);
    out.writeRaw(noise, 0, noise.length);
    arbitraryBytesAreDecodedOrRefused(out.toByteArray());
  }

  private static void attempt(byte[] bytes, Consumer<JuteReader> read) {
    try {
      read.accept(new JuteReader(bytes));
    } catch (MalformedRecordException e) {
      // Any other exception fails the property.
    }
  }
}

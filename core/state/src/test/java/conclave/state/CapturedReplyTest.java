package conclave.state;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.ChildFilter;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.JuteWriter;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CapturedReplyTest {
  private final Harness h = new Harness();

  /** Every read of the tree, aimed at one znode. */
  private static List<Request> reads(String path) {
    List<Request> reads =
        new ArrayList<>(
            List.of(
                new Request.Exists(path, false),
                new Request.GetData(path, false),
                new Request.GetChildren(OpCode.GET_CHILDREN, path, false),
                new Request.GetChildren(OpCode.GET_CHILDREN2, path, false),
                new Request.FilteredList(
                    OpCode.FILTERED_LIST, path, false, ChildFilter.EPHEMERAL, false, false),
                new Request.FilteredList(
                    OpCode.LIST_WITH_DATA, path, false, ChildFilter.ALL, true, true),
                new Request.ListRecursive(path, -1)));
    reads.add(new Request.MultiRead(List.copyOf(reads)));
    reads.addAll(
        List.of(
            new Request.GetAcl(path),
            new Request.GetEphemerals(path),
            new Request.GetAllChildrenNumber(path),
            new Request.GetChildrenPage(path, false, "", 10, true)));
    return reads;
  }

  private byte[] encode(Request read) {
    JuteWriter out = new JuteWriter();
    assertThat(h.state.read(read, h.caller, out)).as("%s", read).isEqualTo(ErrorCode.OK);
    return out.toByteArray();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 100, 10_000})
  void piecesShowTheMomentOfTheCapture(int pieceBytes) {
    List.of("/a", "/a/parent", "/a/parent/ü", "/a/" + "n".repeat(300)).forEach(h::create);
    h.create("/a/e", CreateMode.EPHEMERAL);
    h.set("/a", "x".repeat(500));
    h.run(new Request.SetData("/a/e", null, -1));
    Map<CapturedReply, byte[]> expected = new LinkedHashMap<>();
    reads("/a").forEach(read -> expected.put(h.state.capture(read, h.caller), encode(read)));

    List.of("/a", "/a/e", "/a/parent").forEach(path -> h.set(path, "changed"));
    List.of("/a/e", "/a/parent/ü", "/a/parent").forEach(h::delete);
    h.create("/a/new");

    expected.forEach((reply, bytes) -> {
      JuteWriter out = new JuteWriter();
      while (reply.remainingBytes() > 0) {
        int before = out.length();
        reply.write(out, pieceBytes);
        assertThat(out.length() - before).isLessThan(pieceBytes + Stat.LENGTH);
      }
      assertThat(out.toByteArray()).isEqualTo(bytes);
    });
  }

  @Test
  void estimateCoversTheCapture() {
    h.create("/a");
    IntStream.range(0, 3000).forEach(i -> h.create("/a/" + i, CreateMode.EPHEMERAL));
    for (Request read : reads("/a")) {
      assertThat(h.state.capture(read, h.caller).memoryBytes())
          .as("%s", read)
          .isLessThan(h.state.captureBytes(read, h.caller) + 1000);
    }
  }

  @Test
  void oneZnodeOfAReleasedTreeCountsAsTheWholeTree() {
    List.of("/a", "/a/small", "/a/large").forEach(h::create);
    h.set("/a/large", "x".repeat(500_000));
    CapturedReply reply = h.state.capture(new Request.GetData("/a/small", false), h.caller);
    h.state.release();
    assertThat(reply.memoryBytes()).isGreaterThan(500_000);
  }

  @Test
  void noReadShowsWhatTheZnodeOfTheKeysStores() {
    h.apply(ReplicatedKeysTest.put(h, "key", "secret").txn());
    for (String path : List.of(Paths.ZOOKEEPER, Paths.KEYS)) {
      for (Request read : reads(path)) {
        assertThat(encode(read)).asString().doesNotContain("secret", "conclave");
      }
    }
  }
}

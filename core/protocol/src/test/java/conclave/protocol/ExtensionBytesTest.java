package conclave.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The encoding of the operations that ZooKeeper lacks. */
class ExtensionBytesTest {
  private static final String PATH = "000000022f61";
  private static final Stat ANY = new Stat(-1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1);
  private static final String STAT = "ff".repeat(Stat.LENGTH);

  private static JuteReader reader(String hex) {
    return new JuteReader(HexFormat.of().parseHex(hex.replace(" ", "")));
  }

  private static void check(Consumer<JuteWriter> write, String hex) {
    JuteWriter out = new JuteWriter();
    write.accept(out);
    assertThat(HexFormat.of().formatHex(out.toByteArray())).isEqualTo(hex.replace(" ", ""));
  }

  private static void checkRequest(Request request, String afterPath) {
    check(request::write, PATH + afterPath);
    assertThat(Request.read(request.op(), reader(PATH + afterPath))).isEqualTo(request);
    assertThatThrownBy(() -> Txn.read(request.op(), reader(PATH + afterPath)))
        .isInstanceOf(MalformedRecordException.class);
  }

  private static void checkReply(OpCode op, Reply reply, String hex) {
    check(reply::write, hex);
    check(Reply.read(op, reader(hex))::write, hex);
  }

  @Test
  void requests() {
    checkRequest(
        new Request.FilteredList(
            OpCode.FILTERED_LIST, "/a", true, ChildFilter.EPHEMERAL, false, false),
        "01 02");
    checkRequest(new Request.CheckNotExists("/a", 7), "00000007");
    checkRequest(
        new Request.Create(OpCode.CREATE_IF_NOT_EXISTS, "/a", null, List.of(), 1, 0),
        "ffffffff 00000000 00000001");
    checkRequest(new Request.RemoveRecursive("/a", -1), "ffffffff");
    checkRequest(new Request.CheckStat("/a", 7, ANY), "00000007" + STAT);
    checkRequest(new Request.TryRemove("/a", 7), "00000007");
    checkRequest(
        new Request.FilteredList(
            OpCode.LIST_WITH_DATA, "/a", false, ChildFilter.PERSISTENT, false, true),
        "00 01 00 01");
    checkRequest(new Request.GetOwner("/a"), "");
    checkRequest(new Request.ListRecursive("/a", 7), "00000007");
    checkRequest(
        new Request.GetChildrenPage("/a", false, "b", 7, true), "00 0000000162 00000007 01");
  }

  @Test
  void replies() {
    checkReply(OpCode.GET_OWNER, new Reply.OfOwner(Long.MIN_VALUE), "8000000000000000");
    checkReply(
        OpCode.LIST_WITH_DATA,
        new Reply.OfChildren(List.of("b"), ANY, List.of(), List.of(new byte[] {9})),
        "00000001 0000000162" + STAT + "00000000 00000001 0000000109");
    checkReply(
        OpCode.GET_CHILDREN_PAGE,
        new Reply.OfPage(List.of("b", "c"), Map.of("c", ANY), ANY, true),
        "00000002 0000000162 00 0000000163 01" + STAT + STAT + "01");
  }

  /** Old versions of ClickHouse send one (ClickHouse#38338). */
  @Test
  void filterAfterAPlainListIsIgnored() {
    assertThat(Request.read(OpCode.GET_CHILDREN2, reader(PATH + "00 00000002")))
        .isEqualTo(new Request.GetChildren(OpCode.GET_CHILDREN2, "/a", false));
  }

  /** A cursor must mean the same on members of all versions. */
  @Test
  void hashOfANameIsFixed() {
    assertThat(ChildOrder.hash("a")).isEqualTo(0xf304f913);
  }
}

package conclave.cli.files;

import conclave.admin.text.DataJson;
import conclave.cli.common.AclText;
import conclave.protocol.LoggedTxn;
import conclave.protocol.Txn;
import conclave.protocol.TxnDigest;
import conclave.report.json.Inline;
import conclave.report.json.OmitNull;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A line of {@code log dump --json}. */
record TxnJson(
    String zxid,
    String time,
    String session,
    int cxid,
    @Inline Operation operation,
    @OmitNull @Nullable String keys,
    @OmitNull @Nullable String treeDigest) {

  record Operation(
      String type, @OmitNull @Nullable String path, @Inline @Nullable Record details) {}

  private record Creation(
      @Inline DataJson data, String acl, boolean ephemeral, @OmitNull @Nullable Long ttlMs) {}

  private record Update(
      @Inline @Nullable DataJson data, @OmitNull @Nullable String acl, int version) {}

  private record Multi(List<Operation> ops) {}

  private record Opening(long timeoutMs) {}

  private record Closing(@Nullable List<String> paths) {}

  private record Refusal(String error) {}

  static TxnJson of(LoggedTxn txn) {
    TxnDigest digest = txn.digest();
    return new TxnJson(
        Texts.hex(txn.zxid()),
        Texts.time(txn.header().timeMs()),
        Texts.hex(txn.header().clientId()),
        txn.header().cxid(),
        operation(txn.txn()),
        KeyChangeText.of(txn.txn()),
        digest == null ? null : Texts.hex(digest.treeDigest()));
  }

  private static Operation operation(Txn txn) {
    return new Operation(
        Texts.type(txn), txn instanceof Txn.OfPath named ? named.path() : null, details(txn));
  }

  private static @Nullable Record details(Txn txn) {
    return switch (txn) {
      case Txn.CreateNode create ->
          new Creation(
              DataJson.of(create.data()),
              AclText.exact(create.acl()),
              txn instanceof Txn.Create node && node.ephemeral(),
              txn instanceof Txn.CreateTtl ttl ? ttl.ttlMs() : null);
      case Txn.SetData set -> new Update(DataJson.of(set.data()), null, set.version());
      case Txn.SetAcl set -> new Update(null, AclText.exact(set.acl()), set.version());
      case Txn.Check check -> new Update(null, null, check.version());
      case Txn.Multi multi -> new Multi(multi.txns().stream().map(TxnJson::operation).toList());
      case Txn.CreateSession session -> new Opening(session.timeoutMs());
      case Txn.CloseSession close -> new Closing(close.paths());
      case Txn.Error error -> new Refusal(error.error().name());
      default -> null;
    };
  }
}

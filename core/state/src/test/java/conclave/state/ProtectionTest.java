package conclave.state;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Request;
import conclave.protocol.Txn;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@link TreeProtection} with changes in flight, and the rights of {@link Administrators}. */
class ProtectionTest {
  private static final Id SUPER = new Id("super", "");
  private static final Id ANN = new Id("digest", "ann:hash");
  private static final Id BOB = new Id("digest", "bob:hash");
  private static final Txn REFUSED = new Txn.Error(ErrorCode.NO_AUTH);

  private final Harness tree =
      new Harness(
          StateConfigs.withProtection(
              StateConfig.DEFAULT.withReconfig(true), new TreeProtection(true, true, true)));

  private Harness as(Id id) {
    return tree.as(Harness.SESSION, id);
  }

  private static List<Acl> only(Id id) {
    return List.of(new Acl(Acl.ALL, id));
  }

  private static Request create(String path, List<Acl> acl) {
    return new Request.Create(OpCode.CREATE, path, null, acl, 0, 0);
  }

  private Txn setAs(Id id, String path) {
    return as(id).prepare(new Request.SetData(path, null, -1)).txn();
  }

  @Test
  void writesObeyTheAclsOfAncestorsThatAreInFlight() {
    as(SUPER).run(create("/app", only(ANN)));
    tree.create("/app/a");
    tree.prepare(new Request.SetAcl("/app", only(BOB), -1));
    assertThat(setAs(ANN, "/app/a")).isEqualTo(REFUSED);
    assertThat(setAs(BOB, "/app/a")).isInstanceOf(Txn.SetData.class);

    as(SUPER).prepare(create("/app/a/new", only(ANN)));
    tree.prepare(create("/app/a/new/open", Acl.OPEN));
    assertThat(setAs(BOB, "/app/a/new/open")).isEqualTo(REFUSED);

    as(SUPER).prepare(new Request.RemoveRecursive("/app", 10));
    assertThat(setAs(ANN, "/app/a")).isEqualTo(new Txn.Error(ErrorCode.NO_NODE));
  }

  @Test
  void onlyANamedEntryWithAllPermissionsMakesAnAdministrator() {
    assertThat(tree.state.isAdministrator(List.of(SUPER))).isTrue();
    assertThat(tree.state.isAdministrator(List.of(ANN))).isFalse();
    List<Acl> acl =
        List.of(Acl.OPEN.get(0), new Acl(Acl.ALL, ANN), new Acl(Acl.ALL & ~Acl.DELETE, BOB));
    as(SUPER).run(new Request.SetAcl("/", acl, -1));
    assertThat(tree.state.isAdministrator(List.of(ANN))).isTrue();
    assertThat(tree.state.isAdministrator(List.of(BOB))).isFalse();
    assertThat(Administrators.include(List.of(ANN), List.of(), AuthSchemes.DEFAULT)).isFalse();
  }

  @Test
  void membersAndTheLeaderBelongToAdministratorsWhateverTheirAclIs() {
    as(SUPER).run(new Request.SetAcl("/", only(ANN), -1));
    tree.run(new Request.SetAcl(Paths.CONFIG, only(BOB), -1));
    Txn change = new Txn.SetData(OpCode.RECONFIG, Paths.CONFIG, new byte[0], -1);
    assertThat(as(BOB).reconfig(change).error()).isEqualTo(ErrorCode.NO_AUTH);
    assertThat(tree.state.checkOperator(tree.caller)).isEqualTo(ErrorCode.NO_AUTH);
    assertThat(as(ANN).reconfig(change).error()).isEqualTo(ErrorCode.OK);
    assertThat(tree.state.checkOperator(tree.caller)).isEqualTo(ErrorCode.OK);
  }

  @Test
  void skipAclOpensSubtreesButNotTheRoot() {
    Harness open =
        new Harness(
            StateConfigs.withProtection(
                StateConfig.DEFAULT.withSkipAcl(true), new TreeProtection(true, true, true)));
    open.as(Harness.SESSION, SUPER).run(create("/app", only(ANN)));
    assertThat(open.as(Harness.SESSION, BOB).error(create("/app/a", Acl.OPEN)))
        .isEqualTo(ErrorCode.OK);
    assertThat(open.error(create("/other", Acl.OPEN))).isEqualTo(ErrorCode.NO_AUTH);
  }
}

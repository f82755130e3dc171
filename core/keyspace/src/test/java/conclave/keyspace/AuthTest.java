package conclave.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import conclave.harness.CpuTime;
import conclave.keyspace.AuthChange.Kind;
import conclave.keyspace.Permission.Type;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Permissions. Some cases were vulnerabilities of etcd. */
class AuthTest {
  private static final Reply DENIED = new Reply.Refused(Refusal.PERMISSION_DENIED);

  private Keyspace keyspace = Keyspace.EMPTY;

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static KeyRange range(String key, String end) {
    return new KeyRange(bytes(key), bytes(end));
  }

  private Reply run(Request request) {
    Evaluation evaluation = keyspace.evaluate(request, Limits.DEFAULT, 1);
    keyspace = keyspace.apply(evaluation.change(), 1);
    return evaluation.reply();
  }

  private Reply alice(Request request) {
    return run(new Request.As("alice", request));
  }

  private void change(AuthChange change) {
    assertThat(run(new Request.As("root", new Request.ChangeAuth(change))))
        .isInstanceOf(Reply.Done.class);
  }

  private void grant(Type type, String key, String end) {
    change(AuthChange.of(Kind.GRANT_PERMISSION, "a", new Permission(type, range(key, end))));
  }

  /** Alice may write k1, and read k2. */
  @BeforeEach
  void enable() {
    change(AuthChange.withSecret(Kind.ADD_USER, "root", new byte[1]));
    change(AuthChange.of(Kind.GRANT_ROLE, "root", "root"));
    change(AuthChange.withSecret(Kind.ADD_USER, "alice", new byte[1]));
    change(AuthChange.of(Kind.ADD_ROLE, "", "a"));
    change(AuthChange.of(Kind.GRANT_ROLE, "alice", "a"));
    grant(Type.WRITE, "k1", "");
    grant(Type.READ, "k2", "");
    change(AuthChange.withSecret(Kind.ENABLE, "", new byte[1]));
  }

  private static Request.Operation txn(Request.Operation operation) {
    return new Request.Txn(List.of(), List.of(operation), List.of());
  }

  @Test
  void operationsOfTransactionsAreChecked() {
    Request.Operation allowed = Request.Put.of(bytes("k1"), bytes("1"));
    Request.Operation forbidden = Request.Put.of(bytes("k2"), bytes("1"));
    Request.Operation previous = new Request.Put(bytes("k1"), bytes("1"), 0, true, false, false);
    assertThat(alice(txn(txn(allowed)))).isInstanceOf(Reply.Txn.class);
    assertThat(alice(txn(txn(forbidden)))).isEqualTo(DENIED);
    assertThat(alice(txn(txn(previous)))).isEqualTo(DENIED);
    assertThat(alice(new Request.Txn(List.of(), List.of(), List.of(forbidden)))).isEqualTo(DENIED);
    Compare compare = Compare.number(bytes("k1"), Compare.Target.MOD, Compare.Result.EQUAL, 0);
    assertThat(alice(new Request.Txn(List.of(compare), List.of(allowed), List.of())))
        .isEqualTo(DENIED);
  }

  @Test
  void leaseWithKeysOfOthersCantBeUsed() {
    alice(new Request.LeaseGrant(5, 100));
    Request.Put own = new Request.Put(bytes("k1"), bytes("1"), 5, false, false, false);
    assertThat(alice(own)).isInstanceOf(Reply.Put.class);
    run(new Request.As("root", new Request.Put(bytes("k3"), bytes("1"), 5, false, false, false)));
    assertThat(alice(txn(own))).isEqualTo(DENIED);
    assertThat(alice(new Request.LeaseRevoke(5))).isEqualTo(DENIED);
    assertThat(run(new Request.As(null, new Request.LeaseRevoke(5))))
        .isInstanceOf(Reply.Done.class);
  }

  @Test
  void administrationNeedsTheRoleRoot() {
    Request disable = new Request.ChangeAuth(AuthChange.of(Kind.DISABLE, "", ""));
    assertThat(alice(disable)).isEqualTo(DENIED);
    assertThat(alice(new Request.Alarm(true))).isEqualTo(DENIED);
    assertThat(run(disable)).isEqualTo(new Reply.Refused(Refusal.EMPTY_USER));
    assertThat(run(new Request.As("bob", disable))).isEqualTo(DENIED);
    change(AuthChange.of(Kind.DISABLE, "", ""));
    assertThat(run(Request.Put.of(bytes("k3"), bytes("1")))).isInstanceOf(Reply.Put.class);
  }

  @Test
  void usersAndRolesSurviveARestart() {
    Keyspace copy = Images.reload(keyspace);
    assertThat(copy.digest()).isEqualTo(keyspace.digest());
    assertThat(copy.auth().isEnabled()).isTrue();
    assertThat(copy.auth().rolesOf("alice")).containsExactly("a");
    Request.Range get = Request.Range.of(range("k2", ""));
    assertThat(copy.denial("alice", get)).isNull();
    assertThat(copy.denial("alice", Request.Range.of(range("k1", ""))))
        .isEqualTo(Refusal.PERMISSION_DENIED);
    assertThat(copy.denial("", get)).isEqualTo(Refusal.EMPTY_USER);
  }

  /** etcd has taken a permission for one key for one of all later keys. */
  @Test
  void rangeToTheEndNeedsAPermissionToTheEnd() {
    assertThat(keyspace.auth().grantsOf("alice").cover(Type.READ, range("k2", "\0"))).isFalse();
    grant(Type.READ, "k2", "\0");
    assertThat(keyspace.auth().grantsOf("alice").cover(Type.READ, range("k2", "\0"))).isTrue();
    assertThat(keyspace.auth().grantsOf("alice").cover(Type.READ, range("k1", "\0"))).isFalse();
  }

  /** Several permissions may cover a range together. */
  @Test
  void coverageIsThatOfEachKey() {
    Random random = new Random(1);
    int covered = 0;
    for (int i = 0; i < 20_000; i++) {
      List<Permission> permissions = new ArrayList<>();
      for (int n = random.nextInt(5); n > 0; n--) {
        permissions.add(new Permission(Type.values()[random.nextInt(3)], randomRange(random)));
      }
      permissions.sort(Permission.BY_KEY);
      KeyRange wanted = randomRange(random);
      boolean expected = true;
      for (byte[] key : KEYS) {
        expected &=
            !wanted.contains(key)
                || permissions.stream()
                    .anyMatch(each -> each.type() != Type.WRITE && each.range().contains(key));
      }
      Grants grants = inTwoRoles(permissions, random);
      List<byte[]> some = KEYS.stream().filter(key -> random.nextInt(6) == 0).toList();
      assertThat(grants.coverAll(Type.READ, some))
          .isEqualTo(some.stream().allMatch(key -> grants.cover(Type.READ, KeyRange.of(key))));
      boolean actual = grants.cover(Type.READ, wanted);
      assertThat(actual).isEqualTo(new Grants(List.of(permissions)).cover(Type.READ, wanted));
      if (actual) {
        covered++;
        assertThat(expected).as("%s in %s", wanted, permissions).isTrue();
      }
    }
    assertThat(covered).isGreaterThan(1_000);
  }

  private static Grants inTwoRoles(List<Permission> permissions, Random random) {
    return new Grants(
        List.copyOf(
            permissions.stream()
                .collect(Collectors.partitioningBy(each -> random.nextBoolean()))
                .values()));
  }

  private static final List<byte[]> KEYS = new ArrayList<>();

  static {
    for (char a = 'a'; a <= 'f'; a++) {
      KEYS.add(new byte[] {(byte) a});
      KEYS.add(new byte[] {(byte) a, 0});
      KEYS.add(new byte[] {(byte) a, 'x'});
    }
    KEYS.sort(Arrays::compareUnsigned);
  }

  private static KeyRange randomRange(Random random) {
    int first = random.nextInt(5);
    byte[] key = {(byte) ('a' + first)};
    int kind = random.nextInt(8);
    byte[] end =
        kind == 0
            ? new byte[1]
            : kind < 3
                ? new byte[0]
                : new byte[] {(byte) ('a' + first + 1 + random.nextInt(5 - first))};
    return new KeyRange(key, end);
  }

  @Test
  void aPutDoesNotCheckEachKeyOfItsLease() throws Exception {
    grant(Type.WRITE, "leased/", "leased0");
    assertThat(CpuTime.ratio(() -> putOnOneLease(10_000), () -> putOnOneLease(1_000)))
        .isLessThan(25);
  }

  private void putOnOneLease(int keys) {
    alice(new Request.LeaseGrant(5, 100));
    for (int i = 0; i < keys; i++) {
      assertThat(alice(new Request.Put(bytes("leased/" + i), bytes(""), 5, false, false, false)))
          .isInstanceOf(Reply.Put.class);
    }
    assertThat(alice(new Request.LeaseRevoke(5))).isInstanceOf(Reply.Done.class);
  }

  @Test
  void aReplayOfChangesTakesLinearTime() throws Exception {
    Keyspace start = keyspace;
    List<Change> log = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      AuthChange role = AuthChange.of(Kind.ADD_ROLE, "", i + "r".repeat(2_000));
      Evaluation added =
          keyspace.evaluate(
              new Request.As("root", new Request.ChangeAuth(role)), Limits.DEFAULT, 1);
      log.add(added.change());
      keyspace = added.next();
    }
    long digest = Images.reload(keyspace).digest();
    assertThat(allocatedByReplay(start, log))
        .isLessThan(20 * allocatedByReplay(start, log.subList(0, 50)));
    allocatedByReplay(start, log);
    assertThat(Images.reload(keyspace).digest()).isEqualTo(digest);
  }

  private long allocatedByReplay(Keyspace start, List<Change> log) {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    keyspace = start;
    log.forEach(change -> keyspace = keyspace.apply(change, 1));
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  @Test
  void aMemberWithManyOtherRolesStillNoticesThat() {
    change(AuthChange.of(Kind.ADD_ROLE, "", "r".repeat(500_000)));
    Keyspace common = keyspace;
    change(AuthChange.of(Kind.ADD_ROLE, "", "other"));
    Keyspace[] member = {keyspace};
    keyspace = common;
    change(AuthChange.of(Kind.ADD_ROLE, "", "right"));
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 10; i++) {
                var add = new Request.ChangeAuth(AuthChange.of(Kind.ADD_ROLE, "", "r" + i));
                Evaluation next = keyspace.evaluate(new Request.As("root", add), Limits.DEFAULT, 1);
                keyspace = next.next();
                member[0] = member[0].apply(next.change(), 1);
              }
            })
        .isInstanceOf(DivergedException.class);
  }

  @Test
  void theSizeCountsNamesAndIsThatAfterARestart() {
    long before = keyspace.sizeBytes();
    String name = "n".repeat(10_000);
    change(AuthChange.withSecret(Kind.ADD_USER, name, new byte[1]));
    change(AuthChange.of(Kind.ADD_ROLE, "", name));
    change(AuthChange.of(Kind.GRANT_ROLE, name, name));
    change(AuthChange.of(Kind.GRANT_ROLE, "alice", name));
    assertThat(keyspace.sizeBytes())
        .isGreaterThan(before + 4 * name.length())
        .isEqualTo(Images.reload(keyspace).sizeBytes());
    change(AuthChange.of(Kind.DELETE_ROLE, "", name));
    change(AuthChange.of(Kind.DELETE_USER, name, ""));
    assertThat(keyspace.sizeBytes()).isEqualTo(before);
  }

  @Test
  void aNameWithSurrogatesIsRefusedButLoadsIfItWasStored() {
    for (String name : List.of("\ud83d\ude00", JuteReader.NULL_STRING, "a\udc00é")) {
      AuthChange add = AuthChange.of(Kind.ADD_ROLE, "", name);
      assertThat(run(new Request.As("root", new Request.ChangeAuth(add))))
          .isEqualTo(new Reply.Refused(Refusal.INVALID_MANAGEMENT));
      JuteWriter logged = new JuteWriter();
      add.write(logged);
      Auth stored =
          keyspace.auth().with(AuthChange.read(new JuteReader(logged.toByteArray())), null);
      assertThat(stored.roles()).contains(name);
      JuteWriter image = new JuteWriter();
      stored.write(image);
      assertThat(Auth.read(new JuteReader(image.toByteArray())).digest())
          .isEqualTo(stored.digest());
    }
  }

  @Test
  void aForwardedRequestKeepsAUserWithSurrogates() {
    for (String user : Arrays.asList("\ud842\udfb7", "", null)) {
      Request request = new Request.As(user, new Request.Compact(1));
      JuteWriter sent = new JuteWriter();
      RequestCodec.write(request, sent);
      assertThat(RequestCodec.read(new JuteReader(sent.toByteArray()))).isEqualTo(request);
    }
  }
}

package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import conclave.client.ConclaveClient;
import conclave.client.Registration;
import conclave.harness.FrameRelay;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.OpCode;
import conclave.recipes.Configuration.Revision;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigurationTest extends CutTest {
  private static final Setting<Integer> THREADS =
      Setting.ofInt("threads", 8).where(n -> n > 0, "greater than 0");

  private Configuration by(String author) {
    return new Configuration(client, path, author);
  }

  @Test
  void historyRecordsEveryChangeWithItsAuthor() {
    assertThat(by("alice").get(THREADS).join()).isEqualTo(8);
    assertThat(by("alice").history(THREADS).join()).isEmpty();
    by("alice").set(THREADS, 16).join();
    by("bob").set(THREADS, 32).join();
    assertThat(by("alice").get(THREADS).join()).isEqualTo(32);
    List<Revision> history = by("alice").history(THREADS).join();
    assertThat(history).extracting(Revision::text).containsExactly("16", "32");
    assertThat(history).extracting(Revision::author).containsExactly("alice", "bob");
    Revision back = by("carol").rollBack(THREADS, history.get(0).number()).join();
    assertThat(back.rolledBackTo()).hasValue(history.get(0).number());
    assertThat(back.author()).isEqualTo("carol");
    assertThat(by("alice").get(THREADS).join()).isEqualTo(16);
    assertThat(by("alice").history(THREADS).join()).hasSize(3).last().isEqualTo(back);
    assertThatThrownBy(() -> by("alice").rollBack(THREADS, 1_000).join())
        .hasMessageContaining("no revision 1000");
  }

  @Test
  void invalidValuesAreNotWritten() {
    Configuration config = by("alice");
    config.set(THREADS, 5).join();
    assertThatThrownBy(() -> config.set(THREADS, 0)).hasMessageContaining("greater than 0");
    assertThatThrownBy(() -> config.setText(THREADS, "x")).hasMessageContaining("whole number");
    assertThat(config.setText(THREADS, "6").join().text()).isEqualTo("6");
    assertThat(config.get(THREADS).join()).isEqualTo(6);
  }

  @Test
  void valuesAreStoredAsTextThatOtherToolsCanWrite() {
    Configuration config = by("alice");
    config.set(THREADS, 5).join();
    String value = path + "/values/threads";
    assertThat(direct.getData(value).data()).isEqualTo(bytes("5"));
    direct.setData(value, bytes("12"), ConclaveClient.ANY_VERSION);
    assertThat(config.get(THREADS).join()).isEqualTo(12);
    direct.setData(value, bytes("a dozen"), ConclaveClient.ANY_VERSION);
    assertThatThrownBy(() -> config.get(THREADS).join())
        .hasMessageContaining(value)
        .hasMessageContaining("a dozen");
  }

  @Test
  void listenersReceiveOnlyValidValues() throws Exception {
    Configuration config = by("alice");
    BlockingQueue<Integer> told = new LinkedBlockingQueue<>();
    BlockingQueue<Throwable> refused = new LinkedBlockingQueue<>();
    try (Registration listening = config.onChange(THREADS, told::add, refused::add)) {
      assertThat(told.poll(60, TimeUnit.SECONDS)).isEqualTo(8);
      config.set(THREADS, 9).join();
      assertThat(told.poll(60, TimeUnit.SECONDS)).isEqualTo(9);
      direct.setData(path + "/values/threads", bytes("-1"), ConclaveClient.ANY_VERSION);
      assertThat(refused.poll(60, TimeUnit.SECONDS)).hasMessageContaining("greater than 0");
      config.set(THREADS, 10).join();
      assertThat(told.poll(60, TimeUnit.SECONDS)).isEqualTo(10);
    }
  }

  @Test
  void compareAndSetFailsUnlessTheExpectedRevisionIsTheNewest() {
    Configuration config = by("alice");
    Revision first = config.set(THREADS, 1).join();
    Revision second = config.compareAndSet(THREADS, first, 2).join().orElseThrow();
    assertThat(config.compareAndSet(THREADS, first, 3).join()).isEmpty();
    assertThat(config.compareAndSet(THREADS, second, 4).join()).isPresent();
    assertThat(config.get(THREADS).join()).isEqualTo(4);
  }

  /**
   * @param rarely whether the server deletes the journal's container between two changes
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("full")
  void oldestRevisionsAreDeleted(boolean rarely) {
    Configuration config = new Configuration(client, path, "alice", 5);
    for (int i = 1; i <= 41; i++) {
      config.set(THREADS, i).join();
      if (rarely) {
        direct.deleteTree(path + "/history/threads/journal");
      }
    }
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(config.history(THREADS).join()).hasSizeBetween(5, 15));
    assertThat(config.history(THREADS).join()).last().extracting(Revision::text).isEqualTo("41");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("full")
  void everyChangeIsMadeOnceDespiteLostConnections(boolean loseSession) throws Exception {
    Cuts.everywhere(
        server(),
        loseSession,
        (fragile, name) -> {
          Configuration config = new Configuration(fragile, path + "/" + name, "alice");
          config.set(THREADS, 1).join();
          Revision two = config.set(THREADS, 2).join();
          Optional<Revision> three = config.compareAndSet(THREADS, two, 3).join();
          assertThat(three).isPresent();
          config.rollBack(THREADS, two.number()).join();
          assertThat(config.get(THREADS).join()).isEqualTo(2);
          assertThat(config.history(THREADS).join())
              .extracting(Revision::text)
              .containsExactly("1", "2", "3", "2");
        });
  }

  /** An administrator has created the znodes of a setting, and clients can't create others. */
  @Test
  @Tag("full")
  void changesNeedNoPermissionToCreateSettings() throws Exception {
    List<Acl> readOnly = List.of(new Acl(Acl.READ | Acl.ADMIN, Id.ANYONE));
    Cuts.everywhere(
        server(),
        false,
        (fragile, name) -> {
          String at = path + "/" + name;
          direct.ensurePath(at + "/values/threads");
          direct.ensurePath(at + "/history/threads");
          direct.setData(at + "/values/threads", bytes("7"), ConclaveClient.ANY_VERSION);
          direct.setAcl(
              at + "/history/threads",
              List.of(new Acl(Acl.READ | Acl.CREATE, Id.ANYONE)),
              ConclaveClient.ANY_VERSION);
          for (String parent : List.of("/values", "/history", "")) {
            direct.setAcl(at + parent, readOnly, ConclaveClient.ANY_VERSION);
          }
          Configuration config = new Configuration(fragile, at, "alice");
          Revision first = config.set(THREADS, 1).join();
          assertThat(config.compareAndSet(THREADS, first, 2).join()).isPresent();
          assertThat(config.history(THREADS).join())
              .extracting(Revision::text)
              .containsExactly("1", "2");
        });
  }

  /** Meanwhile, other clients make so many changes that this one's revision is deleted. */
  @ParameterizedTest
  @EnumSource(FrameRelay.Where.class)
  @Tag("full")
  void changeWithALostReplyIsMadeOnceAmongManyOtherChanges(FrameRelay.Where where)
      throws Exception {
    Configuration other = by("other");
    try (FrameRelay relay = new FrameRelay(server()::port);
        ConclaveClient fragile = ConclaveClient.connect(relay.connectString()).join()) {
      Configuration config = new Configuration(fragile, path, "fragile");
      Revision before = RecipeTest.soon(config.set(THREADS, 1));
      AtomicInteger sent = new AtomicInteger();
      relay.beforeEach(op -> {
        if (op == OpCode.MULTI || sent.get() > 0) {
          // The request after the lost transaction.
          for (int i = 0; sent.get() == 1 && i < 150; i++) {
            other.set(THREADS, 100 + i).join();
          }
          sent.incrementAndGet();
        }
      });
      relay.cutAtNext(OpCode.MULTI, where, false);
      Revision made = RecipeTest.soon(config.set(THREADS, 2));
      assertThat(made.text()).isEqualTo("2");
      assertThat(made.number()).isGreaterThan(before.number());
      List<Revision> history = other.history(THREADS).join();
      if (where == FrameRelay.Where.BEFORE_THE_SERVER) {
        assertThat(history).filteredOn(each -> each.author().equals("fragile")).hasSize(1);
        assertThat(history).last().isEqualTo(made);
      } else {
        assertThat(history).extracting(Revision::author).containsOnly("other");
        assertThat(made.number()).isLessThan(history.get(0).number());
      }
    }
  }
}

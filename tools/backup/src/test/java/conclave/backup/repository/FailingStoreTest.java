package conclave.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import conclave.admin.text.Moment;
import conclave.backup.FaultyStore;
import conclave.backup.FaultyStore.Fault;
import conclave.backup.store.DirectoryStore;
import conclave.backup.store.FullStoreException;
import conclave.backup.store.ObjectStore;
import conclave.backup.store.TestRetries;
import conclave.harness.Command;
import conclave.history.Archive;
import conclave.history.HistoryException;
import conclave.protocol.LoggedTxn;
import conclave.state.EventSink;
import conclave.state.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The commands on a store that is full, half-readable or briefly wrong. */
class FailingStoreTest extends RepositoryFixture {
  private FaultyStore store;
  private List<String> names;
  private String newestCopy;
  private Index intact;

  @BeforeEach
  void fill() throws IOException {
    store = new FaultyStore(root);
    repository = new Repository(store, Encryption.NONE, TestRetries.IMMEDIATE);
    names = twoCopiesAndThreeLogs().stream().map(BackupFile::name).toList();
    newestCopy = names.get(2);
    intact = repository.index();
  }

  private void prune(long cutoffMs) throws IOException {
    Pruning.execute(repository, Pruning.plan(repository, cutoffMs, cutoffMs)).check();
  }

  private List<String> storedNames() throws IOException {
    return repository.storedFiles().stream().map(ObjectStore.Listed::name).toList();
  }

  private List<Long> replayedZxids() throws HistoryException {
    List<Long> zxids = new ArrayList<>();
    new RepositoryArchive(repository, 0, true)
        .replay(
            new Archive.Listener() {
              @Override
              public void beginsAfter(long zxid) {}

              @Override
              public void apply(LoggedTxn txn, StateMachine state) {
                zxids.add(txn.zxid());
                state.apply(txn, EventSink.NONE);
              }
            });
    return zxids;
  }

  @Test
  void anUnreadableCopyIsReplacedByAnEarlierOne() throws Exception {
    store.unreadable(newestCopy::equals);
    assertRestores(2, 9);
  }

  @Test
  void verifyNamesEachUnreadableFile() throws Exception {
    store.unreadable(List.of(newestCopy, names.get(4))::contains);
    assertThat(Verification.of(repository).problems())
        .containsExactly(
            newestCopy + " can't be read: Input/output error.",
            names.get(4) + " can't be read: Input/output error.");
  }

  @Test
  void reindexKeepsAnUnreadableFile() throws Exception {
    store.unreadable(newestCopy::equals);
    List<String> problems = new ArrayList<>();
    Reindexing.run(repository, problems::add);
    assertThat(repository.index()).isEqualTo(intact);
    assertThat(problems).singleElement().asString().contains(newestCopy);
  }

  @Test
  void aLostIndexIsRebuiltFromTheReadableFiles() throws Exception {
    Files.delete(root.resolve("index"));
    store.unreadable(newestCopy::equals);
    Reindexing.run(repository, problem -> {});
    assertRestores(2, 9);
  }

  @Test
  void historyContinuesAtTheNextCopy() throws Exception {
    store.unreadable(names.get(0)::equals);
    assertThat(replayedZxids()).containsExactly(6L, 7L, 8L, 9L);
    store.unreadable(names.get(1)::equals);
    assertThat(replayedZxids()).containsExactly(6L, 7L, 8L, 9L);
    store.unreadable(names.get(4)::equals);
    assertThatThrownBy(this::replayedZxids).hasMessageContaining(names.get(4));
  }

  @ParameterizedTest
  @EnumSource(names = {"NO_ANSWER", "BROKEN_DOWNLOAD", "EARLY_END", "WRONG_BYTE", "MISSING"})
  void oneWrongAnswerIsNoDamage(Fault fault) throws Exception {
    names.forEach(name -> store.once(fault, name));
    assertThat(Verification.of(repository).problems()).isEmpty();
    names.forEach(name -> store.once(fault, name));
    Reindexing.run(repository, problem -> {});
    assertThat(store.hasPlannedFaults()).isFalse();
    store.once(fault, "index");
    assertThat(repository.index()).isEqualTo(intact);
  }

  @Test
  void reindexKeepsTheFilesThatAListingOmits() throws Exception {
    store.once(Fault.SHORT_LISTING, "");
    Reindexing.run(repository, problem -> {});
    assertThat(repository.index()).isEqualTo(intact);
  }

  @Test
  void aWriteWithALostAnswerIsCompleted() throws Exception {
    store.once(Fault.LOST_ANSWER, "branch-");
    store.once(Fault.LOST_ANSWER, "index");
    log(7, 11);
    assertThat(storedNames()).hasSize(5).doesNotContain(names.get(4));

    Files.delete(root.resolve("index"));
    store.once(Fault.LOST_ANSWER, "index");
    Reindexing.run(repository, problem -> {});
    assertRestores(2, 11);
  }

  @Test
  void anAbsentStoreIsNeitherDamageNorARefusal() {
    store.away(true);
    assertThatThrownBy(() -> Verification.of(repository)).hasMessageContaining("is unreachable");
    assertThatThrownBy(() -> stateAt(new Moment.Latest()))
        .isInstanceOfSatisfying(
            HistoryException.class,
            e -> assertThat(e.kind()).isEqualTo(HistoryException.Kind.UNAVAILABLE));
  }

  @Test
  void theFilesOfALostMountAreNotMissing() {
    Repository unmounted =
        new Repository(
            new DirectoryStore(local.resolve("mnt")), Encryption.NONE, TestRetries.IMMEDIATE);
    assertThatThrownBy(() -> unmounted.read(newestCopy, ContentVisitor.NONE))
        .hasMessageContaining("is unreachable");
  }

  @Test
  void aProtectedFileKeepsNoOtherFromBeingPruned() throws Exception {
    store.protect(names.get(0));

    assertThatThrownBy(() -> prune(8)).hasMessageContaining("is protected");

    assertThat(storedNames()).contains(names.get(0)).doesNotContain(names.get(1));
    assertRestores(5, 9);
  }

  @Test
  void pruningFreesAFullStore() throws Exception {
    store.fill();
    prune(8);
    assertThat(storedNames()).containsExactlyInAnyOrderElementsOf(names.subList(2, 5));
    assertThat(Verification.of(repository).problems()).isEmpty();
    assertRestores(5, 9);
  }

  /** Mounting needs root. */
  @Test
  @Tag("full")
  void pruningFreesAFullFileSystem() throws Exception {
    Path volume = Files.createDirectory(local.resolve("volume"));
    assumeTrue(Command.of("mount", "-t", "tmpfs", "-o", "size=256k", "test", volume).succeeds());
    try {
      Command.of("cp", "-r", root + "/.", volume).run().orFail();
      repository =
          new Repository(new DirectoryStore(volume), Encryption.NONE, TestRetries.IMMEDIATE);
      assertThatThrownBy(() -> Files.write(volume.resolve("filler"), new byte[1 << 20]))
          .isInstanceOf(IOException.class);
      assertThatThrownBy(() -> log(9, 10)).isInstanceOf(FullStoreException.class);
      prune(8);
      assertThat(storedNames()).containsExactlyInAnyOrderElementsOf(names.subList(2, 5));
      log(9, 10);
      assertRestores(5, 10);
    } finally {
      Command.of("umount", "-l", volume).run();
    }
  }

  @Test
  void pruningFallsBackToTheLastReadableCopy() throws Exception {
    String base = copy(9).name();
    log(9, 11);
    store.unreadable(base::equals);
    assertThatThrownBy(() -> prune(10)).hasMessageContaining(base);
    assertThat(storedNames()).contains(base).doesNotContain(names.get(0), names.get(1));
    assertRestores(5, 11);
  }

  @Test
  void pruningKeepsANeededFileThatTheIndexLacks() throws Exception {
    repository.replaceIndex(index -> index.without(index.copies(1).subList(0, 1)));
    Files.setLastModifiedTime(root.resolve(names.get(0)), FileTime.fromMillis(2));
    Pruning.execute(repository, Pruning.plan(repository, 3, System.currentTimeMillis())).check();
    Reindexing.run(repository, problem -> {});
    assertRestores(3, 9);
  }

  @Test
  void anUnreadableLogDoesNotStopLaterMerges() throws Exception {
    for (int after = 9; after < 25; after++) {
      log(after, after + 1);
    }
    store.unreadable(names.get(1)::equals);
    Merging merging = new Merging(repository);
    Index index = repository.index();
    assertThatThrownBy(() -> merging.merge(index, merging.due(index, 1), local.resolve("merged")))
        .hasMessageContaining(names.get(1));
    assertThat(merging.merge(index, merging.due(index, 1), local.resolve("merged")).logs(1))
        .hasSize(4);
  }
}

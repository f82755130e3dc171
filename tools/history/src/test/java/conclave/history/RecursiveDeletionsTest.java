package conclave.history;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.memory.Memory;
import conclave.history.Changes.Content;
import conclave.history.Changes.Operation;
import conclave.history.RecursiveDeletions.Deletion;
import conclave.protocol.TxnHeader;
import org.junit.jupiter.api.Test;

class RecursiveDeletionsTest {
  private final RecursiveDeletions deletions = new RecursiveDeletions(Memory.UNLIMITED);
  private long zxid;
  private long nowMs;

  private TxnHeader log(long session, Operation operation, String path) {
    TxnHeader header = new TxnHeader(session, 0, ++zxid, nowMs);
    deletions.add(header, new Changes.OfZnode(operation, path, Content.ABSENT, Content.ABSENT));
    return header;
  }

  private TxnHeader delete(long session, String path) {
    return log(session, Operation.DELETE, path);
  }

  @Test
  void aDeletionBelongsToTheOutermostOneOfItsSession() {
    TxnHeader leaf = delete(1, "/a/b/c");
    TxnHeader foreign = delete(2, "/a/x");
    TxnHeader elsewhere = delete(1, "/ab");
    delete(1, "/a/b");
    delete(1, "/a");
    assertThat(deletions.including(leaf, "/a/b/c")).contains(new Deletion("/a", 1, 1, 5));
    assertThat(deletions.including(foreign, "/a/x")).isEmpty();
    assertThat(deletions.including(elsewhere, "/ab")).isEmpty();
  }

  @Test
  void aLongPauseEndsADeletionButAnElectionDoesNot() {
    delete(1, "/a/old");
    nowMs += 61_000;
    delete(1, "/a/first");
    nowMs += 15_000;
    assertThat(deletions.including(delete(1, "/a"), "/a")).contains(new Deletion("/a", 1, 2, 3));
  }

  @Test
  void aBusySessionsOldDeletionsDoNotCount() {
    delete(1, "/a/old");
    for (int minute = 0; minute < 11; minute++) {
      nowMs += 60_000;
      delete(1, "/locks/held");
    }
    assertThat(deletions.including(delete(1, "/a"), "/a")).isEmpty();
  }

  @Test
  void aConsumerIsDistinguishedFromADeletionThatOutrunsAWriter() {
    TxnHeader consumed = delete(1, "/queue/first");
    TxnHeader leaked = delete(1, "/leak/first");
    for (int i = 0; i < 1_000; i++) {
      log(2, Operation.CREATE, "/queue/" + i);
      delete(1, "/queue/" + i);
      delete(1, "/leak/" + i);
      if (i % 10 == 0) {
        log(2, Operation.CREATE, "/leak/new" + i);
      }
    }
    delete(1, "/queue");
    delete(1, "/leak");
    assertThat(deletions.including(consumed, "/queue/first")).isEmpty();
    assertThat(deletions.including(leaked, "/leak/first")).isPresent();
  }
}

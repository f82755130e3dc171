package conclave.backup.capture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import conclave.backup.repository.Encryption;
import conclave.backup.repository.Repository;
import conclave.backup.store.AzureSettings;
import conclave.backup.store.AzureStore;
import conclave.backup.store.DirectoryStore;
import conclave.backup.store.ObjectStore;
import conclave.backup.store.ObjectStore.Listed;
import conclave.backup.store.ObjectStore.Version;
import conclave.backup.store.Retries;
import conclave.backup.store.RetryingStore;
import conclave.backup.store.S3Settings;
import conclave.backup.store.S3Store;
import conclave.backup.store.StoreNetwork;
import conclave.backup.store.TestNetwork;
import conclave.backup.store.TestRetries;
import conclave.backup.store.UnreachableStoreException;
import conclave.harness.Await;
import conclave.harness.Azurite;
import conclave.harness.LogLines;
import conclave.harness.S3Server;
import conclave.harness.TokenEndpoint;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a repository needs from each kind of store, against the real servers or their emulators. */
@Tag("full")
class StoreContractTest extends FollowFixture {
  private static final byte[] DATA = {1, 2, 3};
  private static final Duration LONG = Duration.ofHours(1);
  private static final Duration BRIEF = Duration.ofSeconds(2);

  enum Kind {
    DIRECTORY,
    MINIO,
    AZURITE_WITH_SAS,
    AZURITE_WITH_IDENTITY
  }

  @TempDir static Path servers;
  @AutoClose private static S3Server minio;
  @AutoClose private static Azurite azurite;

  @AutoClose private TokenEndpoint tokens;
  @AutoClose private ObjectStore store;

  @BeforeAll
  static void startServers() throws Exception {
    minio = new S3Server(servers);
    azurite = new Azurite(servers);
    try (ObjectStore bucket = inMinio("")) {
      Await.until("MinIO's start", 120_000, () -> catchThrowable(() -> bucket.list("")) == null);
    }
  }

  private static ObjectStore inMinio(String prefix) throws IOException {
    return S3Store.at(
        "s3://backups" + prefix,
        new S3Settings(
            minio.endpoint(),
            false,
            "us-east-1",
            null,
            minio.credentialsFile(),
            null,
            null,
            TestNetwork.DIRECT));
  }

  private static ObjectStore inAzurite(String prefix, Path sasFile, Map<String, String> variables)
      throws Exception {
    return AzureStore.at(
        Azurite.CONTAINER + prefix,
        new AzureSettings(
            azurite.endpoint(),
            sasFile,
            variables::get,
            StoreNetwork.of(servers.resolve("azurite.pem"), name -> null)));
  }

  private void connect(Kind kind) throws Exception {
    tokens = new TokenEndpoint(temporary, azurite.keyStore());
    String prefix = "/a b+&%ü/" + UUID.randomUUID();
    ObjectStore plain =
        switch (kind) {
          case DIRECTORY -> new DirectoryStore(root);
          case MINIO -> inMinio(prefix);
          case AZURITE_WITH_SAS -> inAzurite(prefix, writeSas(LONG), Map.of());
          case AZURITE_WITH_IDENTITY -> inAzurite(prefix, null, tokens.variables());
        };
    store = new RetryingStore(plain, TestRetries.IMMEDIATE);
    repository = new Repository(plain, Encryption.NONE, TestRetries.IMMEDIATE);
  }

  private Path writeSas(Duration lifetime) throws Exception {
    Path next = Files.writeString(temporary.resolve("next"), Azurite.sas(lifetime));
    return Files.move(next, temporary.resolve("sas"), StandardCopyOption.ATOMIC_MOVE);
  }

  private void put(String name, byte[] bytes) throws IOException {
    store.put(name, Files.write(temporary.resolve("upload"), bytes));
  }

  private void assertContent(String name, byte[] bytes, int offset) throws IOException {
    try (InputStream in = store.open(name, offset)) {
      assertThat(
              Arrays.mismatch(in.readAllBytes(), Arrays.copyOfRange(bytes, offset, bytes.length)))
          .as("the first wrong byte after " + offset)
          .isEqualTo(-1);
    }
  }

  @ParameterizedTest
  @EnumSource
  void filesAreStoredListedAndDeleted(Kind kind) throws Exception {
    connect(kind);
    repository.openOrCreate();
    assertThat(store.open("a1/file", 0)).isNull();
    for (String name : List.of("a1/file", "a1/file", "a2/file", "b/file")) {
      put(name, DATA);
    }
    put("b/empty", new byte[0]);
    assertContent("b/empty", new byte[0], 0);
    for (int offset = 0; offset <= DATA.length; offset++) {
      assertContent("a1/file", DATA, offset);
    }
    assertThat(store.list("a"))
        .allMatch(file -> Math.abs(file.modifiedMs() - System.currentTimeMillis()) < 600_000)
        .extracting(Listed::name)
        .containsExactlyInAnyOrder("a1/file", "a2/file");
    store.delete("a1/file");
    store.delete("a1/file");
    assertThat(store.list("a1")).isEmpty();
    assertThat(store.read("a1/file")).isNull();
  }

  @ParameterizedTest
  @EnumSource
  void onlyTheCurrentVersionIsReplaced(Kind kind) throws Exception {
    connect(kind);
    assertThat(store.replace("index", null, new byte[1])).isTrue();
    Version first = store.read("index");
    assertThat(store.replace("index", first, DATA)).isTrue();
    assertThat(store.replace("index", first, new byte[2])).isFalse();
    assertThat(store.replace("index", null, new byte[2])).isFalse();
    assertThat(store.read("index").bytes()).isEqualTo(DATA);
  }

  @ParameterizedTest
  @EnumSource(names = {"DIRECTORY", "MINIO", "AZURITE_WITH_SAS"})
  void aFileOfSeveralPartsMayBeUploadedAgain(Kind kind) throws Exception {
    connect(kind);
    repository.openOrCreate();
    byte[] bytes = new byte[20 << 20];
    new SplittableRandom(1).nextBytes(bytes);
    put("a/large", bytes);
    assertContent("a/large", bytes, 0);
    put("a/large", bytes);
    assertContent("a/large", bytes, (16 << 20) - 1);
    assertThat(store.list("a")).extracting(Listed::name).containsExactly("a/large");
  }

  @ParameterizedTest
  @EnumSource
  void aSourceIsFollowed(Kind kind) throws Exception {
    connect(kind);
    follow(source);
    awaitStored(source.write(4));
    assertStored("1: 4-8");
    assertThat(tokens.requests()).isEqualTo(kind == Kind.AZURITE_WITH_IDENTITY ? 1 : 0);
  }

  @ParameterizedTest
  @EnumSource(names = {"AZURITE_WITH_SAS", "AZURITE_WITH_IDENTITY"})
  void aTokenThatExpiresDuringFollowLeavesNoGap(Kind kind) throws Exception {
    connect(kind);
    tokens.issueFor(BRIEF);
    try (LogLines log = new LogLines(ContinuousBackup.class)) {
      follow(source);
      writeSas(BRIEF);
      tokens.refuseWith(401);
      String advice =
          kind == Kind.AZURITE_WITH_SAS ? "Check the expiry" : "refuses the pod's identity";
      await(advice, () -> log.messages().toString().contains(advice));
      source.write(4);
      await(BackupMetric.SPOOL_BYTES, bytes -> bytes > 0);

      writeSas(LONG);
      tokens.issueFor(LONG);
      tokens.renewPodToken();
      awaitStored(source);
      assertStored("1: 4-8");
      assertThat(value(BackupMetric.LOSSES_TOTAL)).isZero();
      assertThat(log.messages().toString()).doesNotContain("sig=", "eyJ");
    }
  }

  @Test
  void anExpiredAccessTokenIsReplacedWithinTheCall() throws Exception {
    connect(Kind.AZURITE_WITH_IDENTITY);
    tokens.issueFor(LONG.negated());
    assertThatThrownBy(() -> store.read("index"))
        .hasMessageContaining("Storage Blob Data Contributor");
    tokens.issueFor(LONG);
    put("a/file", DATA);
    assertContent("a/file", DATA, 0);
  }

  @Test
  void aTokenIsUsedUntilItExpiresIfItsRenewalFails() throws Exception {
    connect(Kind.AZURITE_WITH_IDENTITY);
    tokens.announce(Duration.ofMinutes(4));
    put("a/file", DATA);
    tokens.refuseWith(503);

    assertContent("a/file", DATA, 0);
  }

  @Test
  void throttlingOfTheFirstTokenExchangeGetsAllAttempts() throws Exception {
    connect(Kind.AZURITE_WITH_IDENTITY);
    tokens.refuseWith(429);
    assertThatThrownBy(() -> store.list("")).isInstanceOf(UnreachableStoreException.class);
    assertThat(tokens.requests()).isEqualTo(Retries.PATIENT.attempts());
  }

  @Test
  void anOutageOfTheTokenEndpointIsRetried() throws Exception {
    connect(Kind.AZURITE_WITH_IDENTITY);
    tokens.refuseWith(503);
    assertThatThrownBy(() -> store.read("index"))
        .isInstanceOf(UnreachableStoreException.class)
        .hasMessageNotContaining("eyJ")
        .hasNoCause();
    tokens.renewPodToken();
    assertThat(store.read("index")).isNull();
  }
}

package conclave.server.auth;

import static conclave.harness.Issuer.FAR_FUTURE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.harness.Issuer;
import conclave.http.SocketShare;
import conclave.server.config.ServerConfig.Tls;
import conclave.server.config.ZooCfg;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ImmediateExecutor;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** BoringSSL's engines and contexts are released. Each engine holds a reference to its context. */
@EnabledOnOs(OS.LINUX)
class NativeMemoryTest {
  @TempDir private Path dir;
  private Issuer issuer;
  private ClientTls port;
  private final List<TlsSide> clients = new ArrayList<>();
  private final List<SslContext> used = new ArrayList<>();

  @BeforeEach
  void openPort() throws Exception {
    issuer = Issuer.root("CN=ca", FAR_FUTURE);
    issuer.writeTrustStore(dir.resolve("ca.pem"));
    port = new ClientTls(settings(issuer, "server", "TLSv1.2,TLSv1.3"));
    for (Tls client :
        List.of(
            settings(issuer, "older", "TLSv1.2"),
            settings(issuer, "newer", "TLSv1.3"),
            settings(Issuer.root("CN=ca", FAR_FUTURE), "stranger", "TLSv1.3"))) {
      clients.add(TlsContext.connecting(client, new TlsMaterial(RenewalChecks.OF_CLIENT), null));
    }
  }

  @AfterEach
  void release() {
    port.close();
    clients.forEach(TlsSide::close);
  }

  private Tls settings(Issuer authority, String name, String protocols) throws Exception {
    Path key = authority.issue(dir.resolve(name + ".pem"), "CN=" + name, FAR_FUTURE);
    String text =
        "dataDir=/d\nsecureClientPort=0\nssl.keyStore.location=%s\nssl.trustStore.location=%s\nssl.enabledProtocols=%s\n";
    return ZooCfg.parse(text.formatted(key, dir.resolve("ca.pem"), protocols), Map.of())
        .clientTls();
  }

  private TlsSide server() {
    return port.context.get().side();
  }

  private MemoryConnection connect(int client, Executor tasks) {
    SslHandler handler = MemoryConnection.handler(server(), tasks, null);
    return new MemoryConnection(MemoryConnection.handler(clients.get(client)), handler);
  }

  /** Most connections resume. Some are refused, and some close while their first step waits. */
  private void comeAndGo(int connections, int reloads) throws Exception {
    for (int i = 0; i < connections; i++) {
      if (i % (connections / reloads) == 0) {
        reload();
      }
      boolean isAbandoned = i % 10 == 3;
      boolean isStranger = i % 100 == 5;
      try (MemoryConnection connection =
          connect(isStranger ? 2 : i % 2, isAbandoned ? task -> {} : ImmediateExecutor.INSTANCE)) {
        assertThat(!isAbandoned && connection.carriesData()).isEqualTo(!isAbandoned && !isStranger);
      }
    }
  }

  private void reload() throws Exception {
    used.add(server().context);
    issuer.issue(dir.resolve("server.pem"), "CN=server", FAR_FUTURE);
    port.context.reloadIfChanged();
    assertThat(server().context).isNotSameAs(used.getLast());
  }

  private void assertReleased() {
    assertThat(used).allMatch(context -> ReferenceCountUtil.refCnt(context) == 0);
    assertThat(ReferenceCountUtil.refCnt(server().context)).isOne();
  }

  @Test
  void closedConnectionsAndReplacedContextsAreReleased() throws Exception {
    comeAndGo(20, 2);

    assertReleased();
  }

  @Test
  void aReplacedContextLivesUntilItsLastConnectionCloses() throws Exception {
    try (MemoryConnection connection = connect(1, ImmediateExecutor.INSTANCE)) {
      reload();
      assertThat(connection.carriesData()).isTrue();
    }

    assertReleased();
  }

  @Test
  void aConnectionBeyondTheLimitIsRefusedUntilAnotherCloses() {
    SocketShare one = new SocketShare(1, client -> {});
    try (MemoryConnection first = connectWithin(one);
        MemoryConnection second = connectWithin(one)) {
      assertThat(first.carriesData()).isTrue();
      assertThat(second.carriesData()).isFalse();
      assertThat(second.serverTls.handshakeFuture().cause()).hasMessageContaining("its memory");
    }
    try (MemoryConnection third = connectWithin(one)) {
      assertThat(third.carriesData()).isTrue();
    }
    assertReleased();
  }

  private MemoryConnection connectWithin(SocketShare share) {
    CheckedSslHandler handler = MemoryConnection.handler(server());
    handler.limitBy(share);
    return new MemoryConnection(MemoryConnection.handler(clients.get(1)), handler);
  }

  @Test
  void aContextThatIsOnlyHalfBuiltIsReleased() throws Exception {
    Tls tls = settings(issuer, "half", "TLSv1.3");

    assertThatThrownBy(() ->
            new ReloadedContext<TlsSide>(
                RenewalChecks.OF_CLIENT,
                material -> {
                  used.add(TlsContext.accepting(tls, material, null).context);
                  throw new TlsException("the second side is unusable");
                }))
        .isInstanceOf(TlsException.class);

    assertThat(used).hasSize(1);
    assertReleased();
  }

  @Test
  @Tag("slow")
  @Timeout(900)
  void manyConnectionsAndReloadsLeaveNoMemoryBehind() throws Throwable {
    comeAndGo(5_000, 5);
    long beforeBytes = allocatedBytes();

    comeAndGo(100_000, 100);

    assertReleased();
    long grownBytes = allocatedBytes() - beforeBytes;
    System.out.println("native memory has grown by " + grownBytes + " B");
    // The JVM's compilers allocate, too. This is 80 bytes for each connection.
    assertThat(grownBytes).isLessThan(8_000_000);
  }

  /** Returns what glibc's malloc has handed out. */
  @SuppressWarnings("restricted")
  private static long allocatedBytes() throws Throwable {
    System.gc();
    Linker linker = Linker.nativeLinker();
    MemoryLayout fields = MemoryLayout.structLayout(MemoryLayout.sequenceLayout(10, JAVA_LONG));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment info =
          (MemorySegment)
              linker
                  .downcallHandle(
                      linker.defaultLookup().findOrThrow("mallinfo2"),
                      FunctionDescriptor.of(fields))
                  .invoke(arena);
      // The fields hblkhd and uordblks.
      return info.getAtIndex(JAVA_LONG, 4) + info.getAtIndex(JAVA_LONG, 7);
    }
  }
}

package conclave.etcd;

import conclave.etcd.host.CallObserver;
import conclave.etcd.host.EtcdHost;
import conclave.etcd.host.EtcdOptions;
import conclave.etcd.host.MemberChange;
import conclave.etcd.host.PortSecurity;
import conclave.harness.ChildServer;
import conclave.harness.Command;
import conclave.harness.EtcdCommand;
import conclave.harness.MemberPorts;
import conclave.http.SocketShare;
import conclave.protocol.security.Subjects;
import conclave.replica.admission.Admission;
import conclave.replica.admission.ConnectionThrottle;
import conclave.replica.admission.ServerLimits;
import conclave.state.ClientQuotas;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;

/** A server of the API on a free loopback port. */
public interface TestServer extends AutoCloseable {

  int port();

  @Override
  void close();

  /** Conclave's port before a keyspace in memory. */
  static TestServer conclave(MemoryKeyspace keyspace, EtcdOptions options) throws IOException {
    return conclave(keyspace, options, null);
  }

  /** Conclave's port, with TLS unless {@code tls} is null. */
  static TestServer conclave(MemoryKeyspace keyspace, EtcdOptions options, SslContext tls)
      throws IOException {
    return conclave(keyspace, options, tls, SocketShare.unlimited());
  }

  static TestServer conclave(
      MemoryKeyspace keyspace, EtcdOptions options, SslContext tls, SocketShare descriptors)
      throws IOException {
    MultiThreadIoEventLoopGroup eventLoops =
        new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
    EtcdServer server =
        new EtcdServer(
            keyspace,
            options,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            tls == null ? null : (allocator, client) -> tls.newHandler(allocator),
            eventLoops,
            NioServerSocketChannel.class,
            descriptors,
            hostWithCommonNames());
    return server(
        server.address().getPort(),
        () -> {
          server.close();
          eventLoops.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
          keyspace.close();
        });
  }

  /** Names users as a server with the default settings does. */
  static EtcdHost hostWithCommonNames() {
    PortSecurity security =
        new PortSecurity(
            false,
            tls -> {
              try {
                return Subjects.commonName(tls.engine().getSession().getPeerPrincipal());
              } catch (SSLPeerUnverifiedException withoutCertificate) {
                return "";
              }
            },
            null);
    return new EtcdHost(
        text -> {},
        (change, user) ->
            CompletableFuture.completedStage(new MemberChange.Refused("the members are fixed")),
        new Admission(ServerLimits.of(ConnectionThrottle.Settings.OFF), () -> 0),
        () -> ClientQuotas.NONE,
        Long.MAX_VALUE,
        security,
        null,
        new CallObserver() {},
        routes -> {});
  }

  /** Whether the version is installed whose behaviour is expected. */
  static boolean isEtcdInstalled() {
    Command version = Command.of("etcd", "--version");
    return version.succeeds() && version.run().out().contains("etcd Version: 3.4.");
  }

  /**
   * etcd itself, which is the reference. Returns when it serves clients.
   *
   * @param flags with {@code --cert-file}, the port has TLS
   */
  static TestServer etcd(Path directory, String... flags) throws IOException {
    return etcdFrom(null, directory, flags);
  }

  /** Like {@link #etcd}, restored from a snapshot unless that is null. */
  static TestServer etcdFrom(Path snapshot, Path directory, String... flags) throws IOException {
    MemberPorts ports = MemberPorts.free();
    ChildServer etcd = new ChildServer(directory.resolve("etcd-" + ports.client()), ports.client());
    if (snapshot != null) {
      EtcdCommand.restore(snapshot, ports, etcd.dataDirectory());
    }
    String scheme = String.join(" ", flags).contains("--cert-file") ? "https" : "http";
    etcd.start(
        EtcdCommand.of(List.of(ports), 1, etcd.dataDirectory(), scheme).with(List.of(flags)));
    etcd.awaitServing(() -> etcd.log().contains("ready to serve client requests"));
    return server(etcd.port(), etcd::close);
  }

  private static TestServer server(int port, Runnable close) {
    return new TestServer() {
      @Override
      public int port() {
        return port;
      }

      @Override
      public void close() {
        close.run();
      }
    };
  }
}

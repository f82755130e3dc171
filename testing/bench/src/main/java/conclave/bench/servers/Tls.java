package conclave.bench.servers;

import conclave.harness.Certificates;
import conclave.harness.Command;
import conclave.harness.EtcdCommand;
import conclave.harness.FreePorts;
import conclave.harness.MemberPorts;
import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;

/** TLS for an ensemble, whose members and clients share an RSA key of 2048 bits. */
public final class Tls {
  /** The connections with TLS. Clients get a second port for it. */
  public enum Use {
    MEMBERS,
    /** Clients have no certificate, because their signatures would make a herd itself slow. */
    ZOOKEEPER_CLIENTS,
    ETCD_CLIENTS,
    /** The members and the clients, all with certificates. */
    ALL_OF_ZOOKEEPER,
    ALL_OF_ETCD;

    boolean isForAll() {
      return this == ALL_OF_ZOOKEEPER || this == ALL_OF_ETCD;
    }

    private boolean isForMembers() {
      return this == MEMBERS || isForAll();
    }

    private boolean isForEtcdClients() {
      return this == ETCD_CLIENTS || this == ALL_OF_ETCD;
    }
  }

  private static final ApplicationProtocolConfig ONLY_HTTP_2 =
      new ApplicationProtocolConfig(
          ApplicationProtocolConfig.Protocol.ALPN,
          ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
          ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
          "h2");

  private final Use use;
  private final Path key;
  private final Path certificate;
  private final KeyManagerFactory keys;
  private final TrustManagerFactory trust;
  private final SSLContext context;
  private final List<InetSocketAddress> addresses;

  /** Creates the key and its certificate in a directory. */
  public Tls(Use use, Path directory, int members) throws IOException {
    this.use = use;
    addresses =
        Stream.generate(() -> new InetSocketAddress("127.0.0.1", FreePorts.next()))
            .limit(members)
            .toList();
    Path file = Certificates.rsaKeyStore(directory.resolve("key.p12"), "CN=bench", "ip:127.0.0.1");
    try {
      key = Certificates.toPem(file, directory.resolve("key.pem"));
      certificate = Certificates.toPemCertificate(file, directory.resolve("certificate.pem"));
      KeyStore store = Certificates.load(file);
      keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(store, Certificates.PASSWORD.toCharArray());
      trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  /** The members' ports for clients with TLS. */
  public List<InetSocketAddress> addresses() {
    return addresses;
  }

  /** Returns the address at which a member gets the load. */
  InetSocketAddress forLoad(int id, InetSocketAddress plain) {
    return use.isForAll() ? new TlsAddress(addresses.get(id - 1), this) : plain;
  }

  /**
   * Returns a client's engine that makes a full handshake: without a peer's name, it can't resume.
   */
  public SSLEngine newEngine() {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    if (use.isForEtcdClients()) {
      parameters.setApplicationProtocols(new String[] {"h2"});
    }
    engine.setSSLParameters(parameters);
    return engine;
  }

  /**
   * Returns a context for a herd, with BoringSSL if it can be loaded. With the JDK, a thousand
   * handshakes would delay the herd's own heartbeats by seconds.
   */
  public SslContext newHerdContext(boolean isClient) throws SSLException {
    SslContextBuilder builder =
        isClient
            ? SslContextBuilder.forClient()
                .trustManager(trust)
                .endpointIdentificationAlgorithm(null)
            : SslContextBuilder.forServer(keys);
    return builder.applicationProtocolConfig(use.isForEtcdClients() ? ONLY_HTTP_2 : null).build();
  }

  /** Returns what a client with gRPC's library needs. */
  public ChannelCredentials credentials() {
    return TlsChannelCredentials.newBuilder()
        .keyManager(keys.getKeyManagers())
        .trustManager(trust.getTrustManagers())
        .build();
  }

  /** Returns what kube-apiserver needs. */
  public String[] kubernetesFlags() {
    return new String[] {
      "--etcd-cafile=" + certificate, "--etcd-certfile=" + certificate, "--etcd-keyfile=" + key
    };
  }

  /** Adds TLS to the lines of a member's {@code zoo.cfg}. */
  void configure(int id, List<String> lines) {
    if (use.isForMembers() && addresses.size() > 1) {
      addStores("ssl.quorum.", "need", lines);
      lines.add("sslQuorum=true");
    }
    if (use != Use.MEMBERS) {
      addStores("ssl.", use.isForAll() ? "need" : "none", lines);
    }
    if (use.isForEtcdClients()) {
      lines.replaceAll(line ->
          line.replaceFirst("^etcdClientPort=(.*)", "etcdClientUrls=" + clientUrls(id, "$1")));
    } else if (use != Use.MEMBERS) {
      lines.add("serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory");
      lines.add("secureClientPortAddress=127.0.0.1");
      lines.add("secureClientPort=" + addresses.get(id - 1).getPort());
    }
  }

  private void addStores(String prefix, String clientAuth, List<String> lines) {
    lines.add(prefix + "keyStore.location=" + key);
    lines.add(prefix + "trustStore.location=" + certificate);
    lines.add(prefix + "clientAuth=" + clientAuth);
  }

  Command etcd(List<MemberPorts> ports, int id, Path data) {
    Command command =
        EtcdCommand.of(ports, id, data, "http", use.isForMembers() ? "https" : "http");
    if (use.isForMembers()) {
      command = withFiles(command, "--peer-", true);
    }
    if (use.isForEtcdClients()) {
      String urls = clientUrls(id, Integer.toString(ports.get(id - 1).client()));
      command = withFiles(command, "--", use.isForAll()).with("--listen-client-urls=" + urls);
    }
    return command;
  }

  private Command withFiles(Command etcd, String prefix, boolean needsCertificates) {
    Command command = etcd.with(prefix + "key-file=" + key, prefix + "cert-file=" + certificate);
    return needsCertificates
        ? command.with(prefix + "trusted-ca-file=" + certificate, prefix + "client-cert-auth")
        : command;
  }

  private String clientUrls(int id, String plainPort) {
    return "http://127.0.0.1:"
        + plainPort
        + ",https://127.0.0.1:"
        + addresses.get(id - 1).getPort();
  }
}

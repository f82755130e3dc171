package conclave.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.harness.Await;
import conclave.harness.Certificates;
import conclave.protocol.Id;
import conclave.replica.ExpiryPause;
import conclave.server.auth.CertificateVerdict.Admitted;
import conclave.server.config.ServerConfig;
import conclave.server.config.ZooCfg;
import conclave.server.names.MockNames;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the TLS handlers of a client port in a small server, with the JDK's TLS sockets as clients.
 */
@ParameterizedClass
@ValueSource(strings = {"auto", "JDK"})
class ClientTlsTest {
  @Parameter private String provider;

  private static final int TIMEOUT_MS = 10_000;

  @TempDir private Path dir;
  private static Path serverKeys;
  private static Path annKeys;
  private static Path eveKeys;
  private static Path trust;

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final List<ClientTls> opened = new ArrayList<>();

  @BeforeAll
  static void makeCertificates(@TempDir Path dir) throws Exception {
    serverKeys = Certificates.keyStore(dir.resolve("server.p12"), "CN=server", "dns:localhost");
    annKeys = Certificates.keyStore(dir.resolve("ann.p12"), "CN=ann,O=acme", "ip:127.0.0.1");
    eveKeys = Certificates.keyStore(dir.resolve("eve.p12"), "CN=eve", "dns:eve.example.org");
    trust = Certificates.trusting(dir.resolve("trust.jks"), "JKS", annKeys);
  }

  @AfterEach
  void stop() {
    opened.forEach(ClientTls::close);
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private ServerConfig config(Map<String, Object> options) throws Exception {
    StringBuilder text = new StringBuilder("dataDir=/d\nsecureClientPort=0\n");
    text.append("ssl.sslProvider=").append(provider).append('\n');
    options.forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
    return ZooCfg.parse(text.toString(), Map.of());
  }

  private static Map<String, Object> with(Map<String, Object> options, Map<String, Object> more) {
    Map<String, Object> all = new java.util.HashMap<>(options);
    all.putAll(more);
    return all;
  }

  private static Map<String, Object> usual() {
    return Map.of(
        "ssl.keyStore.location",
        serverKeys,
        "ssl.keyStore.password",
        Certificates.PASSWORD,
        "ssl.trustStore.location",
        trust,
        "ssl.trustStore.password",
        Certificates.PASSWORD);
  }

  private ClientTls open(Map<String, Object> options) throws Exception {
    ClientTls tls = new ClientTls(config(options).clientTls());
    opened.add(tls);
    return tls;
  }

  /** Starts a server that answers a client's first bytes with its ids. */
  private int serve(ClientTls tls, boolean detect) throws Exception {
    Channel channel =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel connection) {
                    InetSocketAddress remote = connection.remoteAddress();
                    Answerer answerer = new Answerer();
                    if (detect) {
                      connection
                          .pipeline()
                          .addLast(tls.newDetector(remote, handler -> answerer.handler = handler));
                    } else {
                      answerer.handler = tls.newHandler(connection.alloc(), remote);
                      connection.pipeline().addLast(answerer.handler);
                    }
                    connection.pipeline().addLast(answerer);
                  }
                })
            .bind(InetAddress.getLoopbackAddress(), 0)
            .sync()
            .channel();
    return ((InetSocketAddress) channel.localAddress()).getPort();
  }

  private static final class Answerer extends ChannelInboundHandlerAdapter {
    private SslHandler handler;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ((ByteBuf) message).release();
      List<Id> ids = Admitted.at(handler).ids();
      String answer = (handler == null ? "plain" : "tls") + " " + ids;
      context.writeAndFlush(Unpooled.copiedBuffer(answer, StandardCharsets.UTF_8));
      context.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }
  }

  private static String ask(Socket socket) throws IOException {
    try (socket) {
      socket.setSoTimeout(TIMEOUT_MS);
      socket.getOutputStream().write("????????".getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static String askPlain(int port) throws IOException {
    return ask(new Socket(InetAddress.getLoopbackAddress(), port));
  }

  private static String askTls(int port, Path keys, String... protocols)
      throws IOException, GeneralSecurityException {
    SSLSocket socket =
        (SSLSocket)
            clientContext(keys)
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), port);
    if (protocols.length > 0) {
      socket.setEnabledProtocols(protocols);
    }
    return ask(socket);
  }

  private static SSLContext clientContext(Path keys) throws IOException, GeneralSecurityException {
    KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
    if (keys == null) {
      KeyStore none = KeyStore.getInstance("PKCS12");
      none.load(null, null);
      factory.init(none, new char[0]);
    } else {
      factory.init(Certificates.load(keys), Certificates.PASSWORD.toCharArray());
    }
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(factory.getKeyManagers(), new TrustManager[] {new TrustTheServer()}, null);
    return context;
  }

  private static final class TrustTheServer implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) {
      assertThat(chain[0].getSubjectX500Principal().getName()).isIn("CN=server", "CN=renewed");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  private static void assertRefused(ThrowingAsk ask) {
    try {
      assertThat(ask.ask()).isEmpty();
    } catch (IOException e) {
      // A failed handshake or a closed connection: both mean that the client was refused.
      assertThat(e).isNotNull();
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  private interface ThrowingAsk {
    String ask() throws IOException, GeneralSecurityException;
  }

  @Test
  void trustedCertificateProvidesAnId() throws Exception {
    int port = serve(open(usual()), false);

    assertThat(askTls(port, annKeys)).isEqualTo("tls " + List.of(new Id("x509", "CN=ann,O=acme")));
  }

  @Test
  void clientsWithUntrustedOrMissingCertificatesAreRefused() throws Exception {
    int port = serve(open(usual()), false);

    assertRefused(() -> askTls(port, eveKeys));
    assertRefused(() -> askTls(port, null));
    assertRefused(() -> askPlain(port));
  }

  @ParameterizedTest
  @CsvSource({"want", "none"})
  void certificateIsOptionalWithClientAuthWant(String clientAuth) throws Exception {
    int port = serve(open(with(usual(), Map.of("ssl.clientAuth", clientAuth))), false);

    assertThat(askTls(port, null)).isEqualTo("tls []");
  }

  /** As in ZooKeeper 3.8 and 3.9, because older clients support only TLS 1.2. */
  @Test
  void allProtocolsOfTheJvmAreEnabledByDefault() throws Exception {
    int usual = serve(open(usual()), false);
    int all = serve(open(with(usual(), Map.of("ssl.protocol", "TLS"))), false);
    int older = serve(open(with(usual(), Map.of("ssl.protocol", "TLSv1.2"))), false);
    int newer = serve(open(with(usual(), Map.of("ssl.enabledProtocols", "TLSv1.3"))), false);

    for (int port : new int[] {usual, all}) {
      assertThat(askTls(port, annKeys, "TLSv1.2")).startsWith("tls ");
      assertThat(askTls(port, annKeys, "TLSv1.3")).startsWith("tls ");
      assertRefused(() -> askTls(port, annKeys, "TLSv1.1"));
    }
    assertRefused(() -> askTls(older, annKeys, "TLSv1.3"));
    assertRefused(() -> askTls(newer, annKeys, "TLSv1.2"));
    assertOpenFails(with(usual(), Map.of("ssl.protocol", "TLSv1.1")), "disabled in this JVM");
  }

  @Test
  void clientCannotRenegotiate() throws Exception {
    int port = serve(open(usual()), false);

    SSLSocket socket =
        (SSLSocket)
            clientContext(annKeys)
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), port);
    socket.setEnabledProtocols(new String[] {"TLSv1.2"});
    socket.startHandshake();
    assertRefused(() -> {
      socket.startHandshake();
      return ask(socket);
    });
  }

  @Test
  void cipherSuitesCanBeChosen() throws Exception {
    int port =
        serve(open(with(usual(), Map.of("ssl.ciphersuites", "TLS_AES_256_GCM_SHA384"))), false);

    try (SSLSocket socket =
        (SSLSocket)
            clientContext(annKeys)
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), port)) {
      socket.startHandshake();
      assertThat(socket.getSession().getCipherSuite()).isEqualTo("TLS_AES_256_GCM_SHA384");
    }
  }

  @Test
  void clientsAddressMustMatchItsCertificateIfEnabled() throws Exception {
    Path both = Certificates.trusting(dir.resolve("both.p12"), "PKCS12", annKeys, eveKeys);
    Map<String, Object> checking =
        with(
            usual(),
            Map.of("ssl.clientHostnameVerification", true, "ssl.trustStore.location", both));
    int port = serve(open(checking), false);
    int unchecked = serve(open(with(checking, Map.of("ssl.hostnameVerification", false))), false);

    assertThat(askTls(port, annKeys)).contains("CN=ann");
    assertRefused(() -> askTls(port, eveKeys));
    assertThat(askTls(unchecked, eveKeys)).contains("CN=eve");
  }

  @Test
  void lookUpThatHangsBlocksNoOtherClient() throws Exception {
    Path both = Certificates.trusting(dir.resolve("hanging.jks"), "JKS", annKeys, eveKeys);
    Map<String, Object> options =
        Map.of(
            "ssl.trustStore.location", both,
            "ssl.clientHostnameVerification", true,
            "ssl.allowReverseDnsLookup", true);
    MockNames names = new MockNames().putName("127.0.0.1", "eve.example.org");
    ClientTls tls = new ClientTls(config(with(usual(), options)).clientTls(), names);
    opened.add(tls);
    int port = serve(tls, false);
    names.hang();
    try (SSLSocket impatient =
        (SSLSocket) clientContext(eveKeys).getSocketFactory().createSocket("127.0.0.1", port)) {
      impatient.startHandshake();
      Await.until("the look-up", names::isAsked);
      impatient.setSoLinger(true, 0);
    }
    try {
      assertThat(askTls(port, annKeys)).contains("CN=ann");
    } finally {
      names.heal();
    }
    assertThat(askTls(port, eveKeys)).contains("CN=eve");
  }

  @Test
  void portUnificationAcceptsTlsAndPlainConnections() throws Exception {
    int port = serve(open(with(usual(), Map.of("client.portUnification", true))), true);

    assertThat(askPlain(port)).isEqualTo("plain []");
    assertThat(askTls(port, annKeys)).contains("CN=ann");
  }

  @Test
  void pemAndJksStoresAndPasswordFilesAreSupported() throws Exception {
    Path keyPem = Certificates.toPem(serverKeys, dir.resolve("server.pem"));
    Path trustPem = Certificates.toPemCertificate(annKeys, dir.resolve("trust.pem"));
    Path jks = Certificates.toJks(serverKeys, dir.resolve("server.keys"));
    Path password = Files.writeString(dir.resolve("password"), Certificates.PASSWORD + "\n");
    int pem =
        serve(
            open(Map.of("ssl.keyStore.location", keyPem, "ssl.trustStore.location", trustPem)),
            false);
    int typed =
        serve(
            open(
                Map.of(
                    "ssl.keyStore.location",
                    jks,
                    "ssl.keyStore.type",
                    "jks",
                    "ssl.keyStore.password",
                    "wrong, the file wins",
                    "ssl.keyStore.passwordPath",
                    password,
                    "ssl.trustStore.location",
                    trust,
                    "ssl.trustStore.password",
                    Certificates.PASSWORD)),
            false);

    assertThat(askTls(pem, annKeys)).contains("CN=ann");
    assertThat(askTls(typed, annKeys)).contains("CN=ann");
  }

  @Test
  void errorsNameTheUnusableStore() throws Exception {
    Path garbage = Files.writeString(dir.resolve("garbage.pem"), "nothing");
    Path noType = Files.copy(serverKeys, dir.resolve("server.store"));

    assertOpenFails(Map.of(), "ssl.keyStore.location");
    assertOpenFails(Map.of("ssl.keyStore.location", dir.resolve("none.p12")), "none.p12");
    assertOpenFails(
        Map.of("ssl.keyStore.location", serverKeys, "ssl.keyStore.password", "wrong"),
        "server.p12");
    assertOpenFails(Map.of("ssl.keyStore.location", garbage), "garbage.pem");
    assertOpenFails(Map.of("ssl.keyStore.location", noType), "it needs a password");
    assertOpenFails(
        with(usual(), Map.of("ssl.keyStore.passwordPath", dir.resolve("nopass"))), "nopass");
    assertOpenFails(with(usual(), Map.of("ssl.keyStore.type", "BCFKS")), "BCFKS");
  }

  @Test
  void unusableKeyStoresAreRefusedAtStartup() throws Exception {
    Path pem = Certificates.toPem(serverKeys, dir.resolve("whole.pem"));
    String text = Files.readString(pem);
    int certificateAt = text.indexOf("-----BEGIN CERTIFICATE");
    String key = text.substring(0, certificateAt);
    String certificate = text.substring(certificateAt);
    String other =
        Files.readString(Certificates.toPemCertificate(annKeys, dir.resolve("other.pem")));
    Path empty = Files.write(dir.resolve("empty.p12"), new byte[0]);

    assertKeysFail("no-key.pem", certificate, "it contains no private key");
    assertKeysFail("no-certificate.pem", key, "it contains no certificate");
    assertKeysFail("mixed.pem", key + other, "matches none of its certificates");
    assertKeysFail("old.pem", text.replace("PRIVATE", "DSA PRIVATE"), "openssl pkcs8 -topk8");
    assertOpenFails(Map.of("ssl.keyStore.location", serverKeys), "it needs a password");
    assertOpenFails(with(usual(), Map.of("ssl.keyStore.password", "no")), ".password is wrong");
    assertOpenFails(
        with(usual(), Map.of("ssl.keyStore.location", trust)), "it contains no private key with");
    assertOpenFails(with(usual(), Map.of("ssl.keyStore.location", empty)), "the file is empty");
  }

  @Test
  void unusableTrustStoresAreRefusedAtStartup() throws Exception {
    Path garbage = Files.writeString(dir.resolve("no-certificates.pem"), "nothing");
    for (Path file : List.of(dir.resolve("none.p12"), dir, garbage, serverKeys)) {
      assertOpenFails(
          with(usual(), Map.of("ssl.trustStore.location", file)),
          "ssl.trustStore.location=" + file);
    }
    assertOpenFails(with(usual(), Map.of("ssl.trustStore.password", "no")), "ssl.trustStore");
  }

  private void assertKeysFail(String name, String text, String reason) throws IOException {
    Path file = Files.writeString(dir.resolve(name), text);
    assertOpenFails(with(usual(), Map.of("ssl.keyStore.location", file)), reason);
  }

  /** With other text and other certificates before the right one, and an unnecessary password. */
  @Test
  void pemFileEntriesMayBeInAnyOrder() throws Exception {
    String whole = Files.readString(Certificates.toPem(serverKeys, dir.resolve("ordered.pem")));
    String other =
        Files.readString(Certificates.toPemCertificate(annKeys, dir.resolve("another.pem")));
    int certificateAt = whole.indexOf("-----BEGIN CERTIFICATE");
    Path file =
        Files.writeString(
            dir.resolve("any-order.pem"),
            "Certificate:\r\n    Data:\r\n"
                + (other + whole.substring(certificateAt) + whole.substring(0, certificateAt))
                    .replace("\n", "\r\n"));
    int port = serve(open(with(usual(), Map.of("ssl.keyStore.location", file))), false);
    assertThat(serverName(port)).isEqualTo("CN=server");
  }

  @Test
  void encryptedPemKeyIsDecrypted() throws Exception {
    KeyStore keys = Certificates.load(serverKeys);
    String scheme = "PBEWithHmacSHA256AndAES_256";
    Cipher cipher = Cipher.getInstance(scheme);
    cipher.init(
        Cipher.ENCRYPT_MODE,
        SecretKeyFactory.getInstance(scheme)
            .generateSecret(new PBEKeySpec("secret".toCharArray())));
    byte[] plain = keys.getKey("key", Certificates.PASSWORD.toCharArray()).getEncoded();
    AlgorithmParameters parameters = AlgorithmParameters.getInstance("PBES2");
    parameters.init(cipher.getParameters().getEncoded());
    byte[] encrypted = new EncryptedPrivateKeyInfo(parameters, cipher.doFinal(plain)).getEncoded();
    Path file =
        Files.writeString(
            dir.resolve("encrypted.pem"),
            "-----BEGIN ENCRYPTED PRIVATE KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(encrypted)
                + "\n-----END ENCRYPTED PRIVATE KEY-----\n"
                + Files.readString(
                    Certificates.toPemCertificate(serverKeys, dir.resolve("certificate.pem"))));
    Map<String, Object> options = with(usual(), Map.of("ssl.keyStore.location", file));

    int port = serve(open(with(options, Map.of("ssl.keyStore.password", "secret"))), false);
    assertThat(serverName(port)).isEqualTo("CN=server");
    assertOpenFails(options, "cannot be decrypted with the store's .password");
    assertOpenFails(
        with(options, Map.of("ssl.keyStore.password", "")), "its private key is encrypted");
  }

  private void assertOpenFails(Map<String, Object> options, String text) {
    assertThatThrownBy(() -> open(with(Map.of("ssl.clientAuth", "none"), options)))
        .isInstanceOf(TlsException.class)
        .hasMessageContaining(text);
  }

  @Test
  void changedStoresAreReloadedUnlessTheyAreDamaged() throws Exception {
    Path keys = Files.copy(serverKeys, dir.resolve("changing.p12"));
    Path renewed = Certificates.keyStore(dir.resolve("renewed.p12"), "CN=renewed", "");
    ClientTls tls =
        new ClientTls(
            config(with(usual(), Map.of("ssl.keyStore.location", keys, "client.certReload", true)))
                .clientTls());
    opened.add(tls);
    int port = serve(tls, false);
    assertThat(serverName(port)).isEqualTo("CN=server");

    replace(keys, Files.readAllBytes(renewed), 1);
    tls.context.reloadIfChanged();
    assertThat(serverName(port)).isEqualTo("CN=renewed");

    replace(keys, new byte[] {1, 2, 3}, 2);
    tls.context.reloadIfChanged();
    assertThat(serverName(port)).isEqualTo("CN=renewed");
  }

  @Test
  void aSecretIsReloadedWhenItsLinkedFolderIsReplaced() throws Exception {
    Path secret = Files.createDirectory(dir.resolve("secret"));
    for (String name : List.of("tls.key", "tls.crt")) {
      Files.createSymbolicLink(secret.resolve(name), Path.of("..data", name));
    }
    publish(secret, serverKeys);
    ClientTls tls = open(with(usual(), Map.of("ssl.keyStore.location", secret.resolve("tls.key"))));
    int port = serve(tls, false);
    assertThat(serverName(port)).isEqualTo("CN=server");

    Path renewed = Certificates.keyStore(dir.resolve("linked.p12"), "CN=renewed", "");
    publish(secret, renewed);
    tls.context.reloadIfChanged();

    assertThat(serverName(port)).isEqualTo("CN=renewed");
    assertThat(tls.certificateExpiry())
        .isEqualTo(
            ((X509Certificate) Certificates.load(renewed).getCertificate("key"))
                .getNotAfter()
                .toInstant());
  }

  /** Replaces the files as a kubelet does, but with unchanged times. */
  private static void publish(Path secret, Path keys) throws Exception {
    Path folder = Files.createTempDirectory(secret, "..version");
    Path key = Certificates.toPem(keys, folder.resolve("tls.key"));
    Files.writeString(key, Files.readString(key).split("-----BEGIN CERTIFICATE")[0]);
    for (Path file : List.of(key, Certificates.toPemCertificate(keys, folder.resolve("tls.crt")))) {
      Files.setLastModifiedTime(file, FileTime.fromMillis(0));
    }
    Files.move(
        Files.createSymbolicLink(secret.resolve("..new"), folder),
        secret.resolve("..data"),
        StandardCopyOption.ATOMIC_MOVE);
  }

  /** A store and its password file can't be replaced at the same moment. */
  @Test
  void storeIsReloadedAfterItsPasswordFileChanges() throws Exception {
    Path keys = Files.copy(serverKeys, dir.resolve("rekeyed.p12"));
    Path password = Files.writeString(dir.resolve("rekeyed.password"), Certificates.PASSWORD);
    KeyStore renewed =
        Certificates.load(Certificates.keyStore(dir.resolve("next.p12"), "CN=renewed", ""));
    char[] old = Certificates.PASSWORD.toCharArray();
    char[] next = "next-password".toCharArray();
    renewed.setKeyEntry(
        "key", renewed.getKey("key", old), next, renewed.getCertificateChain("key"));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    renewed.store(bytes, next);
    ClientTls tls =
        new ClientTls(
            config(
                    with(
                        usual(),
                        Map.of(
                            "ssl.keyStore.location",
                            keys,
                            "ssl.keyStore.passwordPath",
                            password,
                            "client.certReload",
                            true)))
                .clientTls());
    opened.add(tls);
    int port = serve(tls, false);

    replace(keys, bytes.toByteArray(), 1);
    tls.context.reloadIfChanged();
    assertThat(serverName(port)).isEqualTo("CN=server");
    replace(password, "next-password".getBytes(StandardCharsets.UTF_8), 1);
    tls.context.reloadIfChanged();
    assertThat(serverName(port)).isEqualTo("CN=renewed");
  }

  private static void replace(Path file, byte[] content, int age) throws IOException {
    Files.write(file, content);
    Files.setLastModifiedTime(
        file, FileTime.fromMillis(Files.getLastModifiedTime(file).toMillis() + age * 5000L));
  }

  private static String serverName(int port) throws IOException, GeneralSecurityException {
    try (SSLSocket socket =
        (SSLSocket)
            clientContext(annKeys)
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(TIMEOUT_MS);
      socket.startHandshake();
      X509Certificate certificate = (X509Certificate) socket.getSession().getPeerCertificates()[0];
      return certificate.getSubjectX500Principal().getName();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "zk.example.org, zk.example.org, true", "ZK.example.ORG, zk.EXAMPLE.org, true",
        "*.example.org, zk.example.org, true",
    "*.example.org, a.zk.example.org, false", "*.example.org, example.org, false",
        "*.org, example.org, true",
    "zk.example.org, zk.example.com, false", "zk-*.example.org, zk-3.example.org, true",
        "zk-*.example.org, db-3.example.org, false",
    "zk-*-zk.org, zk-zk.org, false", "zk.example.org., zk.example.org, true"
  })
  void hostNamesMatchPatterns(String pattern, String host, boolean expected) {
    assertThat(CertificateNames.matches(pattern, host)).isEqualTo(expected);
  }

  @Test
  void namesOfCertificatesAreListed() throws Exception {
    X509Certificate ann = (X509Certificate) Certificates.load(annKeys).getCertificate("key");
    X509Certificate eve = (X509Certificate) Certificates.load(eveKeys).getCertificate("key");
    Path old = Certificates.keyStore(dir.resolve("old.p12"), "CN=10.0.0.1", "");
    X509Certificate withoutAlternatives =
        (X509Certificate) Certificates.load(old).getCertificate("key");

    byte[] loopback = {127, 0, 0, 1};

    assertThat(CertificateNames.hasAddress(ann, loopback)).isTrue();
    assertThat(CertificateNames.hasHost(ann, "ann")).isFalse();
    assertThat(CertificateNames.hasHost(eve, "eve.example.org")).isTrue();
    assertThat(CertificateNames.hasAddress(eve, loopback)).isFalse();
    assertThat(CertificateNames.hasAddress(withoutAlternatives, new byte[] {10, 0, 0, 1})).isTrue();
    assertThat(CertificateNames.hasHost(withoutAlternatives, "other")).isFalse();
  }

  @Test
  @Tag("full")
  void aWaitInTheKernelsBacklogIsADelayButASilentClientIsNot() throws Exception {
    ClientTls tls = open(usual());
    AtomicInteger delays = new AtomicInteger();
    tls.onDelayedHandshakes(delays::incrementAndGet);
    BlockingQueue<Integer> delaysAtAccept = new LinkedBlockingQueue<>();
    EventLoopGroup epoll = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    try {
      Channel listener =
          new ServerBootstrap()
              .group(epoll)
              .channel(EpollServerSocketChannel.class)
              .childHandler(
                  new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel each) {
                      each.pipeline().addLast(tls.newHandler(each.alloc(), each.remoteAddress()));
                      delaysAtAccept.add(delays.get());
                    }
                  })
              .bind(InetAddress.getLoopbackAddress(), 0)
              .sync()
              .channel();
      int port = ((InetSocketAddress) listener.localAddress()).getPort();
      try (Socket silent = new Socket(InetAddress.getLoopbackAddress(), port)) {
        int before = delaysAtAccept.take();
        epoll.submit(() -> listener.config().setAutoRead(false)).sync();
        try (Socket waiting = new Socket(InetAddress.getLoopbackAddress(), port)) {
          epoll.schedule(
              () -> listener.config().setAutoRead(true),
              ExpiryPause.LATE_MS + 50,
              TimeUnit.MILLISECONDS);

          assertThat(delaysAtAccept.take()).isEqualTo(before + 1);
        }
      }
    } finally {
      epoll.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }
}

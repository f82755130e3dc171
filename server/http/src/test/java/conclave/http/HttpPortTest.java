package conclave.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpPortTest {
  private static final String CLOSE = "Connection: close\r\n";

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final PageThread thread = new PageThread(Thread::new);
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final BlockingQueue<Exchange> streams = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final Routes routes =
      new Routes(Page.NOT_FOUND, Page.WRONG_METHOD)
          .forbid(request -> !request.headers("origin").isEmpty(), Page.FORBIDDEN)
          .add(Routes.POST, "/echo"::equals, it -> it.respond(text("[" + it.takeBody() + "]")))
          .add(Routes.READ, "/query"::equals, thread.running(it -> text(it.parameters())))
          .add(Routes.GET, "/stream"::equals, this::stream);
  private HttpPort port;

  private static Page text(Object text) {
    return Page.plain(200, text.toString());
  }

  private void stream(Exchange exchange) {
    exchange.listen(
        new Exchange.Listener() {
          @Override
          public void onWritabilityChanged() {}

          @Override
          public void onClosed() {
            events.add("closed");
          }
        });
    exchange.beginStream("text/plain");
    exchange.sendChunk("first");
    streams.add(exchange);
  }

  private HttpPort open(HttpLimits limits, int number) throws IOException {
    port =
        new HttpPort(
            new ServerBootstrap().group(loop).channel(NioServerSocketChannel.class),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), number),
            routes,
            new HttpPort.Options(limits, null));
    opened.add(port);
    return port;
  }

  private void open(HttpLimits limits) throws IOException {
    open(limits, 0);
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
    thread.close();
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private Socket connect(String first) throws IOException {
    Socket socket = new Socket(port.address().getAddress(), port.address().getPort());
    opened.add(socket);
    socket.setSoTimeout(60_000);
    send(socket, first);
    return socket;
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String readToEnd(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static void readUpTo(Socket socket, String end) throws IOException {
    StringBuilder read = new StringBuilder();
    while (!read.toString().endsWith(end)) {
      int next = socket.getInputStream().read();
      assertThat(next).as("after %s", read).isNotNegative();
      read.append((char) next);
    }
  }

  private static String request(String methodAndPath, String headers) {
    return methodAndPath + " HTTP/1.1\r\n" + headers + "\r\n";
  }

  private static String post(String path, String headers, String body) {
    int length = body.getBytes(StandardCharsets.UTF_8).length;
    return request("POST " + path, headers + "Content-Length: " + length + "\r\n") + body;
  }

  private String answerTo(String requests) throws IOException {
    return readToEnd(connect(requests));
  }

  /** The thread that closed the port first may already be ending the event loop. */
  @Test
  void closingAgainNeedsNoEventLoop() throws Exception {
    open(HttpLimits.DEFAULT);
    port.close();
    Semaphore resumed = new Semaphore(0);
    loop.execute(resumed::acquireUninterruptibly);

    try {
      assertThat(CompletableFuture.runAsync(port::close)).succeedsWithin(Duration.ofSeconds(20));
    } finally {
      resumed.release();
    }
  }

  @Test
  void requestsAreRoutedByPathAndMethod() throws Exception {
    open(HttpLimits.DEFAULT);

    assertThat(answerTo(post("/echo", CLOSE, "é"))).startsWith("HTTP/1.1 200").endsWith("[é]");
    assertThat(answerTo(request("GET /query?a=1%202&a=3", CLOSE))).endsWith("{a=1 2}");
    assertThat(answerTo(request("HEAD /query", CLOSE))).contains(" 200 ").endsWith("\r\n\r\n");
    assertThat(answerTo(request("GET /echo", CLOSE))).startsWith("HTTP/1.1 405");
    assertThat(answerTo(request("GET /other", CLOSE))).startsWith("HTTP/1.1 404");
    assertThat(answerTo(post("/echo", CLOSE + "Origin: x\r\n", ""))).startsWith("HTTP/1.1 403");
    assertThat(answerTo(request("GET /%zz", ""))).startsWith("HTTP/1.1 400");
    assertThat(answerTo(request("POST /echo", "Content-Length: x\r\n"))).startsWith("HTTP/1.1 400");
  }

  @Test
  void failingHandlerCausesStatus500() throws Exception {
    routes
        .add(Routes.GET, "/direct"::equals, exchange -> Integer.parseInt("x"))
        .add(Routes.GET, "/later"::equals, thread.running(request -> text(Integer.parseInt("x"))));
    open(HttpLimits.DEFAULT);

    assertThat(answerTo(request("GET /direct", CLOSE))).startsWith("HTTP/1.1 500");
    assertThat(answerTo(request("GET /later", CLOSE))).startsWith("HTTP/1.1 500");
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() throws Exception {
    open(HttpLimits.DEFAULT);
    StringBuilder requests = new StringBuilder();
    List<String> answers = new ArrayList<>();
    // Netty closes a connection with more than 128 unanswered requests.
    for (int i = 0; i < 100; i++) {
      boolean isDirect = i % 5 < 2;
      requests.append(isDirect ? post("/echo", "", "n=" + i) : request("GET /query?n=" + i, ""));
      answers.add(isDirect ? "[n=" + i + "]" : "{n=" + i + "}");
    }

    assertThat(answerTo(requests + request("GET /other", CLOSE))).containsSubsequence(answers);
  }

  @Test
  void idleTimeoutSparesStreamsAndSlowPages() throws Exception {
    CompletableFuture<Page> slow = new CompletableFuture<>();
    routes.add(
        Routes.GET,
        "/slow"::equals,
        exchange -> {
          exchange.respondLater(slow);
          events.add("asked");
        });
    open(new HttpLimits(100, 500, 60_000, 4096, 100, HttpLimits.Memory.UNLIMITED));
    Socket streaming = connect(request("GET /stream", ""));
    Exchange stream = streams.take();
    Socket waiting = connect(request("GET /slow", ""));
    events.take();

    // This connection has been idle for a shorter time than the others.
    assertThat(answerTo("")).isEmpty();

    slow.complete(text("page"));
    stream.eventLoop().execute(() -> stream.sendChunk("second"));
    stream.eventLoop().execute(stream::endStream);
    assertThat(readToEnd(waiting)).endsWith("page");
    assertThat(readToEnd(streaming)).endsWith("5\r\nfirst\r\n6\r\nsecond\r\n0\r\n\r\n");
  }

  @Test
  void streamIsNotifiedOfADisconnect() throws Exception {
    open(HttpLimits.DEFAULT);
    Socket client = connect(request("GET /stream", ""));
    readUpTo(client, "first\r\n");

    client.close();

    assertThat(events.take()).isEqualTo("closed");
  }

  @Test
  void requestBehindAStreamClosesTheConnection() throws Exception {
    open(HttpLimits.DEFAULT);

    assertThat(answerTo(request("GET /stream", "") + post("/echo", "", "x"))).endsWith("first\r\n");
    assertThat(events.take()).isEqualTo("closed");
  }

  @Test
  void incompleteRequestIsEndedWithoutAnIdleTimeout() throws Exception {
    open(new HttpLimits(100, 0, 100, 4096, 100, HttpLimits.Memory.UNLIMITED));

    assertThat(answerTo("GET /query HTTP/1.1\r\nName: val")).isEmpty();
  }

  @Test
  void largeBodyIsRefusedHoweverItIsAnnounced() throws Exception {
    open(HttpLimits.DEFAULT);
    String chunk = "10000\r\n" + "x".repeat(0x10000) + "\r\n";
    String chunked = request("POST /echo", "Transfer-Encoding: chunked\r\n");
    String expecting = "Expect: 100-continue\r\nContent-Length: 65537\r\n";

    assertThat(answerTo(post("/echo", CLOSE, "x".repeat(65_536)))).startsWith("HTTP/1.1 200");
    assertThat(answerTo(post("/echo", "", "x".repeat(2_000_000)))).startsWith("HTTP/1.1 413");
    assertThat(answerTo(chunked + chunk.repeat(30) + "0\r\n\r\n")).startsWith("HTTP/1.1 413");
    assertThat(answerTo(request("POST /echo", expecting))).startsWith("HTTP/1.1 413");
  }

  @Test
  void clientThatExpectsContinueMaySendItsBody() throws Exception {
    open(HttpLimits.DEFAULT);
    Socket client =
        connect(request("POST /echo", CLOSE + "Expect: 100-continue\r\nContent-Length: 1\r\n"));

    readUpTo(client, "100 Continue\r\n\r\n");
    send(client, "x");

    assertThat(readToEnd(client)).endsWith("[x]");
  }

  @Test
  void incompleteBodyOccupiesSharedMemoryUntilItsConnectionEnds() throws Exception {
    HttpLimits.Memory tenBytes =
        new HttpLimits.Memory() {
          private long used;

          @Override
          public boolean take(long bytes) {
            if (used + bytes > 10) {
              return false;
            }
            used += bytes;
            events.add("used " + used);
            return true;
          }

          @Override
          public void release(long bytes) {
            used -= bytes;
            if (bytes > 0) {
              events.add("used " + used);
            }
          }
        };
    open(new HttpLimits(100, 0, 60_000, 4096, 100, tenBytes));
    Socket slow = connect(request("POST /echo", "Content-Length: 9\r\n") + "12345678");
    assertThat(events.take()).isEqualTo("used 8");

    assertThat(answerTo(post("/echo", "", "abc"))).startsWith("HTTP/1.1 429");
    slow.close();

    assertThat(events.take()).isEqualTo("used 0");
    assertThat(answerTo(post("/echo", CLOSE, "abc"))).endsWith("[abc]");
  }

  @Test
  void newConnectionReplacesAWaitingOneButNoStream() throws Exception {
    open(new HttpLimits(2, 0, 60_000, 4096, 100, HttpLimits.Memory.UNLIMITED));
    readUpTo(connect(request("GET /stream", "")), "first\r\n");
    Socket waiting = connect(post("/echo", "", "a"));
    readUpTo(waiting, "[a]");

    assertThat(answerTo(post("/echo", CLOSE, "b"))).endsWith("[b]");

    assertThat(readToEnd(waiting)).isEmpty();
    assertThat(events).isEmpty();
  }

  @Test
  void uploadMayExceedTheLimitForBodies() throws Exception {
    Upload counting =
        new Upload() {
          private int bytes;

          @Override
          public Page take(ByteBuf piece, boolean isLast) {
            bytes += piece.readableBytes();
            return isLast ? text("bytes=" + bytes) : null;
          }

          @Override
          public void abandon() {
            events.add("abandoned");
          }
        };
    routes.upload("/upload"::equals, thread, request -> counting);
    open(HttpLimits.DEFAULT);

    assertThat(answerTo(post("/upload", "", "x".repeat(300_000)))).endsWith("bytes=300000");
    assertThat(events).containsExactly("abandoned");
    assertThat(answerTo(request("GET /upload", CLOSE))).startsWith("HTTP/1.1 405");
    assertThat(answerTo(post("/upload", CLOSE + "Origin: x\r\n", ""))).startsWith("HTTP/1.1 403");
  }

  @Test
  void fileIsSentAndClosed(@TempDir Path dir) throws Exception {
    String content = "0123456789".repeat(100_000);
    FileChannel file = FileChannel.open(Files.writeString(dir.resolve("file"), content));
    routes.add(
        Routes.GET, "/file"::equals, thread.running(it -> Page.file(file, Map.of("a", "b"))));
    open(HttpLimits.DEFAULT);

    String answer = answerTo(request("GET /file", ""));

    assertThat(answer).contains("\r\na: b\r\n", "content-length: 1000000").endsWith("\n" + content);
    assertThat(loop.submit(file::isOpen).get()).isFalse();
  }

  @Test
  void addressInUseIsReported() throws Exception {
    int taken = open(HttpLimits.DEFAULT, 0).address().getPort();

    assertThatThrownBy(() -> open(HttpLimits.DEFAULT, taken))
        .isInstanceOf(BindException.class)
        .hasCauseInstanceOf(BindException.class);
  }
}

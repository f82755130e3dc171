package conclave.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test plays the service. While it accepts no connection, the service is frozen. */
@Timeout(300)
class TcpCheckTest {
  private static final long PATIENT_MS = 600_000;

  private final AtomicBoolean cancelled = new AtomicBoolean();
  private ServerSocket service;

  @BeforeEach
  void listen() throws IOException {
    service = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
  }

  @AfterEach
  void close() throws IOException {
    service.close();
  }

  private CompletableFuture<CallResult> check(String send, String expect, long timeoutMs) {
    Call.Tcp call = new Call.Tcp("127.0.0.1", service.getLocalPort(), send, expect, timeoutMs);
    return CompletableFuture.supplyAsync(() -> new TcpCheck(call, cancelled::get).run());
  }

  private static void write(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(UTF_8));
  }

  @Test
  void frozenServicePassesOnlyABareCheck() {
    assertThat(check("", "", PATIENT_MS).join().kind()).isEqualTo(CallResult.Kind.DONE);
    CallResult result = check("PING\r\n", "+PONG", 300).join();
    assertThat(result.kind()).isEqualTo(CallResult.Kind.SILENT);
    assertThat(result.detail()).endsWith(service.getLocalPort() + " within 300 ms");
  }

  @Test
  void expectedTextIsFoundInAResponseThatArrivesInPieces() throws IOException {
    CompletableFuture<CallResult> result = check("PING\r\n", "grüß", PATIENT_MS);
    try (Socket socket = service.accept()) {
      assertThat(socket.getInputStream().readNBytes(6)).asString(UTF_8).isEqualTo("PING\r\n");
      socket.setTcpNoDelay(true);
      socket.getOutputStream().write(0xff);
      for (byte each : "+OK\r\ngrüß".getBytes(UTF_8)) {
        socket.getOutputStream().write(each);
      }
      assertThat(result.join().kind()).isEqualTo(CallResult.Kind.DONE);
    }
  }

  @Test
  void greetingNeedsNoRequest() throws IOException {
    CompletableFuture<CallResult> result = check("", "220 ", PATIENT_MS);
    try (Socket socket = service.accept()) {
      write(socket, "220 ready\r\n");
      assertThat(result.join().kind()).isEqualTo(CallResult.Kind.DONE);
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void otherResponseIsQuoted() throws IOException {
    CompletableFuture<CallResult> result = check("", "+PONG", PATIENT_MS);
    try (Socket socket = service.accept()) {
      write(socket, "-LOADING\r\n");
    }
    assertThat(result.join().kind()).isEqualTo(CallResult.Kind.REFUSED);
    assertThat(result.join().detail())
        .endsWith("doesn't contain \"+PONG\"; it begins with \"-LOADING\\r\\n\"");
  }

  @Test
  void connectionThatAProxyClosesIsNoResponse() throws IOException {
    CompletableFuture<CallResult> result = check("", "+PONG", PATIENT_MS);
    service.accept().close();
    assertThat(result.join().kind()).isEqualTo(CallResult.Kind.SILENT);
    assertThat(result.join().detail()).endsWith("it closed the connection");
  }

  @Test
  void endlessResponseIsNotReadToItsEnd() throws IOException {
    CompletableFuture<CallResult> result = check("", "+PONG", PATIENT_MS);
    try (Socket socket = service.accept()) {
      write(socket, "x".repeat(64 * 1024));
      assertThat(result.join().kind()).isEqualTo(CallResult.Kind.REFUSED);
      assertThat(result.join().detail()).hasSizeLessThan(300);
    }
  }

  @Test
  void waitingCheckCanBeCancelled() throws IOException {
    CompletableFuture<CallResult> result = check("?", "!", PATIENT_MS);
    try (Socket socket = service.accept()) {
      assertThat(socket.getInputStream().read()).isEqualTo('?');
      cancelled.set(true);
      assertThat(result.join().kind()).isEqualTo(CallResult.Kind.CANCELLED);
    }
  }
}

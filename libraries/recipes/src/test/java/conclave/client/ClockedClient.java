package conclave.client;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The production client with a clock offset. */
public final class ClockedClient {
  private ClockedClient() {}

  /**
   * Connects.
   *
   * @param ahead the offset of the client's clocks from the machine's, read on every access
   */
  public static CompletableFuture<ConclaveClient> connect(
      String servers, ClientOptions options, Supplier<Duration> ahead) {
    return ConclaveClient.connect(
        ConnectString.parse(servers), options, new Clocked(ClientPorts.open(), ahead));
  }

  private record Clocked(ClientPorts real, Supplier<Duration> ahead) implements ClientPorts {
    @Override
    public long currentTimeMs() {
      return real.currentTimeMs() + ahead.get().toMillis();
    }

    @Override
    public long nanoTime() {
      return real.nanoTime() + ahead.get().toNanos();
    }

    @Override
    public Random random() {
      return real.random();
    }

    @Override
    public UUID newUuid() {
      return real.newUuid();
    }

    @Override
    public EventLoop loop() {
      return real.loop();
    }

    @Override
    public EventLoop network() {
      return real.network();
    }

    @Override
    public ChannelFactory<? extends Channel> channels() {
      return real.channels();
    }

    @Override
    public Executor logins() {
      return real.logins();
    }

    @Override
    public void close() {
      real.close();
    }
  }
}

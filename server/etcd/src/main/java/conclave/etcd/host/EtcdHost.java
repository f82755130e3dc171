package conclave.etcd.host;

import conclave.http.PrometheusText;
import conclave.http.Routes;
import conclave.replica.admission.Admission;
import conclave.replica.admission.ConnectionThrottle;
import conclave.replica.admission.ServerLimits;
import conclave.state.ClientQuota;
import io.netty.channel.ChannelHandler;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the port needs of its server beside the keys. Any thread may call it; nothing blocks.
 *
 * @param metrics writes the metrics of the log, the peers and the process
 * @param admission has the tenants of all ports
 * @param quotas returns the current quotas for clients
 * @param maxRequestBytes limits the large changes in progress
 * @param words creates the handler for four-letter words; null if the port answers none
 * @param pages adds the server's own pages to the port
 */
public record EtcdHost(
    Consumer<PrometheusText> metrics,
    Members members,
    Admission admission,
    Supplier<Map<String, ClientQuota>> quotas,
    long maxRequestBytes,
    PortSecurity security,
    @Nullable Supplier<ChannelHandler> words,
    CallObserver observer,
    Consumer<Routes> pages) {

  /** A server whose port answers only etcd's requests. */
  public EtcdHost(
      Consumer<PrometheusText> metrics,
      Members members,
      Admission admission,
      Supplier<Map<String, ClientQuota>> quotas,
      long maxRequestBytes,
      PortSecurity security) {
    this(
        metrics,
        members,
        admission,
        quotas,
        maxRequestBytes,
        security,
        null,
        CallObserver.NONE,
        routes -> {});
  }

  /** A server without metrics and quotas, whose members are fixed. */
  public static EtcdHost none() {
    return new EtcdHost(
        text -> {},
        (change, user) ->
            CompletableFuture.completedStage(new MemberChange.Refused("the members are fixed")),
        new Admission(ServerLimits.of(ConnectionThrottle.Settings.OFF), () -> 0),
        Map::of,
        Long.MAX_VALUE,
        PortSecurity.NONE);
  }

  /** Changes the ensemble. */
  public interface Members {
    /**
     * Completes when this server's list of members shows the change, or fails with an {@link
     * conclave.keyspace.UnavailableException}.
     *
     * @param user has the role root, if users are enabled
     */
    CompletionStage<MemberChange.Result> change(MemberChange change, String user);

    /** Whether changes are refused while users are disabled, unlike in etcd. */
    default boolean needRoot() {
      return true;
    }
  }
}

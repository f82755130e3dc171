package conclave.etcd.host;

import conclave.http.PrometheusText;
import conclave.http.Routes;
import conclave.replica.admission.Admission;
import conclave.state.ClientQuotas;
import io.netty.channel.ChannelHandler;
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
    Supplier<ClientQuotas> quotas,
    long maxRequestBytes,
    PortSecurity security,
    @Nullable Supplier<ChannelHandler> words,
    CallObserver observer,
    Consumer<Routes> pages) {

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

    /** Whether all members accept tokens that contain their time of issue. */
    default boolean readTimedTokens() {
      return true;
    }
  }
}

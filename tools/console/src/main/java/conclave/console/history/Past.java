package conclave.console.history;

import conclave.admin.text.InvalidTextException;
import conclave.console.access.GuardedClient;
import conclave.console.access.Overseers;
import conclave.console.keys.Gateway;
import conclave.console.keys.KeyApi;
import conclave.console.web.Call;
import conclave.console.web.Kind;
import conclave.console.web.Router;
import conclave.history.Archive;
import conclave.history.HistoryException;
import conclave.http.Page;
import conclave.keyspace.KeyRange;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Gives administrators access to the archive, one request at a time. */
public record Past(
    @Nullable Archive archive, Overseers overseers, Gateway gateway, Executor thread) {
  interface Handler {
    Page serve(Call call, Archive archive, GuardedClient client) throws HistoryException;
  }

  void add(Router router, String operationId, Handler handler) {
    router.on(
        thread,
        operationId,
        call -> {
          if (archive == null) {
            throw Kind.NOT_CONFIGURED.because(
                "The console has no logs. Start it with --from, or inside a server.");
          }
          GuardedClient client = overseers.require(call);
          if (archive instanceof BoundedArchive bounded) {
            call.memory().reserve(bounded.maxStateBytes());
          }
          try {
            return handler.serve(call, archive, client);
          } catch (InvalidTextException e) {
            throw Kind.BAD_REQUEST.because(e.text());
          } catch (HistoryException e) {
            throw switch (e.kind()) {
              case INVALID -> Kind.BAD_REQUEST.because(e.text());
              case REFUSED -> Kind.CONFLICT.because(e.text());
              case FORBIDDEN ->
                  Kind.FORBIDDEN.because("An ACL doesn't permit this. Log in as the super user.");
              case UNAVAILABLE -> Kind.UNAVAILABLE.because(e.text());
            };
          }
        });
  }

  /** Returns the request's keys, if the visitor may read them. */
  KeyRange keys(Call call) {
    KeyRange range = KeyApi.range(call);
    gateway.keys(call).count(range);
    return range;
  }
}

package conclave.server.auth;

import conclave.server.config.ServerConfig.Store;
import conclave.server.config.ServerConfig.Tls;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TLS context that is rebuilt when its files change. If they can't be loaded, the previous
 * context stays in use.
 */
final class ReloadedContext {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadedContext.class);

  /** Creates a context from the current files. */
  interface Factory {
    SslContext create() throws TlsException;
  }

  private final Tls tls;
  private final Factory factory;
  private volatile SslContext context;

  /**
   * The modification times of the files that the context was made from, or that can't be loaded.
   */
  private List<FileTime> changes;

  ReloadedContext(Tls tls, Factory factory) throws TlsException {
    this.tls = tls;
    this.factory = factory;
    this.changes = changes();
    this.context = factory.create();
  }

  SslContext get() {
    return context;
  }

  /** Rebuilds the context if its files have changed. For one thread at a time. */
  synchronized void reloadIfChanged() {
    List<FileTime> now = changes();
    if (now.equals(changes)) {
      return;
    }
    changes = now;
    try {
      context = factory.create();
      LOG.info("Reloaded the TLS key and trust stores");
    } catch (TlsException e) {
      LOG.warn(
          "Cannot reload the TLS key or trust store: {}. Still using the previous certificates.",
          e.getMessage());
    }
  }

  private List<FileTime> changes() {
    List<FileTime> changes = new ArrayList<>();
    for (Store store : List.of(tls.keyStore(), tls.trustStore())) {
      changes.add(change(store.location()));
      changes.add(change(store.passwordPath()));
    }
    return changes;
  }

  private static FileTime change(@Nullable Path file) {
    try {
      return file == null ? FileTime.fromMillis(0) : Files.getLastModifiedTime(file);
    } catch (IOException e) {
      // The file is missing or being replaced. Both count as a change; loading finds out.
      return FileTime.fromMillis(-1);
    }
  }
}

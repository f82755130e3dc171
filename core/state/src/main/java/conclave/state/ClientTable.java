package conclave.state;

import java.util.Arrays;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/** Publishes the {@link ClientQuotas}, which quotas and tenants both write. */
final class ClientTable {
  private volatile ClientQuotas current =
      new ClientQuotas(
          new ConcurrentSkipListMap<>(),
          new ConcurrentSkipListMap<>(),
          new ConcurrentSkipListMap<>(Arrays::compareUnsigned));

  /** Any thread. */
  ClientQuotas current() {
    return current;
  }

  void change(Consumer<ClientQuotas> change) {
    change.accept(current);
    current = new ClientQuotas(current.byName(), current.tenants(), current.tenantsByPrefix());
  }
}

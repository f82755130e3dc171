package conclave.console.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.Target;
import conclave.console.access.Credentials.Account;
import conclave.console.web.Fields;
import conclave.console.web.Limits;
import conclave.keyspace.KeyRange;
import conclave.recipes.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Asks which keys a user of etcd may read. Every user may read its own roles. Thread-safe. */
final class Grants {
  /** A login takes the server some 50 ms, and a page lists its folders every 2 s. */
  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private record Known(ReadableKeys keys, long askedNanos) {}

  private final Target etcd;
  private final Map<Account, Known> known = new ConcurrentHashMap<>();

  Grants(Target etcd) {
    this.etcd = etcd;
  }

  /** Returns the readable keys; none if no member tells. Blocks. */
  ReadableKeys of(Account account) {
    long nowNanos = System.nanoTime();
    known.values().removeIf(each -> nowNanos - each.askedNanos() > REUSE_NANOS);
    Known cached = known.get(account);
    if (cached != null) {
      return cached.keys();
    }
    for (HttpEndpoint port : etcd.etcdPorts()) {
      try {
        ReadableKeys keys = ask(port, account);
        known.put(account, new Known(keys, nowNanos));
        return keys;
      } catch (IOException e) {
        // The next member may answer.
      }
    }
    return ReadableKeys.of(List.of());
  }

  private static ReadableKeys ask(HttpEndpoint port, Account account) throws IOException {
    Object login = Map.of("name", account.user(), "password", account.password());
    var token = Map.of("Authorization", call(port, "authenticate", Map.of(), login).text("token"));
    List<KeyRange> ranges = new ArrayList<>();
    for (Object role :
        call(port, "user/get", token, Map.of("name", account.user())).list("roles")) {
      for (Fields grant : call(port, "role/get", token, Map.of("role", role)).objects("perm")) {
        if (!grant.text("permType", "READ").equals("WRITE")) {
          ranges.add(new KeyRange(grant.base64("key"), grant.base64("range_end")));
        }
      }
    }
    return ReadableKeys.of(ranges);
  }

  private static Fields call(
      HttpEndpoint port, String method, Map<String, String> headers, Object request)
      throws IOException {
    byte[] body = Json.line(request).getBytes(UTF_8);
    try (HttpEndpoint.Response response =
        port.post("/v3/auth/" + method, headers, body, Limits.REQUEST_MS)) {
      if (response.status() != 200) {
        throw new IOException(method + " has the status " + response.status());
      }
      return new Fields(response.json());
    }
  }
}

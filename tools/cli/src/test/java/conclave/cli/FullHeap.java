package conclave.cli;

import static conclave.cli.EveryRead.PARENT;
import static conclave.cli.SmallServer.create;
import static conclave.cli.SmallServer.repeat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Id;
import conclave.protocol.Request;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Ways to fill a server until it refuses more. */
enum FullHeap {
  SMALL_ZNODES,
  LONG_NAMES,
  LARGE_VALUES,
  WIDE_ROOT,
  EPHEMERALS,
  WATCHES,
  SMALL_KEYS,
  LARGE_KEYS;

  private static final int ALL = Integer.MAX_VALUE;
  private static final int LARGE_BYTES = 900_000;
  private static final String LONG = "n".repeat(500);

  /**
   * @param readers own ephemerals and watches
   */
  void fill(SmallServer server, List<RawClient> readers) throws Exception {
    RawClient writer = server.session();
    writer.ok(create(PARENT, 0));
    writer.ok(create(EveryRead.LARGEST, LARGE_BYTES));
    List<Acl> acl = new ArrayList<>(Acl.OPEN);
    IntStream.range(0, 999)
        .forEach(i -> acl.add(new Acl(Acl.READ, new Id("digest", LONG + ":" + i))));
    writer.ok(new Request.SetAcl(EveryRead.LARGEST, acl, -1));
    switch (this) {
      case SMALL_ZNODES -> repeat(writer, ALL, 1_000, i -> create(PARENT + "/" + i, 0));
      case LONG_NAMES ->
          repeat(writer, 7_200, 100, i -> create(PARENT + "/" + LONG.repeat(10) + i, 5_000));
      case LARGE_VALUES -> repeat(writer, 70, 1, i -> create(PARENT + "/" + i, LARGE_BYTES));
      case WIDE_ROOT ->
          repeat(writer, ALL, 10, i -> create("/" + LONG.substring(250).repeat(1 + i % 40) + i, 0));
      case EPHEMERALS -> {
        // The tree stores the parent's name once, but each path in a reply repeats it.
        String parent = PARENT + "/" + LONG.repeat(10);
        writer.ok(create(parent, 0));
        for (int owner = 0; owner < 50; owner++) {
          repeat(
              owner < readers.size() ? readers.get(owner) : server.session(),
              200,
              100,
              i -> create(parent + "/", 0, CreateMode.EPHEMERAL_SEQUENTIAL));
        }
      }
      case WATCHES -> {
        for (RawClient reader : readers) {
          repeat(reader, 12_000, 100, i -> new Request.Exists("/" + LONG + i, true));
        }
        for (RawClient reader : readers) {
          repeat(
              reader, ALL, 100, i -> new Request.Exists("/" + reader.sessionId() + "-" + i, true));
        }
      }
      case SMALL_KEYS -> {
        // These come first, and end the console's export before it has made 15,000 requests.
        for (int i = 0; i < 8; i++) {
          assertThat(server.etcd("kv/put", put("-" + i, LARGE_BYTES, 0))).isTrue();
        }
        putKeys(server, 128, 0, 0);
      }
      case LARGE_KEYS -> putKeys(server, 1, 500_000, 400_000);
    }
    writer.ok(create("/rest", 0));
    repeat(writer, ALL, 10, i -> create("/rest/" + i, 50_000));
  }

  private static String put(String name, int valueBytes, int lease) {
    Base64.Encoder base64 = Base64.getEncoder();
    return "{\"key\":\"%s\",\"value\":\"%s\",\"lease\":%s}"
        .formatted(
            base64.encodeToString((EveryRead.KEY_PREFIX + name).getBytes(UTF_8)),
            base64.encodeToString(new byte[valueBytes]),
            lease);
  }

  private static void putKeys(SmallServer server, int batch, int nameLength, int valueBytes)
      throws Exception {
    assertThat(server.etcd("lease/grant", "{\"ID\":" + EveryRead.LEASE + ",\"TTL\":10000}"))
        .isTrue();
    IntFunction<String> put =
        i ->
            "{\"request_put\":"
                + put(
                    i + "n".repeat(i == 0 ? 0 : nameLength),
                    valueBytes,
                    i % 4 == 0 ? 0 : EveryRead.LEASE)
                + "}";
    int keys = 0;
    while (server.etcd(
        "kv/txn",
        IntStream.range(keys, keys + batch)
            .mapToObj(put)
            .collect(Collectors.joining(",", "{\"success\":[", "]}")))) {
      keys += batch;
    }
    assertThat(keys).isGreaterThan(20 * batch);
  }
}

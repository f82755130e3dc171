package conclave.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The official client 3.5.10 in a separate class loader, called by reflection. */
@Timeout(300)
final class OldClientTest extends OneServer {
  private static final byte[] NONE = {};

  OldClientTest() {
    super(ServerSpec.standard());
  }

  @Test
  void readsAndWritesData() throws Exception {
    try (Client client = new Client()) {
      assertThat(client.type("version.Info").getField("MINOR").get(null)).isEqualTo(5);
      assertThat(client.create("/a", "PERSISTENT")).isEqualTo("/a");
      assertThat(client.create("/a/s", "EPHEMERAL_SEQUENTIAL")).isEqualTo("/a/s0000000000");
      assertThat(client.create("/c", "CONTAINER")).isEqualTo("/c");
      assertThat(client.call("getChildren", "/a", true)).isEqualTo(List.of("s0000000000"));
      client.call("delete", "/a/s0000000000", -1);
      assertThat(client.event()).contains("NodeChildrenChanged", "/a");
      assertThat(client.call("exists", "/b", true)).isNull();
      client.create("/b", "EPHEMERAL");
      assertThat(client.event()).contains("NodeCreated", "/b");
      Object stat = client.call("setData", "/a", new byte[] {1, 2}, 0);
      assertThat(get(stat, "getVersion")).isEqualTo(1);
      byte[] data = (byte[]) client.call("getData", "/a", false, null);
      assertThat(data).containsExactly(1, 2);
    }
  }

  @Test
  void runsTransactions() throws Exception {
    try (Client client = new Client()) {
      List<?> results =
          (List<?>)
              client.call(
                  "multi",
                  List.of(
                      client.op("create", "/m", NONE, client.acl("OPEN_ACL_UNSAFE"), 0),
                      client.op("setData", "/m", NONE, 0),
                      client.op("check", "/m", 1),
                      client.op("create", "/m/x", NONE, client.acl("OPEN_ACL_UNSAFE"), 0),
                      client.op("delete", "/m/x", -1)));
      assertThat(results)
          .extracting(result -> result.getClass().getSimpleName())
          .containsExactly(
              "CreateResult", "SetDataResult", "CheckResult", "CreateResult", "DeleteResult");
      // This client returns the path with its chroot here.
      assertThat(get(results.get(0), "getPath")).isEqualTo(root + "/m");
      assertThat(get(get(results.get(1), "getStat"), "getVersion")).isEqualTo(1);

      List<Object> refused =
          List.of(client.op("setData", "/m", NONE, 1), client.op("check", "/none", -1));
      assertThatThrownBy(() -> client.call("multi", refused))
          .hasRootCauseMessage("KeeperErrorCode = NoNode");
      assertThat(get(client.call("exists", "/m", false), "getVersion")).isEqualTo(1);
    }
  }

  @Test
  void authenticationPermitsAccess() throws Exception {
    try (Client owner = new Client();
        Client stranger = new Client()) {
      owner.call("addAuthInfo", "digest", "bob:secret".getBytes(UTF_8));
      Object onlyBob = owner.acl("CREATOR_ALL_ACL");
      owner.call("create", "/bobs", new byte[] {7}, onlyBob, owner.mode("PERSISTENT"));
      assertThat((byte[]) owner.call("getData", "/bobs", false, null)).containsExactly(7);
      assertThat(String.valueOf(owner.call("getACL", "/bobs", null))).contains("'digest,'bob:");

      assertThatThrownBy(() -> stranger.call("getData", "/bobs", false, null))
          .hasRootCauseMessage("KeeperErrorCode = NoAuth for /bobs");
      stranger.call("addAuthInfo", "digest", "bob:secret".getBytes(UTF_8));
      assertThat((byte[]) stranger.call("getData", "/bobs", false, null)).containsExactly(7);

      owner.call("setACL", "/bobs", owner.acl("OPEN_ACL_UNSAFE"), 0);
      try (Client anybody = new Client()) {
        assertThat((byte[]) anybody.call("getData", "/bobs", false, null)).containsExactly(7);
      }
    }
  }

  /** The session, its ephemerals, watches and ids survive. */
  @Test
  void sessionSurvivesARestartOfTheServer() throws Exception {
    try (Client client = new Client()) {
      client.call("addAuthInfo", "digest", "bob:secret".getBytes(UTF_8));
      Object onlyBob = client.acl("CREATOR_ALL_ACL");
      client.call("create", "/mine", NONE, onlyBob, client.mode("EPHEMERAL"));
      client.create("/watched", "PERSISTENT");
      client.call("exists", "/watched", true);
      Object session = client.call("getSessionId");

      server.kill();
      assertThat(client.event()).contains("Disconnected");
      server.restart();
      assertThat(client.event()).contains("SyncConnected");

      assertThat(client.call("getSessionId")).isEqualTo(session);
      Object mine = client.call("exists", "/mine", false);
      assertThat(get(mine, "getEphemeralOwner")).isEqualTo(session);
      client.call("getData", "/mine", false, null);
      client.call("setData", "/watched", NONE, -1);
      assertThat(client.event()).contains("NodeDataChanged", "/watched");
    }
  }

  /** A connected client with the test's znode as its chroot. */
  private final class Client implements AutoCloseable {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final Loader loader = new Loader();
    private final Object zooKeeper;

    Client() throws Exception {
      zooKeeper =
          type("ZooKeeper")
              .getConstructor(String.class, int.class, type("Watcher"))
              .newInstance(server.connectString() + root, 30_000, watcher(loader, events));
      assertThat(event()).contains("SyncConnected");
    }

    Class<?> type(String name) throws ClassNotFoundException {
      return loader.loadClass("org.apache.zookeeper." + name);
    }

    @Nullable String event() throws InterruptedException {
      return events.poll(60, TimeUnit.SECONDS);
    }

    @Nullable Object call(String name, @Nullable Object... arguments) throws Exception {
      return invoke(zooKeeper.getClass(), zooKeeper, name, arguments);
    }

    @Nullable Object create(String path, String mode) throws Exception {
      return call("create", path, NONE, acl("OPEN_ACL_UNSAFE"), mode(mode));
    }

    /** Creates an operation for a multi. */
    Object op(String name, Object... arguments) throws Exception {
      return Objects.requireNonNull(invoke(type("Op"), null, name, arguments));
    }

    Object acl(String name) throws Exception {
      return type("ZooDefs$Ids").getField(name).get(null);
    }

    Object mode(String name) throws Exception {
      return type("CreateMode").getField(name).get(null);
    }

    @Override
    public void close() throws Exception {
      call("close");
      loader.close();
    }
  }

  private static @Nullable Object get(@Nullable Object from, String getter) throws Exception {
    Object there = Objects.requireNonNull(from);
    return invoke(there.getClass(), there, getter);
  }

  /**
   * Calls the method whose parameters accept these arguments; null matches every reference type.
   */
  private static @Nullable Object invoke(
      Class<?> type, @Nullable Object target, String name, @Nullable Object... arguments)
      throws Exception {
    for (Method method : type.getMethods()) {
      if (method.getName().equals(name) && fits(method.getParameterTypes(), arguments)) {
        return method.invoke(target, arguments);
      }
    }
    throw new NoSuchMethodException(name + Arrays.toString(arguments));
  }

  private static boolean fits(Class<?>[] types, @Nullable Object[] arguments) {
    if (types.length != arguments.length) {
      return false;
    }
    for (int i = 0; i < types.length; i++) {
      Object argument = arguments[i];
      boolean matches =
          types[i] == boolean.class
              ? argument instanceof Boolean
              : types[i] == int.class
                  ? argument instanceof Integer
                  : argument == null
                      ? types[i].getSimpleName().equals("Stat")
                      : types[i].isInstance(argument);
      if (!matches) {
        return false;
      }
    }
    return true;
  }

  private static Object watcher(Loader loader, BlockingQueue<String> events) throws Exception {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("process")) {
            events.add(String.valueOf(arguments[0]));
            return null;
          }
          return switch (method.getName()) {
            case "hashCode" -> System.identityHashCode(proxy);
            case "equals" -> proxy == arguments[0];
            default -> "watcher";
          };
        };
    Class<?> type = loader.loadClass("org.apache.zookeeper.Watcher");
    return Proxy.newProxyInstance(loader, new Class<?>[] {type}, handler);
  }

  /** Loads the old client's classes instead of those on the tests' class path. */
  private static final class Loader extends URLClassLoader {
    Loader() {
      super(jars(), OldClientTest.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith("org.apache.zookeeper.") && !name.startsWith("org.apache.jute.")) {
        return super.loadClass(name, resolve);
      }
      synchronized (getClassLoadingLock(name)) {
        Class<?> loaded = findLoadedClass(name);
        return loaded == null ? findClass(name) : loaded;
      }
    }

    private static URL[] jars() {
      File folder = new File(System.getProperty("conclave.compat.oldClient", "target/old-client"));
      File[] jars = folder.listFiles((parent, name) -> name.endsWith(".jar"));
      if (jars == null || jars.length == 0) {
        throw new IllegalStateException("no client in " + folder);
      }
      return Arrays.stream(jars).map(Loader::url).toArray(URL[]::new);
    }

    private static URL url(File file) {
      try {
        return file.toURI().toURL();
      } catch (MalformedURLException e) {
        throw new IllegalArgumentException(file.toString(), e);
      }
    }
  }
}

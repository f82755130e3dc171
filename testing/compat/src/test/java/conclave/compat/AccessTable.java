package conclave.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.Target;
import conclave.client.TlsOptions;
import conclave.etcd.call.RpcMethods;
import conclave.harness.EveryOperation;
import conclave.harness.RawClient;
import conclave.keyspace.ImportStep;
import conclave.protocol.ErrorCode;
import conclave.protocol.HostPort;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.server.config.FourLetterWordNames;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Tries every operation, call of etcd, four-letter word and HTTP path on the data of the
 * application kafka, with one identity. An entry is admitted unless it is refused for a lack of
 * credentials or permissions, so one that fails for another reason counts, too.
 */
final class AccessTable {
  static final String PATH = "/kafka/open";
  static final String KEY = "kafka/key";
  static final long LEASE = 7;

  /** Silence counts as admission, so this must exceed the slowest refusal on a busy machine. */
  private static final int SILENCE_MS = 20_000;

  private static final Pattern ETCD_REFUSAL =
      Pattern.compile(
          "permission denied|user name is empty|invalid auth token|authentication failed|can't be disabled");

  /** It fails for the administrator, too, because there are keys. */
  private static final ImportStep IMPORT = new ImportStep.Begin(1, 1, false);

  private final ManualEnsemble ensemble;
  private final Target target;
  private final boolean hasMadeUpPassword;
  private final String host = ManualEnsemble.host(2);

  /**
   * @param target with the identity's TLS settings
   */
  AccessTable(ManualEnsemble ensemble, Target target, boolean hasMadeUpPassword) {
    this.ensemble = ensemble;
    this.target = target;
    this.hasMadeUpPassword = hasMadeUpPassword;
  }

  /** Returns the attempts by name. Each returns whether it was admitted. */
  Map<String, Callable<Boolean>> entries(List<String> adminCommands) throws Exception {
    Map<String, Callable<Boolean>> entries = new LinkedHashMap<>();
    for (OpCode op : OpCode.values()) {
      Request request = request(op);
      if (request != null) {
        entries.put("op " + op, () -> operation(request));
      }
    }
    for (String call : etcdCalls()) {
      entries.put("etcd " + call, () -> etcd(call));
    }
    for (String page : List.of("/version", "/metrics", "/health", "/livez", "/readyz")) {
      entries.put("etcd " + page, () -> page("https", ensemble.etcdPort, page));
    }
    Stream.concat(FourLetterWordNames.ALL.stream(), FourLetterWordNames.ADDED.stream())
        .forEach(word -> entries.put("word " + word, () -> word(word)));
    for (String scheme : List.of("http", "https")) {
      Stream.concat(
              Stream.of("/live", "/ready", "/commands"),
              adminCommands.stream().map(name -> "/commands/" + name))
          .forEach(path ->
              entries.put(scheme + " " + path, () -> page(scheme, ensemble.adminPort, path)));
    }
    for (int port : List.of(ensemble.quorumPort, ensemble.electionPort)) {
      entries.put(
          port == ensemble.quorumPort ? "quorum port" : "election port", () -> isHeard(port));
    }
    return entries;
  }

  private static Request request(OpCode op) {
    Request onPath = EveryOperation.on(op, op.createsZnode() ? PATH + "/" + op : PATH);
    if (onPath != null) {
      return op.isClientRequest() ? onPath : new Request.Multi(List.of(onPath));
    }
    return switch (op) {
      case MULTI -> new Request.Multi(List.of(EveryOperation.on(OpCode.SET_DATA, PATH)));
      case MULTI_READ -> new Request.MultiRead(List.of(EveryOperation.on(OpCode.GET_DATA, PATH)));
      case SYNC -> new Request.Sync(PATH);
      case GET_EPHEMERALS -> new Request.GetEphemerals("/");
      case WHO_AM_I -> new Request.WhoAmI();
      case CLOSE_SESSION -> new Request.CloseSession();
      // There is no member 9, so the members stay.
      case RECONFIG -> new Request.Reconfig(null, "9", null, -1);
      // Watches that are set again fire only for readable znodes, as ProtectedTreeTest shows.
      default -> null;
    };
  }

  private Socket connect(int port) throws IOException {
    Socket socket = target.options().tls().context().getSocketFactory().createSocket(host, port);
    socket.setSoTimeout(RawClient.DEADLINE_MS);
    return socket;
  }

  private boolean operation(Request request) {
    try (RawClient client = RawClient.on(connect(ensemble.clientPort)).withSession()) {
      if (hasMadeUpPassword) {
        client.auth("digest", "super:made-up");
      }
      RawClient.Frame reply = client.call(request);
      int error = reply.error();
      if (error == 0
          && (request instanceof Request.Multi || request instanceof Request.MultiRead)) {
        // The header of the first result: its type, whether it is the last, and its error.
        reply.body().readInt();
        reply.body().readBool();
        error = reply.body().readInt();
      }
      return error != ErrorCode.NO_AUTH.code();
    } catch (IOException noSession) {
      return false;
    }
  }

  private static Set<String> etcdCalls() throws ReflectiveOperationException {
    Field paths = RpcMethods.class.getDeclaredField("JSON_PATHS");
    paths.setAccessible(true);
    Set<String> calls = new TreeSet<>();
    ((Map<?, ?>) paths.get(null)).keySet().forEach(path -> calls.add(path.toString()));
    return calls;
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  /** The administrator's attempts must leave the ensemble usable. */
  private static String body(String call) {
    String key = "'key':'" + base64(KEY) + "'";
    String name = "'name':'" + base64(KEY) + "'";
    String leader = "'leader':{" + name + "," + key + ",'rev':1,'lease':" + LEASE + "}";
    String fields =
        switch (call) {
          case "kv/range", "kv/put", "kv/deleterange", "lock/unlock" -> key;
          case "kv/txn" -> "'success':[{'request_put':{" + key + "}}]";
          case "kv/compaction" -> "'revision':1";
          case "watch" -> "'create_request':{" + key + "}";
          case "lease/grant" -> "'TTL':60";
          case "lease/timetolive", "kv/lease/timetolive" -> "'keys':true,'ID':" + LEASE;
          case "lease/keepalive", "lease/revoke", "kv/lease/revoke" -> "'ID':" + LEASE;
          case "election/campaign" -> name + ",'lease':" + LEASE;
          case "lock/lock" -> "'name':'" + base64("kafka/lock") + "','lease':" + LEASE;
          case "election/leader", "election/observe" -> name;
          case "election/proclaim", "election/resign" -> leader;
          case "cluster/member/add" -> "'peerURLs':['invalid']";
          case "cluster/member/remove", "cluster/member/update", "cluster/member/promote" ->
              "'ID':9";
          case "maintenance/transfer-leadership" -> "'targetID':9";
          case "maintenance/alarm" -> "'action':'GET'";
          case "auth/authenticate" -> "'name':'root','password':'made-up'";
          case "auth/user/get" -> "'name':'kafka'";
          case "auth/role/get" -> "'role':'CN=kafka'";
          case "auth/user/grant" -> "'user':'spare','role':'root'";
          case "auth/user/revoke" -> "'name':'spare','role':'root'";
          case "auth/user/add", "auth/user/changepw" -> "'name':'spare','password':'p'";
          case "auth/user/delete", "auth/role/add" -> "'name':'spare'";
          case "auth/role/delete" -> "'role':'spare'";
          case "auth/role/grant" -> "'name':'spare','perm':{" + key + "}";
          case "auth/role/revoke" -> "'role':'spare'," + key;
          case "conclave/import" ->
              "'value':'" + Base64.getEncoder().encodeToString(IMPORT.toBytes()) + "'";
          default -> "";
        };
    return ("{" + fields + "}").replace('\'', '"');
  }

  private boolean etcd(String call) {
    HttpEndpoint port =
        target.endpoint(URI.create("https://" + new HostPort(host, ensemble.etcdPort)));
    Map<String, String> headers = hasMadeUpPassword ? Map.of("Authorization", "made-up") : Map.of();
    try (HttpEndpoint.Response response =
        port.post("/v3/" + call, headers, body(call).getBytes(UTF_8), SILENCE_MS)) {
      String first = new BufferedReader(new InputStreamReader(response.body(), UTF_8)).readLine();
      return response.status() != 401 && !ETCD_REFUSAL.matcher(String.valueOf(first)).find();
    } catch (SocketTimeoutException waitsForAnEvent) {
      return true;
    } catch (IOException noConnection) {
      return false;
    }
  }

  private boolean page(String scheme, int port, String path) throws IOException {
    TlsOptions tls = target.options().tls();
    try (Socket socket =
        scheme.equals("https")
            ? tls.context().getSocketFactory().createSocket(host, port)
            : new Socket(host, port)) {
      socket.setSoTimeout(RawClient.DEADLINE_MS);
      boolean isUpload = path.matches("/commands/rest(ore)?");
      String request =
          "%s %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n%s%s\r\n"
              .formatted(
                  isUpload ? "POST" : "GET",
                  path,
                  host,
                  isUpload ? "Content-Length: 0\r\n" : "",
                  hasMadeUpPassword ? "Authorization: digest super:made-up\r\n" : "");
      socket.getOutputStream().write(request.getBytes(UTF_8));
      String status =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
      return status != null && !status.matches("HTTP/1.1 40[13] .*");
    } catch (SSLException | SocketException noConnection) {
      return false;
    }
  }

  private boolean word(String word) {
    try {
      // stmk waits for eight further bytes.
      String answer =
          target.ask(
              new HostPort(host, ensemble.clientPort),
              word.equals("stmk") ? word + "12345678" : word,
              20_000);
      return !answer.isEmpty() && !answer.contains("not in the whitelist");
    } catch (IOException noConnection) {
      return false;
    }
  }

  /** A port for members waits for the greeting of a peer that it has accepted. */
  private boolean isHeard(int port) {
    try (Socket socket = connect(port)) {
      socket.setSoTimeout(SILENCE_MS);
      return socket.getInputStream().read() >= 0;
    } catch (SocketTimeoutException accepted) {
      return true;
    } catch (IOException refused) {
      return false;
    }
  }
}

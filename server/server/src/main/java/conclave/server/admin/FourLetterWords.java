package conclave.server.admin;

import conclave.protocol.KeeperFlag;
import conclave.protocol.MembershipText;
import conclave.protocol.status.MemberStateText;
import conclave.server.config.FourLetterWordNames;
import conclave.server.config.ServerConfig;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Creates the answers to the four-letter words. Monitoring tools parse them, so every space and
 * line end is the same as in ZooKeeper 3.9. The connection is closed after the answer.
 */
public final class FourLetterWords {

  /** The answer while the server has no leader. */
  public static final String NOT_SERVING =
      "This ZooKeeper instance is not currently serving requests";

  /** Conclave's own word, which {@code srvr} enables. It is also answered without a leader. */
  private static final String ENSEMBLE = "ensm";

  /** Conclave's word for {@code status --security}, which {@code srvr} enables, too. */
  private static final String SECURITY = "secu";

  /** ClickHouse Keeper's word. {@code srvr} enables it, because every client can read the flags. */
  private static final String FEATURE_FLAGS = "ftfl";

  private static final Set<String> READING_FILES =
      Set.of("conf", "dirs", "mntr", ENSEMBLE, SECURITY);

  private static final Set<String> CHANGING = Set.of("crst", "srst", "stmk");

  private static final long DEFAULT_TRACE_MASK = 0x132;

  private final Set<String> enabled;
  private final Supplier<@Nullable MembershipText> members;
  private volatile long traceMask = DEFAULT_TRACE_MASK;

  /**
   * @param enabled the whitelist, see {@link ServerConfig#enabledWords()}
   */
  public FourLetterWords(Set<String> enabled) {
    this(enabled, () -> null);
  }

  /**
   * @param members returns what replaces a session with the server, on etcd's port
   */
  public FourLetterWords(Set<String> enabled, Supplier<@Nullable MembershipText> members) {
    this.enabled = Set.copyOf(enabled);
    this.members = members;
  }

  /**
   * The four-letter word at the start of a connection, or null if the bytes are a frame's length.
   *
   * @param firstBytes the first four bytes as a big-endian number
   */
  public static @Nullable String wordOf(int firstBytes) {
    if (firstBytes >>> 24 == 0) {
      // The length of a frame, as on most connections.
      return null;
    }
    byte[] bytes = ByteBuffer.allocate(Integer.BYTES).putInt(firstBytes).array();
    String word = new String(bytes, StandardCharsets.ISO_8859_1);
    return FourLetterWordNames.ALL.contains(word) || FourLetterWordNames.ADDED.contains(word)
        ? word
        : null;
  }

  /**
   * The answer to the first bytes of a connection.
   *
   * @param letters a word as in {@link #wordOf}
   * @param argument the eight bytes after the word as a big-endian number, for {@code stmk}
   */
  public Report answer(int letters, long argument, ServerView view) {
    String word = wordOf(letters);
    if (word == null) {
      throw new IllegalArgumentException(
          "letters=0x" + Integer.toHexString(letters) + " are not a four-letter word");
    }
    if (word.equals("stmk") && enabled.contains(word)) {
      // The mask is stored but has no effect, because there is no trace log.
      traceMask = argument;
      return Report.of(Long.toString(argument));
    }
    return answer(word, view);
  }

  /** The answer to a word. Calls only those methods of {@code view} that the word needs. */
  public Report answer(String word, ServerView view) {
    boolean isServing = view.isServing();
    Report listing = isServing && enabled.contains(word) ? listing(word, view) : null;
    if (listing != null) {
      return listing;
    }
    return readsFiles(word)
        ? new Report(0, kept -> Text.of(shortAnswer(word, view, isServing)).pieces())
        : Report.of(shortAnswer(word, view, isServing));
  }

  /** Whether a word resets statistics or changes a setting. */
  public static boolean isChange(String word) {
    return CHANGING.contains(word);
  }

  /** Whether a word's report must not be captured on an event loop. */
  public static boolean readsFiles(String word) {
    return READING_FILES.contains(word);
  }

  /** Returns null unless the answer grows with the clients or their data. */
  private static @Nullable Report listing(String word, ServerView view) {
    return switch (word) {
      case "cons" ->
          report(Listed.CONNECTIONS, view, kept -> ClientListings.connections(view, false));
      case "stat" ->
          report(
              Listed.CONNECTIONS,
              view,
              kept ->
                  Text.of(header(view) + "Clients:\n")
                      .then(ClientListings.connections(view, true))
                      .then(statistics(view)));
      case "dump" ->
          report(
              Listed.SESSIONS, view, kept -> ClientListings.dump(view, kept.of(view.ephemerals())));
      case "mntr" -> report(Listed.METRICS, view, kept -> Text.of(MonitorLines.text(view)));
      case "wchc" ->
          report(
              Listed.WATCHES,
              view,
              kept -> ClientListings.watchesBySession(kept.of(view.watches(false))));
      case "wchp" ->
          report(
              Listed.WATCHES,
              view,
              kept -> ClientListings.watchesByPath(kept.of(view.watches(false))));
      default -> null;
    };
  }

  private static Report report(
      Listed listed, ServerView view, Function<Report.Retention, Text> text) {
    return new Report(listed.memoryBytes(view), text.andThen(Text::pieces));
  }

  private String shortAnswer(String word, ServerView view, boolean isServing) {
    if (word.equals(ENSEMBLE) && enabled.contains("srvr")) {
      return MemberStateText.encode(
              new StateReporter(view).state(enabled.contains("mntr"), members.get()))
          + MemberStateText.termLine(view.termToken());
    }
    if (word.equals(SECURITY) && enabled.contains("srvr")) {
      return security(view);
    }
    if (word.equals(FEATURE_FLAGS) && enabled.contains("srvr")) {
      return view.isServing() ? featureFlags(view.keeperFlags()) : NOT_SERVING + "\n";
    }
    if (!enabled.contains(word)) {
      return word + " is not executed because it is not in the whitelist.\n";
    }
    return switch (word) {
      case "ruok" -> "imok";
      case "gtmk" -> Long.toString(traceMask);
      case "envi" -> environment(view);
      case "isro" -> !view.isServing() ? "null" : view.isReadOnly() ? "ro" : "rw";
      // Without a line end, as in ZooKeeper.
      case "hash" -> view.isServing() ? digests(view) : NOT_SERVING;
      default -> isServing ? answerServing(word, view) : NOT_SERVING + "\n";
    };
  }

  /** The answer to {@code secu}. Reads files. */
  public static String security(ServerView view) {
    return view.exposure().stream().map(each -> each.line() + "\n").collect(Collectors.joining());
  }

  /** The mask for {@code gtmk}. */
  public long traceMask() {
    return traceMask;
  }

  /** Sets the mask for {@code stmk}. */
  public void traceMask(long mask) {
    traceMask = mask;
  }

  private static String featureFlags(Set<KeeperFlag> offered) {
    return Arrays.stream(KeeperFlag.values())
        .map(flag ->
            flag.name().toLowerCase(Locale.ROOT) + (offered.contains(flag) ? "\t1\n" : "\t0\n"))
        .collect(Collectors.joining());
  }

  private static String answerServing(String word, ServerView view) {
    return switch (word) {
      case "conf" -> configuration(view);
      case "crst" -> {
        view.resetConnectionStats();
        yield "Connection stats reset.\n";
      }
      case "dirs" ->
          "datadir_size: %s\nlogdir_size: %s\n"
              .formatted(view.dataDirSizeBytes(), view.logDirSizeBytes());
      case "srst" -> {
        view.metrics().reset();
        yield "Server stats reset.\n";
      }
      case "srvr" -> header(view) + statistics(view);
      case "wchs" -> watchSummary(view);
      default ->
          throw new IllegalArgumentException(
              "word=" + word + " is not one of " + FourLetterWordNames.ALL);
    };
  }

  private static String environment(ServerView view) {
    return "Environment:\nzookeeper.version="
        + view.version()
        + "\n"
        + lines("=", view.environment().values());
  }

  private static String configuration(ServerView view) {
    ServerConfig config = view.config();
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("clientPort", view.clientPort());
    values.put("secureClientPort", view.secureClientPort());
    values.put("dataDir", filesOf(config.directories().dataDir()));
    values.put("dataDirSize", view.dataDirSizeBytes());
    values.put("dataLogDir", filesOf(config.directories().dataLogDir()));
    values.put("dataLogSize", view.logDirSizeBytes());
    values.put("tickTime", config.timing().tickTimeMs());
    values.put("maxClientCnxns", config.limits().maxClientCnxns());
    values.put("minSessionTimeout", config.timing().minSessionTimeoutMs());
    values.put("maxSessionTimeout", config.timing().maxSessionTimeoutMs());
    values.put("clientPortListenBacklog", config.ports().listenBacklog());
    ServerView.MemberView member = view.member();
    // A standalone server reports 0 regardless of myid, as in ZooKeeper.
    values.put("serverId", member == null ? 0 : member.serverId());
    if (member != null) {
      values.put("initLimit", config.ensemble().timing().initLimitTicks());
      values.put("syncLimit", config.ensemble().timing().syncLimitTicks());
      // The only algorithm in ZooKeeper 3.9.
      values.put("electionAlg", 3);
      ServerConfig.QuorumAddress address = member.self().addresses().get(0);
      values.put("electionPort", address.electionPort());
      values.put("quorumPort", address.quorumPort());
      values.put("peerType", member.self().observer() ? 1 : 0);
    }
    String lines = lines("=", values);
    return member == null ? lines : lines + "membership: \n" + member.membership();
  }

  private static String lines(String separator, Map<String, ?> values) {
    StringBuilder out = new StringBuilder();
    values.forEach((key, value) -> out.append(key).append(separator).append(value).append('\n'));
    return out.toString();
  }

  /** The directory that contains the files. */
  public static String filesOf(Path directory) {
    return directory.toAbsolutePath().resolve("version-2").toString();
  }

  private static String header(ServerView view) {
    return "Zookeeper version: "
        + view.version()
        + (view.isReadOnly() ? "\nREAD-ONLY mode; serving only read-only clients\n" : "\n");
  }

  private static String statistics(ServerView view) {
    SummaryValues latency = view.metrics().read(Summary.LATENCY);
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("Latency min/avg/max", slashed(latency.min(), latency.average(), latency.max()));
    values.put("Received", view.metrics().read(Counter.PACKETS_RECEIVED));
    values.put("Sent", view.metrics().read(Counter.PACKETS_SENT));
    values.put("Connections", view.admission().connections());
    values.put("Outstanding", view.outstandingRequests());
    values.put("Zxid", hex(view.lastProcessedZxid()));
    values.put("Mode", view.mode());
    values.put("Node count", view.nodeCount());
    ServerView.MemberView member = view.member();
    ServerView.LeaderView leader = member == null ? null : member.leader();
    if (leader != null) {
      values.put(
          "Proposal sizes last/min/max",
          slashed(
              leader.lastProposalBytes(), leader.minProposalBytes(), leader.maxProposalBytes()));
    }
    return lines(": ", values);
  }

  private static String slashed(Number first, Number second, Number third) {
    return first + "/" + second + "/" + third;
  }

  private static String watchSummary(ServerView view) {
    ServerView.WatchSummary summary = view.dataWatchSummary();
    return "%s connections watching %s paths\nTotal watches:%s\n"
        .formatted(summary.connections(), summary.paths(), summary.watches());
  }

  private static String digests(ServerView view) {
    return view.digestLog().stream()
        .map(entry -> Long.toHexString(entry.zxid()) + ": " + entry.digest() + "\n")
        .collect(Collectors.joining());
  }

  static String hex(long number) {
    return "0x" + Long.toHexString(number);
  }
}

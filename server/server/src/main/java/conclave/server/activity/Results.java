package conclave.server.activity;

import conclave.etcd.host.CallObserver;
import conclave.keyspace.Refusal;
import conclave.protocol.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The column for results: empty for success, ZooKeeper's name of an error, or a message. */
public final class Results {
  public static final String OK = "";

  private static final int MAX_LENGTH = 120;

  /** A number, unless it is the value of a setting or part of a name. */
  private static final Pattern NUMBER = Pattern.compile("(?<![=\\w])\\d[\\dxa-f]*");

  private static final List<String> ERRORS =
      Stream.of(ErrorCode.values())
          .map(each -> each == ErrorCode.OK ? OK : each.name().replace("_", ""))
          .toList();

  /** Recipes expect these answers. */
  private static final Set<String> ORDINARY =
      Set.of(
          OK,
          of(ErrorCode.NO_NODE),
          of(ErrorCode.NODE_EXISTS),
          of(ErrorCode.BAD_VERSION),
          of(ErrorCode.NOT_EMPTY),
          of(ErrorCode.NO_WATCHER),
          CallObserver.COMPARE_FAILED,
          CallObserver.CANCELLED,
          Refusal.AUTH_NOT_ENABLED.text());

  private Results() {}

  public static String of(ErrorCode error) {
    return ERRORS.get(error.ordinal());
  }

  /** Returns a message without what differs between its occurrences: numbers, paths and quotes. */
  public static String of(String message) {
    int end = 0;
    while (end < Math.min(message.length(), MAX_LENGTH) && "/\"".indexOf(message.charAt(end)) < 0) {
      end++;
    }
    return message.isEmpty()
        ? OK
        : NUMBER.matcher(message.substring(0, end)).replaceAll("N")
            + (end < message.length() ? Names.MORE : "");
  }

  /** Whether a correct application doesn't get this result from a healthy server. */
  public static boolean isFailure(String result) {
    return !result.isEmpty() && !ORDINARY.contains(result);
  }
}

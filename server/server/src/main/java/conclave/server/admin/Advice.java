package conclave.server.admin;

import conclave.protocol.status.MemberState;
import conclave.server.config.ServerConfig;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Fits the commands in the core's messages, which assume a plain {@code zoo.cfg}, to the way in
 * which this server was started.
 *
 * @param configFile how an operator names the configuration of any member
 * @param supervised replaces all sentences with such commands; null without a supervisor
 */
public record Advice(String configFile, @Nullable String supervised) {
  public static final Advice PLAIN = new Advice(MemberState.USUAL_CONFIG_FILE, null);

  private static final Pattern SENTENCE_END = Pattern.compile("(?<=\\.) (?=[A-Z])");
  private static final Pattern COMMAND =
      Pattern.compile("`conclave (recover|reset-member)|with --join");
  private static final Pattern FILE_IN_COMMAND = Pattern.compile("(`conclave [a-z -]+ )zoo\\.cfg");

  public static Advice of(ServerConfig config, Assessment assessment) {
    boolean isEtcd = config.ports().etcd().member() != null;
    return new Advice(isEtcd ? "DATA-DIR/zoo.cfg" : PLAIN.configFile, assessment.advice());
  }

  /** Returns the message with commands that work for this server. */
  public String fit(String message) {
    if (supervised == null || !COMMAND.matcher(message).find()) {
      return FILE_IN_COMMAND.matcher(message).replaceAll("$1" + configFile);
    }
    return SENTENCE_END
        .splitAsStream(message)
        .filter(COMMAND.asPredicate().negate())
        .map(sentence -> sentence.endsWith(".") ? sentence + " " : sentence + ". ")
        .collect(Collectors.joining("", "", supervised));
  }
}

package conclave.failover;

import java.util.List;
import java.util.Map;

/** A configured command or request: a health check, a hook or a fencing method. */
sealed interface Call {
  long timeoutMs();

  /**
   * A process.
   *
   * @param words the program and its arguments
   */
  record Command(List<String> words, long timeoutMs) implements Call {
    public Command {
      words = List.copyOf(words);
    }
  }

  /**
   * An HTTP request. In url, headers and body, {@code ${NAME}} is replaced by the environment
   * variable that a command would get.
   *
   * @param status the status code that means success; 0 for any from 200 to 299
   */
  record Http(
      String method,
      String url,
      Map<String, String> headers,
      String body,
      int status,
      long timeoutMs)
      implements Call {
    public Http {
      headers = Map.copyOf(headers);
    }
  }

  /**
   * A TCP connection.
   *
   * @param send the request; empty for none
   * @param expect text that the response must contain; empty to close the connection immediately
   */
  record Tcp(String host, int port, String send, String expect, long timeoutMs) implements Call {
    /** A connection that is closed immediately. */
    public Tcp(String host, int port, long timeoutMs) {
      this(host, port, "", "", timeoutMs);
    }
  }

  /**
   * A command on another machine, run by the system's ssh client without a terminal or prompts.
   *
   * @param target host or user@host; variables are replaced as in {@link Http}, in the command, too
   * @param options additional arguments of ssh
   */
  record Ssh(String target, int port, List<String> options, String command, long timeoutMs)
      implements Call {
    public Ssh {
      options = List.copyOf(options);
    }
  }

  /** A request to the other node's controller to make its service standby. */
  record Graceful(long timeoutMs) implements Call {}
}

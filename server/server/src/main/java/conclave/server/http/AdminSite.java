package conclave.server.http;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * ZooKeeper's AdminServer: {@code /commands} lists the commands, {@code /commands/<name>} runs one
 * and answers in JSON.
 *
 * @param commandUrl {@code admin.commandURL}
 */
public record AdminSite(
    String commandUrl, AdminCommands commands, AdminSnapshot snapshot, AdminRestore restore)
    implements Site {
  @Override
  public Workload workload(RequestHead request) {
    String name = nameOf(request.path());
    if (name == null) {
      return Workload.SMALL;
    }
    return AdminSnapshot.NAMES.contains(name)
        ? Workload.SNAPSHOT
        : commands.isListing(name) ? Workload.LISTING : Workload.SMALL;
  }

  @Override
  public Page show(RequestHead request) {
    if (request.method().equals("TRACE")) {
      return Page.FORBIDDEN;
    }
    String name = nameOf(request.path());
    if (name == null) {
      return Page.NOT_FOUND;
    }
    if (!request.isRead()) {
      return Page.WRONG_METHOD;
    }
    if (AdminSnapshot.NAMES.contains(name)) {
      return request.method().equals("GET") ? snapshot.show(request) : Page.WRONG_METHOD;
    }
    if (AdminRestore.NAMES.contains(name)) {
      return Page.WRONG_METHOD;
    }
    return name.isEmpty() ? listing() : commands.run(name, request.parameters());
  }

  @Override
  public boolean takesBody(RequestHead request) {
    String name = nameOf(request.path());
    return request.method().equals("POST") && name != null && AdminRestore.NAMES.contains(name);
  }

  @Override
  public UploadDecision receive(RequestHead request) {
    return restore.receive(request);
  }

  /** The command in a path, empty for the list of them; null for other pages. */
  private @Nullable String nameOf(String path) {
    return path.equals(commandUrl)
        ? ""
        : path.startsWith(commandUrl + "/") ? path.substring(commandUrl.length() + 1) : null;
  }

  private Page listing() {
    StringBuilder html = new StringBuilder();
    for (String name : commands.names()) {
      html.append("<a href=\"%s/%s\">%s</a>\n<br/>\n".formatted(escape(commandUrl), name, name));
    }
    return new Page(200, "text/html; charset=utf-8", html.toString());
  }

  private static String escape(String text) {
    return text.replace("&", "&amp;").replace("\"", "&quot;").replace("<", "&lt;");
  }

  /** An answer with the command's name and its error, or null. */
  static Page answer(int status, String command, @Nullable String error) {
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    members.put("command", command);
    members.put("error", error);
    return json(status, members);
  }

  static Page json(int status, Map<String, @Nullable Object> members) {
    return new Page(status, "application/json; charset=utf-8", Json.of(members));
  }
}

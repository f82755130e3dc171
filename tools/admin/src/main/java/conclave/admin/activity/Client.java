package conclave.admin.activity;

import conclave.admin.member.Item;
import conclave.recipes.json.Json;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A client as the member that it has used knows it.
 *
 * @param address with the port, if the member knows that
 * @param user empty without a login
 * @param tenant its name for quotas
 * @param session empty for a client of etcd
 */
public record Client(String address, String user, String tenant, String session) {
  private static final Pattern PORT = Pattern.compile("^(\\[.*]|[^:]*):\\d+$");

  /** Stands for clients that are unknown, or too small for rows of their own. */
  static final Client OTHER = new Client("other", "", "", "");

  boolean isOther() {
    return address.equals(OTHER.address);
  }

  static Client of(Item item) {
    return new Client(
        item.text("address"), item.text("user"), item.text("tenant"), item.text("session"));
  }

  /** Returns the same for all connections of a user on a host. */
  Client withoutConnection() {
    return new Client(
        PORT.matcher(address).replaceFirst("$1").replace("[", "").replace("]", ""),
        user,
        tenant,
        "");
  }

  /** Returns the address and the user. */
  public String name() {
    return user.isEmpty() ? address : address + " (" + user + ")";
  }

  public Object json() {
    return Json.object(
        "address",
        address,
        "user",
        user,
        "tenant",
        tenant,
        "session",
        session.isEmpty() ? null : session);
  }

  static @Nullable Object json(@Nullable Client client) {
    return client == null ? null : client.json();
  }
}

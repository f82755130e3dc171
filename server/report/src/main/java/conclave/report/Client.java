package conclave.report;

import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A client as the member that it has used knows it.
 *
 * @param address with the port, if the member knows that
 * @param user empty without a login
 * @param tenant its name for quotas
 * @param session null for a client of etcd
 */
public record Client(String address, String user, String tenant, @Nullable String session) {
  private static final Pattern PORT = Pattern.compile("^(\\[.*]|[^:]*):\\d+$");

  /** Other clients count under an address, a login, a path or "super". */
  private static final Pattern DEFINED_TENANT = Pattern.compile("(?!super$)(?=.*[A-Za-z])[\\w.-]+");

  /** Stands for clients that are unknown, or too small for rows of their own. */
  public static final Client OTHER = new Client("other", "", "", null);

  public boolean isOther() {
    return address.equals(OTHER.address);
  }

  /** Returns the same for all connections of a user on a host. */
  public Client withoutConnection() {
    return new Client(
        PORT.matcher(address).replaceFirst("$1").replace("[", "").replace("]", ""),
        user,
        tenant,
        null);
  }

  /** Returns the address, the user, and the tenant if one is defined for the client. */
  public String name() {
    return address + details();
  }

  /** Returns what follows the address in {@link #name}. */
  public String details() {
    StringJoiner details = new StringJoiner(", ", " (", ")").setEmptyValue("");
    if (!user.isEmpty()) {
      details.add(user);
    }
    if (DEFINED_TENANT.matcher(tenant).matches()) {
      details.add("tenant " + tenant);
    }
    return details.toString();
  }
}

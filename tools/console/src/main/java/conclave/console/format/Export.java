package conclave.console.format;

import conclave.admin.text.DataJson;
import conclave.client.ConnectString;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.Paths;
import conclave.recipes.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON format of exported subtrees: {@code
 * {"format":"conclave-export-1","path":…,"znodes":[…]}}. Each znode has its own line, parents
 * first, with a path relative to the top, which is {@code /}. A znode has {@code data} (text) or
 * {@code dataBase64}, and {@code acl}. Container and TTL znodes are exported as persistent znodes,
 * because clients can't distinguish them.
 */
public final class Export {
  public static final String FORMAT = "conclave-export-1";
  private static final int ALL = 31;
  private static final String SERVERS_OWN = "/zookeeper";

  /**
   * A znode of an export.
   *
   * @param path relative to the top
   */
  public record Znode(String path, byte @Nullable [] data, List<Acl> acl) {}

  private Export() {}

  /**
   * Whether an export of the whole tree omits the znode: every server has its own {@code
   * /zookeeper}.
   *
   * @param servers the connection string; below a chroot, {@code /zookeeper} is an ordinary name
   */
  public static boolean isServersOwn(String servers, String top, String path) {
    return top.equals(Paths.ROOT)
        && (path.equals(SERVERS_OWN) || path.startsWith(SERVERS_OWN + "/"))
        && ConnectString.parse(servers).chroot().isEmpty();
  }

  /**
   * Whether this is the empty znode that servers show for etcd's keys. Its import would keep an
   * ensemble from storing keys.
   *
   * @param path including the chroot
   */
  public static boolean standsForKeys(String path, List<Acl> acl) {
    return path.equals(Paths.KEYS) && acl.equals(Acl.READ_ONLY);
  }

  /** Converts an absolute path to a path relative to {@code top}, which becomes the root. */
  public static String relative(String top, String path) {
    if (path.equals(top)) {
      return Paths.ROOT;
    }
    return top.equals(Paths.ROOT) ? path : path.substring(top.length());
  }

  /** The reverse of {@link #relative}. */
  public static String absolute(String top, String relative) {
    if (relative.equals(Paths.ROOT)) {
      return top;
    }
    return top.equals(Paths.ROOT) ? relative : top + relative;
  }

  public static Map<String, @Nullable Object> object(
      String relative, byte @Nullable [] data, List<Acl> acl) {
    Map<String, @Nullable Object> object = Json.object("path", relative);
    DataJson.put(object, data);
    List<Object> entries = new ArrayList<>();
    for (Acl each : acl) {
      entries.add(
          Json.object("scheme", each.id().scheme(), "id", each.id().id(), "perms", each.perms()));
    }
    object.put("acl", entries);
    return object;
  }

  /**
   * Parses an export.
   *
   * @throws IllegalArgumentException if the text is not a valid export
   */
  public static List<Znode> parse(String text) {
    if (!(Json.parse(text) instanceof Map<?, ?> top) || !FORMAT.equals(top.get("format"))) {
      throw new IllegalArgumentException("its \"format\" is not \"" + FORMAT + "\"");
    }
    if (!(top.get("znodes") instanceof List<?> list)) {
      throw new IllegalArgumentException("it has no \"znodes\"");
    }
    List<Znode> znodes = new ArrayList<>();
    for (Object item : list) {
      if (!(item instanceof Map<?, ?> object)) {
        throw new IllegalArgumentException("znode " + znodes.size() + " is not an object");
      }
      znodes.add(znode(object, znodes.size()));
    }
    return znodes;
  }

  /**
   * Parses one element of {@code znodes}.
   *
   * @throws IllegalArgumentException if the text is not a valid znode
   */
  public static Znode parseZnode(String text) {
    if (!(Json.parse(text) instanceof Map<?, ?> object)) {
      throw new IllegalArgumentException("a znode is not an object");
    }
    return znode(object, 0);
  }

  private static Znode znode(Map<?, ?> object, int number) {
    if (!(object.get("path") instanceof String path) || !Paths.isValid(path)) {
      throw new IllegalArgumentException("znode " + number + " has no valid \"path\"");
    }
    return new Znode(path, data(object, path), acl(object.get("acl"), path));
  }

  private static byte @Nullable [] data(Map<?, ?> object, String path) {
    if (object.get("dataBase64") instanceof String base64) {
      try {
        return Base64.getDecoder().decode(base64);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("the data of " + path + " is not valid base64", e);
      }
    }
    return object.get("data") instanceof String text ? text.getBytes(StandardCharsets.UTF_8) : null;
  }

  private static List<Acl> acl(@Nullable Object value, String path) {
    if (value == null) {
      return Acl.OPEN;
    }
    List<Acl> acl = new ArrayList<>();
    for (Object item : value instanceof List<?> list ? list : List.of(value)) {
      if (item instanceof Map<?, ?> entry
          && entry.get("scheme") instanceof String scheme
          && entry.get("id") instanceof String id
          && entry.get("perms") instanceof Long perms
          && (perms & ALL) == perms) {
        acl.add(new Acl(perms.intValue(), new Id(scheme, id)));
      } else {
        throw new IllegalArgumentException("the \"acl\" of " + path + " is not valid");
      }
    }
    return acl;
  }
}

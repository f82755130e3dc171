package conclave.admin.subtree;

import conclave.admin.text.DataJson;
import conclave.protocol.Acl;
import conclave.protocol.EphemeralOwner;
import conclave.protocol.Id;
import conclave.protocol.Paths;
import conclave.report.json.Inline;
import conclave.report.json.Json;
import conclave.report.json.OmitNull;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of exported subtrees, which docs/reference/files.md describes. Each znode has its own
 * line, parents first, with a path relative to the top.
 */
public final class ExportFormat {
  public static final String NAME = "conclave-export-1";
  static final String END = "]}";

  private static final Set<String> MEMBERS =
      Set.of("path", "data", "dataBase64", "acl", "counter", "container", "ttlMs");

  private ExportFormat() {}

  static String head(String top) {
    return "{\"format\":" + Json.line(NAME) + ",\"path\":" + Json.line(top) + ",\"znodes\":[";
  }

  private record Item(
      String path,
      @Inline DataJson data,
      List<AclEntry> acl,
      @OmitNull @Nullable Integer counter,
      @OmitNull @Nullable Boolean container,
      @OmitNull @Nullable Long ttlMs) {}

  record AclEntry(String scheme, String id, int perms) {}

  static String line(Znode znode) {
    boolean isContainer = EphemeralOwner.isContainer(znode.owner());
    return Json.line(
        new Item(
            znode.path(),
            DataJson.of(znode.data()),
            json(znode.acl()),
            znode.counter() > 0 ? znode.counter() : null,
            isContainer ? true : null,
            !isContainer && EphemeralOwner.isTtl(znode.owner(), true)
                ? EphemeralOwner.ttlMs(znode.owner())
                : null));
  }

  static List<AclEntry> json(List<Acl> acl) {
    return acl.stream()
        .map(each -> new AclEntry(each.id().scheme(), each.id().id(), each.perms()))
        .toList();
  }

  /**
   * Converts an element of {@code znodes}.
   *
   * @param number its index, for messages
   * @throws IllegalArgumentException if it is not valid
   */
  static Znode znode(@Nullable Object item, int number) {
    if (!(item instanceof Map<?, ?> object)) {
      throw new IllegalArgumentException("znode " + number + " is not an object");
    }
    if (!(object.get("path") instanceof String path) || !Paths.isValid(path)) {
      throw new IllegalArgumentException("znode " + number + " has no valid \"path\"");
    }
    for (Object member : object.keySet()) {
      if (!MEMBERS.contains(String.valueOf(member))) {
        throw new IllegalArgumentException(path + " has the unknown member " + Json.line(member));
      }
    }
    return new Znode(
        path,
        object.containsKey("data") || object.containsKey("dataBase64"),
        data(object, path),
        acl(object.get("acl"), path),
        counter(object.get("counter"), path),
        owner(object.get("container"), object.get("ttlMs"), path),
        null);
  }

  private static long owner(@Nullable Object container, @Nullable Object ttlMs, String path) {
    if (ttlMs == null && (container == null || container instanceof Boolean)) {
      return Boolean.TRUE.equals(container) ? EphemeralOwner.CONTAINER : 0;
    }
    if (container == null
        && (ttlMs instanceof Integer || ttlMs instanceof Long)
        && ttlMs instanceof Number ms
        && ms.longValue() > 0
        && ms.longValue() <= EphemeralOwner.MAX_TTL_MS) {
      return EphemeralOwner.ofTtl(ms.longValue());
    }
    throw new IllegalArgumentException(
        "%s may have either \"container\":true or a \"ttlMs\" from 1 to %s"
            .formatted(path, EphemeralOwner.MAX_TTL_MS));
  }

  private static byte @Nullable [] data(Map<?, ?> object, String path) {
    Object text = object.get("data");
    Object base64 = object.get("dataBase64");
    if (text != null && base64 != null) {
      throw new IllegalArgumentException(path + " has both \"data\" and \"dataBase64\"");
    }
    if (text instanceof String string) {
      byte[] bytes = DataJson.bytes(string);
      if (bytes == null) {
        throw new IllegalArgumentException("the data of " + path + " is not valid Unicode");
      }
      return bytes;
    }
    if (base64 instanceof String string) {
      try {
        return Base64.getDecoder().decode(string);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("the data of " + path + " is not valid base64", e);
      }
    }
    if (text != null || base64 != null) {
      throw new IllegalArgumentException("the data of " + path + " is not a string in quotes");
    }
    return null;
  }

  private static List<Acl> acl(@Nullable Object value, String path) {
    if (value == null) {
      return List.of();
    }
    List<Acl> acl = new ArrayList<>();
    for (Object item : value instanceof List<?> list ? list : List.of(value)) {
      if (item instanceof Map<?, ?> entry
          && entry.get("scheme") instanceof String scheme
          && entry.get("id") instanceof String id
          && entry.get("perms") instanceof Integer perms
          && (perms & Acl.ALL) == perms) {
        acl.add(new Acl(perms, new Id(scheme, id)));
      } else {
        throw new IllegalArgumentException("the \"acl\" of " + path + " is not valid");
      }
    }
    if (acl.isEmpty()) {
      throw new IllegalArgumentException("the \"acl\" of " + path + " is empty");
    }
    if (Acls.hidesHash(acl)) {
      throw new IllegalArgumentException(
          "the \"acl\" of "
              + path
              + " has x for a password hash, which would lock that user out; export again with"
              + " ADMIN permission");
    }
    return acl;
  }

  private static int counter(@Nullable Object value, String path) {
    if (value == null) {
      return Znode.UNKNOWN;
    }
    if (value instanceof Integer number && number >= 0) {
      return number;
    }
    throw new IllegalArgumentException(
        "the \"counter\" of " + path + " is not a number from 0 to " + Integer.MAX_VALUE);
  }
}

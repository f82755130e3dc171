package conclave.etcd.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import conclave.etcd.host.PortSecurity.Audit;
import conclave.etcd.host.PortSecurity.Result;
import conclave.etcd.rpc.GrpcStatus;
import conclave.keyspace.AuthChange;
import conclave.keyspace.KeyRange;
import conclave.keyspace.Permission;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes the audit lines of one call, without values and passwords. A change that the call passes
 * to the replica is logged with the replica's reply, also if the client has disconnected. Any other
 * is logged when the call ends.
 */
final class CallAudit {
  private static final int MAX_KEY_BYTES = 1_024;

  /** The methods that never change anything. A new method counts as a change until it is here. */
  private static final Set<String> READING =
      Set.of(
          "Range",
          "Watch",
          "LeaseKeepAlive",
          "LeaseTimeToLive",
          "LeaseLeases",
          "MemberList",
          "Status",
          "Hash",
          "HashKV",
          "Defragment",
          "Check",
          "Authenticate",
          "AuthStatus",
          "UserGet",
          "UserList",
          "RoleGet",
          "RoleList",
          "Leader",
          "Observe");

  /** Whether these change something depends on their request. */
  private static final Set<String> SOMETIMES_READING = Set.of("Txn", "Alarm");

  /** The fields of requests that name what is changed. None of them holds a secret. */
  private static final List<String> NAMING_FIELDS =
      List.of("key", "range_end", "name", "user", "role", "ID", "targetID", "revision");

  private final Audit audit;
  private final String address;
  private final String method;
  private @Nullable Message request;
  private boolean hasExecuted;

  private CallAudit(Audit audit, String address, String method) {
    this.audit = audit;
    this.address = address;
    this.method = method;
  }

  /** Returns null unless changes are logged, and this method may make some. */
  static @Nullable CallAudit of(@Nullable Audit audit, String path, String address) {
    if (audit == null) {
      return null;
    }
    String method = path.substring(path.lastIndexOf('/') + 1);
    return READING.contains(method) ? null : new CallAudit(audit, address, method);
  }

  boolean isFull() {
    return audit.isFull();
  }

  void received(Message message) {
    request = message;
  }

  void executing() {
    hasExecuted = true;
  }

  /**
   * @param reply null if it is unknown whether the replica has made the change
   */
  void executed(String user, Request change, @Nullable Reply reply) {
    Result result =
        reply == null
            ? Result.INVOKED
            : reply instanceof Reply.Refused ? Result.FAILURE : Result.SUCCESS;
    if (change instanceof Request.Txn txn && reply instanceof Reply.Txn done) {
      List<Request.Operation> branch = done.succeeded() ? txn.success() : txn.failure();
      if (!method.equals("Txn") && branch.isEmpty()) {
        // The comparison has failed, as for a Proclaim by a candidate that doesn't lead.
        audit.write(user, address, operation(), namingFields(), Result.FAILURE);
      }
      for (int i = 0; i < branch.size(); i++) {
        if (!branch.get(i).isRead()) {
          executed(user, branch.get(i), done.replies().get(i));
        }
      }
    } else if (change instanceof Request.Put put) {
      audit.write(user, address, "put", range(KeyRange.of(put.key())), result);
    } else if (change instanceof Request.DeleteRange delete) {
      audit.write(user, address, "deleteRange", range(delete.range()), result);
    } else {
      audit.write(user, address, operation(), details(change), result);
    }
  }

  /** Logs a call that has ended without passing a change to the replica. */
  void ended(String user, GrpcStatus status) {
    if (!hasExecuted && !(SOMETIMES_READING.contains(method) && request != null)) {
      boolean isUnknown =
          request != null
              && (status.equals(GrpcStatus.CANCELLED) || status.code() == GrpcStatus.UNAVAILABLE);
      Result result = status.isOk() ? Result.SUCCESS : isUnknown ? Result.INVOKED : Result.FAILURE;
      audit.write(user, address, operation(), namingFields(), result);
    }
  }

  private String operation() {
    return operationOf(method);
  }

  /** Returns a method's name as logs and lists show it, for example {@code deleteRange}. */
  static String operationOf(String path) {
    String name = path.substring(path.lastIndexOf('/') + 1);
    return Character.toLowerCase(name.charAt(0)) + name.substring(1);
  }

  private Map<String, String> details(Request change) {
    Map<String, String> details = namingFields();
    if (change instanceof Request.LeaseGrant grant) {
      details.put("id", Long.toHexString(grant.id()));
    } else if (change instanceof Request.ChangeAuth auth
        && auth.change().kind() == AuthChange.Kind.GRANT_PERMISSION) {
      Permission permission = auth.change().permissions().get(0);
      details.putAll(range(permission.range()));
      details.put("permission", permission.type().name().toLowerCase(Locale.ROOT));
    }
    return details;
  }

  private Map<String, String> namingFields() {
    Map<String, String> details = new LinkedHashMap<>();
    Message message = request;
    if (message == null) {
      return details;
    }
    for (String name : NAMING_FIELDS) {
      FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
      if (field != null && message.hasField(field)) {
        details.put(label(name), text(name, message.getField(field)));
      }
    }
    return details;
  }

  /** In an audit line, {@code user} is the client. */
  private static String label(String field) {
    return field.equals("user") ? "name" : field.endsWith("ID") ? "id" : field;
  }

  private static String text(String field, Object value) {
    if (value instanceof Long number) {
      // etcdctl shows the ids of leases and members in hexadecimal.
      return field.endsWith("ID") ? Long.toHexString(number) : number.toString();
    }
    ByteString bytes =
        value instanceof ByteString given ? given : ByteString.copyFromUtf8(value.toString());
    return text(bytes.toByteArray());
  }

  private static Map<String, String> range(KeyRange range) {
    Map<String, String> details = new LinkedHashMap<>();
    details.put("key", text(range.key()));
    if (range.end().length > 0) {
      details.put("range_end", text(range.end()));
    }
    return details;
  }

  /** Escapes all but printable ASCII, so that a key can't forge a field or a line. */
  private static String text(byte[] key) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < Math.min(key.length, MAX_KEY_BYTES); i++) {
      int each = key[i] & 0xff;
      if (each < ' ' || each > '~' || each == '\\') {
        text.append(String.format(Locale.ROOT, "\\x%02x", each));
      } else {
        text.append((char) each);
      }
    }
    return key.length > MAX_KEY_BYTES ? text + "..." : text.toString();
  }
}

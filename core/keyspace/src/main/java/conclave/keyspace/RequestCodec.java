package conclave.keyspace;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes requests that a member forwards to the leader. Each begins with its kind (byte). The
 * members may have different versions, so the encoding must stay readable.
 */
public final class RequestCodec {
  private static final int RANGE = 1;
  private static final int PUT = 2;
  private static final int DELETE_RANGE = 3;
  private static final int TXN = 4;
  private static final int MISSING = 5;
  private static final int COMPACT = 6;
  private static final int LEASE_GRANT = 7;
  private static final int LEASE_REVOKE = 8;
  private static final int ALARM = 9;
  private static final int ADVERTISE = 10;
  private static final int CHANGE_AUTH = 11;
  private static final int AS = 12;
  private static final int IMPORT = 13;

  /** Protects the stack. The port for etcd's clients accepts only about half as many levels. */
  private static final int MAX_DEPTH = 256;

  private RequestCodec() {}

  public static void write(Request request, JuteWriter out) {
    if (request instanceof Request.Operation operation) {
      writeOperation(operation, out);
    } else if (request instanceof Request.Compact compact) {
      out.writeByte(COMPACT);
      out.writeLong(compact.revision());
    } else if (request instanceof Request.LeaseGrant grant) {
      out.writeByte(LEASE_GRANT);
      out.writeLong(grant.id());
      out.writeLong(grant.ttlSeconds());
    } else if (request instanceof Request.LeaseRevoke revoke) {
      out.writeByte(LEASE_REVOKE);
      out.writeLong(revoke.id());
    } else if (request instanceof Request.Alarm alarm) {
      out.writeByte(ALARM);
      out.writeBool(alarm.isActive());
    } else if (request instanceof Request.Advertise member) {
      out.writeByte(ADVERTISE);
      out.writeLong(member.cluster());
      out.writeLong(member.member());
      out.writeString(member.clientUrl());
    } else if (request instanceof Request.ChangeAuth auth) {
      out.writeByte(CHANGE_AUTH);
      auth.change().write(out);
    } else if (request instanceof Request.Import imported) {
      out.writeByte(IMPORT);
      imported.step().write(out);
    } else if (request instanceof Request.As as) {
      out.writeByte(AS);
      out.writeString(as.user());
      write(as.request(), out);
    } else {
      throw new IllegalArgumentException("request=" + request);
    }
  }

  private static void writeOperation(Request.Operation operation, JuteWriter out) {
    if (operation instanceof Request.Range range) {
      write(range, out);
    } else if (operation instanceof Request.Put put) {
      out.writeByte(PUT);
      out.writeBuffer(put.key());
      out.writeBuffer(put.value());
      out.writeLong(put.lease());
      out.writeBool(put.previous());
      out.writeBool(put.ignoreValue());
      out.writeBool(put.ignoreLease());
    } else if (operation instanceof Request.DeleteRange delete) {
      out.writeByte(DELETE_RANGE);
      write(delete.range(), out);
      out.writeBool(delete.previous());
    } else if (operation instanceof Request.Txn txn) {
      out.writeByte(TXN);
      out.writeVector(txn.compares(), (to, compare) -> write(compare, to));
      out.writeVector(txn.success(), (to, part) -> writeOperation(part, to));
      out.writeVector(txn.failure(), (to, part) -> writeOperation(part, to));
    } else {
      out.writeByte(MISSING);
    }
  }

  private static void write(KeyRange range, JuteWriter out) {
    out.writeBuffer(range.key());
    out.writeBuffer(range.end());
  }

  private static void write(Request.Range range, JuteWriter out) {
    out.writeByte(RANGE);
    write(range.range(), out);
    out.writeLong(range.limit());
    out.writeLong(range.revision());
    out.writeByte(range.sort().target().ordinal());
    out.writeByte(range.sort().order().ordinal());
    out.writeLong(range.filter().minModRevision());
    out.writeLong(range.filter().maxModRevision());
    out.writeLong(range.filter().minCreateRevision());
    out.writeLong(range.filter().maxCreateRevision());
    out.writeBool(range.keysOnly());
    out.writeBool(range.countOnly());
  }

  private static void write(Compare compare, JuteWriter out) {
    write(compare.range(), out);
    out.writeByte(compare.target().ordinal());
    out.writeByte(compare.result().ordinal());
    out.writeLong(compare.number());
    out.writeBuffer(compare.value());
  }

  /**
   * Reads a request.
   *
   * @throws MalformedRecordException if it is malformed, or of a kind that this version doesn't
   *     know
   */
  public static Request read(JuteReader in) {
    int kind = in.readByte();
    return kind == AS
        ? new Request.As(AuthChange.readNullableName(in), readPlain(in.readByte(), in))
        : readPlain(kind, in);
  }

  private static Request readPlain(int kind, JuteReader in) {
    return switch (kind) {
      case COMPACT -> new Request.Compact(in.readLong());
      case LEASE_GRANT -> new Request.LeaseGrant(in.readLong(), in.readLong());
      case LEASE_REVOKE -> new Request.LeaseRevoke(in.readLong());
      case ALARM -> new Request.Alarm(in.readBool());
      case CHANGE_AUTH -> new Request.ChangeAuth(AuthChange.read(in));
      case IMPORT -> new Request.Import(ImportStep.read(in));
      case AS -> throw new MalformedRecordException("request with two senders");
      case ADVERTISE -> new Request.Advertise(in.readLong(), in.readLong(), in.readString());
      default -> readOperation(kind, in, 0);
    };
  }

  private static Request.Operation readOperation(int kind, JuteReader in, int depth) {
    return switch (kind) {
      case RANGE -> readRangeRequest(in);
      case PUT ->
          new Request.Put(
              KeyWrite.readBytes(in),
              KeyWrite.readBytes(in),
              in.readLong(),
              in.readBool(),
              in.readBool(),
              in.readBool());
      case DELETE_RANGE -> new Request.DeleteRange(readRange(in), in.readBool());
      case TXN ->
          new Request.Txn(
              in.readVector(RequestCodec::readCompare),
              readBranch(in, depth + 1),
              readBranch(in, depth + 1));
      case MISSING -> new Request.Missing();
      default -> throw new MalformedRecordException("kind of request=" + kind);
    };
  }

  private static List<Request.Operation> readBranch(JuteReader in, int depth) {
    if (depth > MAX_DEPTH) {
      throw new MalformedRecordException("more than " + MAX_DEPTH + " nested transactions");
    }
    // Not sized by the count: each level could claim all the remaining bytes.
    List<Request.Operation> operations = new ArrayList<>();
    for (int left = in.readCount(); left > 0; left--) {
      operations.add(readOperation(in.readByte(), in, depth));
    }
    return operations;
  }

  private static KeyRange readRange(JuteReader in) {
    return new KeyRange(KeyWrite.readBytes(in), KeyWrite.readBytes(in));
  }

  private static Request.Range readRangeRequest(JuteReader in) {
    return new Request.Range(
        readRange(in),
        in.readLong(),
        in.readLong(),
        new Request.Sort(
            readEnum(Request.Sort.Target.values(), in), readEnum(Request.Sort.Order.values(), in)),
        new Request.Filter(in.readLong(), in.readLong(), in.readLong(), in.readLong()),
        in.readBool(),
        in.readBool());
  }

  private static Compare readCompare(JuteReader in) {
    return new Compare(
        readRange(in),
        readEnum(Compare.Target.values(), in),
        readEnum(Compare.Result.values(), in),
        in.readLong(),
        KeyWrite.readBytes(in));
  }

  private static <T> T readEnum(T[] values, JuteReader in) {
    int index = in.readByte();
    if (index < 0 || index >= values.length) {
      throw new MalformedRecordException("value=" + index + " values=" + values.length);
    }
    return values[index];
  }
}

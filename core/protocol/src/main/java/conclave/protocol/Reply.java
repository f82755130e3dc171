package conclave.protocol;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The body of a successful reply. A failed request's reply has only a {@link ReplyHeader} with the
 * error code.
 */
public sealed interface Reply {

  /** A success without content. */
  Reply NOTHING = new Nothing();

  void write(JuteWriter out);

  record Nothing() implements Reply {
    @Override
    public void write(JuteWriter out) {}
  }

  /** The reply to create and sync. */
  record OfPath(String path) implements Reply {
    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
    }
  }

  /** The reply to create2, createContainer and createTTL. */
  record OfPathAndStat(String path, Stat stat) implements Reply {
    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
      stat.write(out);
    }
  }

  /** The reply to exists, setData and setACL. */
  record OfStat(Stat stat) implements Reply {
    @Override
    public void write(JuteWriter out) {
      stat.write(out);
    }
  }

  /** The reply to getData and reconfig. */
  record OfData(byte @Nullable [] data, Stat stat) implements Reply {
    @Override
    public void write(JuteWriter out) {
      out.writeBuffer(data);
      stat.write(out);
    }
  }

  /** The reply to getACL. */
  record OfAcl(List<Acl> acl, Stat stat) implements Reply {
    @Override
    public void write(JuteWriter out) {
      Acl.writeList(out, acl);
      stat.write(out);
    }
  }

  /** The reply to getChildren and getEphemerals. */
  record OfNames(List<String> names) implements Reply {
    @Override
    public void write(JuteWriter out) {
      out.writeVector(names, JuteWriter::writeString);
    }
  }

  /** The reply to getChildren2. */
  record OfNamesAndStat(List<String> names, Stat stat) implements Reply {
    @Override
    public void write(JuteWriter out) {
      out.writeVector(names, JuteWriter::writeString);
      stat.write(out);
    }
  }

  /** The reply to listWithData. The last two lists are empty unless they were requested. */
  record OfChildren(List<String> names, Stat stat, List<Stat> stats, List<byte @Nullable []> data)
      implements Reply {
    @Override
    public void write(JuteWriter out) {
      out.writeVector(names, JuteWriter::writeString);
      stat.write(out);
      out.writeVector(stats, (w, each) -> each.write(w));
      out.writeInt(data.size());
      for (byte[] each : data) {
        out.writeBuffer(each);
      }
    }

    static OfChildren read(JuteReader in) {
      List<String> names = in.readVector(JuteReader::readString);
      Stat stat = Stat.read(in);
      List<Stat> stats = in.readVector(Stat::read);
      List<byte @Nullable []> data = new ArrayList<>();
      for (int left = in.readCount(); left > 0; left--) {
        data.add(in.readBuffer());
      }
      return new OfChildren(names, stat, stats, data);
    }
  }

  /**
   * The reply to getChildrenPage.
   *
   * @param stats by name, if they were requested; without children that the client may not read
   * @param stat the parent's
   */
  record OfPage(List<String> names, Map<String, Stat> stats, Stat stat, boolean hasMore)
      implements Reply {
    @Override
    public void write(JuteWriter out) {
      out.writeInt(names.size());
      for (String name : names) {
        Stat ofChild = stats.get(name);
        out.writeString(name);
        out.writeBool(ofChild != null);
        if (ofChild != null) {
          ofChild.write(out);
        }
      }
      stat.write(out);
      out.writeBool(hasMore);
    }

    static OfPage read(JuteReader in) {
      List<String> names = new ArrayList<>();
      Map<String, Stat> stats = new HashMap<>();
      for (int left = in.readCount(); left > 0; left--) {
        String name = in.readString();
        names.add(name);
        if (in.readBool()) {
          stats.put(name, Stat.read(in));
        }
      }
      return new OfPage(names, stats, Stat.read(in), in.readBool());
    }
  }

  /** The reply to getAllChildrenNumber, and to addWatch, where it is an error code and always 0. */
  record OfNumber(int number) implements Reply {
    @Override
    public void write(JuteWriter out) {
      out.writeInt(number);
    }
  }

  /** The reply to whoAmI. */
  record OfClients(List<ClientInfo> clients) implements Reply {
    @Override
    public void write(JuteWriter out) {
      out.writeVector(clients, (w, client) -> client.write(w));
    }
  }

  /** The reply to sasl. */
  record OfToken(byte @Nullable [] token) implements Reply {
    @Override
    public void write(JuteWriter out) {
      out.writeBuffer(token);
    }
  }

  /** The reply to multi and multiRead. */
  record OfMulti(List<OpResult> results) implements Reply {
    @Override
    public void write(JuteWriter out) {
      for (OpResult result : results) {
        result.write(out);
      }
      MultiHeader.writeEnd(out);
    }

    /** A copy with {@link ErrorCode#forOldClients} applied to every error. */
    public OfMulti forOldClients() {
      return new OfMulti(
          results.stream()
              .map(result ->
                  new OpResult(result.op(), result.error().forOldClients(), result.reply()))
              .toList());
    }
  }

  /**
   * The result of one operation of a multi: if {@code error} is {@link ErrorCode#OK}, the reply to
   * {@code op}.
   *
   * <p>An operation that failed, was rolled back, or was skipped after another one failed has type
   * &minus;1 and the error code as its body. The code of a rolled-back operation is OK, so check
   * {@link #refused}.
   *
   * @param op null for type &minus;1
   */
  record OpResult(@Nullable OpCode op, ErrorCode error, Reply reply) {

    public static OpResult refused(ErrorCode error) {
      return new OpResult(null, error, NOTHING);
    }

    void write(JuteWriter out) {
      if (op == null) {
        MultiHeader.write(out, OpCode.ERROR.code(), false, error.code());
        out.writeInt(error.code());
      } else {
        MultiHeader.write(out, op.code(), false, 0);
        reply.write(out);
      }
    }

    static OpResult read(MultiHeader header, JuteReader in) {
      OpCode op = OpCode.of(header.type());
      if (op == null || op == OpCode.ERROR) {
        return refused(ErrorCode.of(in.readInt()));
      }
      if (header.err() != 0) {
        // See Request.MultiRead.keepsTypes.
        return refused(ErrorCode.of(header.err()));
      }
      return new OpResult(op, ErrorCode.OK, Reply.read(op, in));
    }
  }

  /** A znode's {@link EphemeralOwner}. */
  record OfOwner(long owner) implements Reply {
    @Override
    public void write(JuteWriter out) {
      out.writeLong(owner);
    }
  }

  /** Reads the body of a reply to {@code op}. */
  static Reply read(OpCode op, JuteReader in) {
    return switch (op) {
      case CREATE, SYNC, CREATE_IF_NOT_EXISTS -> new OfPath(in.readString());
      case CREATE2, CREATE_CONTAINER, CREATE_TTL ->
          new OfPathAndStat(in.readString(), Stat.read(in));
      case EXISTS, SET_DATA, SET_ACL -> new OfStat(Stat.read(in));
      case GET_DATA, RECONFIG -> new OfData(in.readBuffer(), Stat.read(in));
      case GET_ACL -> new OfAcl(Acl.readList(in), Stat.read(in));
      case GET_CHILDREN, GET_EPHEMERALS, LIST_RECURSIVE ->
          new OfNames(in.readVector(JuteReader::readString));
      case LIST_WITH_DATA -> OfChildren.read(in);
      case GET_OWNER -> new OfOwner(in.readLong());
      case GET_CHILDREN_PAGE -> OfPage.read(in);
      case GET_CHILDREN2, FILTERED_LIST ->
          new OfNamesAndStat(in.readVector(JuteReader::readString), Stat.read(in));
      case GET_ALL_CHILDREN_NUMBER, ADD_WATCH -> new OfNumber(in.readInt());
      case WHO_AM_I -> new OfClients(in.readVector(ClientInfo::read));
      case SASL -> new OfToken(in.readBuffer());
      case MULTI, MULTI_READ -> readMulti(in);
      case DELETE,
          DELETE_CONTAINER,
          CHECK,
          CHECK_NOT_EXISTS,
          CHECK_STAT,
          TRY_REMOVE,
          REMOVE_RECURSIVE,
          PING,
          AUTH,
          SET_WATCHES,
          SET_WATCHES2,
          CHECK_WATCHES,
          REMOVE_WATCHES,
          CREATE_SESSION,
          CLOSE_SESSION ->
          NOTHING;
      case NOTIFICATION, ERROR -> throw new MalformedRecordException("not a reply: " + op);
    };
  }

  private static Reply readMulti(JuteReader in) {
    List<OpResult> results = new ArrayList<>();
    while (true) {
      MultiHeader header = MultiHeader.read(in);
      if (header.done()) {
        return new OfMulti(results);
      }
      results.add(OpResult.read(header, in));
    }
  }
}

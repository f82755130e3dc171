package conclave.state;

import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Extensions;
import conclave.protocol.Id;
import conclave.protocol.JuteWriter;
import conclave.protocol.KeeperFlag;
import conclave.protocol.MultiHeader;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Writes replies to reads directly from the tree, or captures them. Stateless, so any number of
 * threads may use it.
 */
final class Reader {
  private static final String NUL = "\0";

  /** The header of a part of a multiRead, and its error. */
  private static final int PART_HEADER_BYTES = 13;

  private final StateConfig config;
  private final Tree tree;
  private final Stats stats;
  private final Ancestors ancestors;
  private final Listings listings;
  private final Supplier<Set<KeeperFlag>> keeperFlags;

  Reader(StateConfig config, Tree tree, Supplier<Set<KeeperFlag>> keeperFlags) {
    this.keeperFlags = keeperFlags;
    this.config = config;
    this.tree = tree;
    this.stats = new Stats(tree);
    this.ancestors = new Ancestors(config, tree);
    this.listings = new Listings(tree, (node, caller) -> permits(node, Acl.READ, caller));
  }

  ErrorCode read(Request request, Caller caller, JuteWriter out) {
    if (request instanceof Request.Unreadable) {
      return ErrorCode.MARSHALLING_ERROR;
    }
    if (!reaches(request, caller)) {
      return ErrorCode.NO_AUTH;
    }
    return switch (request.op()) {
      case EXISTS -> exists(((Request.Exists) request).path(), caller, out);
      case GET_DATA -> getData(((Request.GetData) request).path(), caller, out);
      case GET_CHILDREN, GET_CHILDREN2 -> getChildren((Request.GetChildren) request, caller, out);
      case GET_ACL -> getAcl(((Request.GetAcl) request).path(), caller, out);
      case GET_OWNER -> getOwner(((Request.GetOwner) request).path(), caller, out);
      case GET_ALL_CHILDREN_NUMBER ->
          getAllChildrenNumber(((Request.GetAllChildrenNumber) request).path(), caller, out);
      default -> {
        CapturedReply reply = capture(request, caller);
        reply.write(out, Integer.MAX_VALUE);
        yield reply.error();
      }
    };
  }

  /** Estimates the memory that {@link #capture} allocates. */
  long captureBytes(Request request, Caller caller) {
    if (!reaches(request, caller)) {
      return 0;
    }
    if (request instanceof Request.MultiRead multi) {
      long bytes = 0;
      if (check(multi, caller) == ErrorCode.OK) {
        for (Request part : multi.ops()) {
          bytes += PART_HEADER_BYTES + ReplySection.BYTES + captureBytes(part, caller);
        }
      }
      return bytes;
    }
    if (request instanceof Request.GetEphemerals) {
      ZnodeSet owned = tree.ephemeralsOf(caller.sessionId());
      return owned == null ? 0 : (long) Znode.REFERENCE_BYTES * owned.size();
    }
    if (request instanceof Request.GetAcl get) {
      Znode node = tree.find(get.path());
      // The writer reserves three bytes for a character.
      return node == null
          ? 0
          : tree.acl(node).stream()
              .mapToLong(entry ->
                  3L * (Integer.BYTES + entry.id().scheme().length() + entry.id().id().length()))
              .sum();
    }
    return request instanceof Request.OfPath list && !list.op().isPointRead()
        ? listings.captureBytes(list)
        : 0;
  }

  CapturedReply capture(Request request, Caller caller) {
    int parts = request instanceof Request.MultiRead multi ? multi.ops().size() + 1 : 1;
    CapturedReply reply = new CapturedReply(tree.garbage, parts, parts * PART_HEADER_BYTES);
    return reply.end(capture(request, caller, reply));
  }

  /** Adds nothing to {@code out} unless the result is OK. */
  private ErrorCode capture(Request request, Caller caller, CapturedReply out) {
    if (request instanceof Request.Unreadable) {
      return ErrorCode.MARSHALLING_ERROR;
    }
    if (!reaches(request, caller)) {
      return ErrorCode.NO_AUTH;
    }
    return switch (request.op()) {
      case EXISTS, GET_DATA -> captureZnode((Request.OfPath) request, caller, out);
      case GET_ACL, GET_OWNER, GET_ALL_CHILDREN_NUMBER -> read(request, caller, out.literal());
      case GET_CHILDREN,
          GET_CHILDREN2,
          FILTERED_LIST,
          LIST_WITH_DATA,
          LIST_RECURSIVE,
          GET_CHILDREN_PAGE ->
          listings.capture((Request.OfPath) request, caller, out);
      case GET_EPHEMERALS -> getEphemerals(((Request.GetEphemerals) request).prefix(), caller, out);
      case MULTI_READ -> multiRead((Request.MultiRead) request, caller, out);
      default -> throw new IllegalArgumentException("not a read: " + request);
    };
  }

  private ErrorCode captureZnode(Request.OfPath request, Caller caller, CapturedReply out) {
    Znode node = tree.findShown(request.path());
    if (node == null || !permits(node, Acl.READ, caller)) {
      // An error, or a virtual znode.
      return read(request, caller, out.literal());
    }
    out.add(new ReplySection.Single(stats, node, request.op() == OpCode.GET_DATA));
    return ErrorCode.OK;
  }

  private ErrorCode exists(String path, Caller caller, JuteWriter out) {
    if (path.contains(NUL)) {
      return ErrorCode.BAD_ARGUMENTS;
    }
    Znode node = tree.findShown(path);
    if (node == null && Extensions.isAnnouncement(path)) {
      announcement(path).stat().write(out);
      return ErrorCode.OK;
    }
    if (node == null) {
      return ErrorCode.NO_NODE;
    }
    if (!permits(node, Acl.READ, caller)) {
      return ErrorCode.NO_AUTH;
    }
    stats.write(node, node.content, out);
    return ErrorCode.OK;
  }

  private ErrorCode getData(String path, Caller caller, JuteWriter out) {
    Znode node = tree.findShown(path);
    if (node == null && Extensions.isAnnouncement(path)) {
      announcement(path).write(out);
      return ErrorCode.OK;
    }
    if (node == null) {
      return ErrorCode.NO_NODE;
    }
    if (!permits(node, Acl.READ, caller)) {
      return ErrorCode.NO_AUTH;
    }
    byte[] content = node.content;
    Content.writeData(content, out);
    stats.write(node, content, out);
    return ErrorCode.OK;
  }

  /** A virtual znode. A real one with its path hides it. */
  private Reply.OfData announcement(String path) {
    return path.equals(Extensions.PATH)
        ? Extensions.announcement()
        : KeeperFlag.announcement(keeperFlags.get());
  }

  private ErrorCode getChildren(Request.GetChildren request, Caller caller, JuteWriter out) {
    Znode node = tree.findShown(request.path());
    if (node == null || !permits(node, Acl.READ, caller)) {
      return node == null ? ErrorCode.NO_NODE : ErrorCode.NO_AUTH;
    }
    Znode[] children = node.children();
    out.writeInt(children.length);
    for (Znode child : children) {
      byte[] content = child.content;
      out.writeBuffer(content, Content.nameStart(content), Content.nameLength(content));
    }
    if (request.op() == OpCode.GET_CHILDREN2) {
      stats.write(node, node.content, out);
    }
    return ErrorCode.OK;
  }

  private ErrorCode getAcl(String path, Caller caller, JuteWriter out) {
    Znode stored = tree.find(path);
    if (stored == null) {
      return ErrorCode.NO_NODE;
    }
    Znode node = tree.shown(stored);
    if (!permits(node, Acl.READ | Acl.ADMIN, caller)) {
      return ErrorCode.NO_AUTH;
    }
    List<Acl> acl = tree.isReserved(stored) ? Acl.READ_ONLY : tree.acl(node);
    Acl.writeList(out, permits(node, Acl.ADMIN, caller) ? acl : masked(acl));
    stats.write(node, node.content, out);
    return ErrorCode.OK;
  }

  /** Hides password hashes from clients that may not change the ACL. */
  private static List<Acl> masked(List<Acl> acl) {
    List<Acl> masked = new ArrayList<>(acl.size());
    for (Acl entry : acl) {
      Id id = entry.id();
      int colon = id.id().indexOf(':');
      masked.add(
          id.scheme().equals("digest") && colon >= 0
              ? new Acl(entry.perms(), new Id(id.scheme(), id.id().substring(0, colon) + ":x"))
              : entry);
    }
    return masked;
  }

  private ErrorCode getAllChildrenNumber(String path, Caller caller, JuteWriter out) {
    Znode node = tree.findShown(path);
    if (node == null) {
      return ErrorCode.NO_NODE;
    }
    if (!permits(node, Acl.READ, caller)) {
      return ErrorCode.NO_AUTH;
    }
    out.writeInt(node.descendants());
    return ErrorCode.OK;
  }

  private ErrorCode getOwner(String path, Caller caller, JuteWriter out) {
    Znode node = tree.findShown(path);
    if (node == null || !permits(node, Acl.READ, caller)) {
      return node == null ? ErrorCode.NO_NODE : ErrorCode.NO_AUTH;
    }
    out.writeLong(Content.owner(node.content));
    return ErrorCode.OK;
  }

  private ErrorCode getEphemerals(String prefix, Caller caller, CapturedReply out) {
    String wanted = prefix.isBlank() || prefix.strip().equals("/") ? "" : prefix;
    ZnodeSet owned = tree.ephemeralsOf(caller.sessionId());
    Znode[] nodes = owned == null ? new Znode[0] : owned.toArray();
    if (ancestors.isEnabled()) {
      nodes =
          Arrays.stream(nodes)
              .filter(node -> ancestors.admit(node.path(), caller.ids()))
              .toArray(Znode[]::new);
    }
    out.add(
        new ReplySection.FullPaths(
            nodes, node -> wanted.isEmpty() || node.path().startsWith(wanted)));
    return ErrorCode.OK;
  }

  private ErrorCode check(Request.MultiRead request, Caller caller) {
    for (Request op : request.ops()) {
      if (!op.op().isAllowedInMultiRead()) {
        return ErrorCode.MARSHALLING_ERROR;
      }
    }
    return listings.examinesTooMuch(request, part -> reaches(part, caller))
        ? ErrorCode.BAD_ARGUMENTS
        : ErrorCode.OK;
  }

  private ErrorCode multiRead(Request.MultiRead request, Caller caller, CapturedReply reply) {
    ErrorCode refusal = check(request, caller);
    if (refusal != ErrorCode.OK) {
      return refusal;
    }
    JuteWriter out = reply.literal();
    for (Request op : request.ops()) {
      int start = out.length();
      // As in ClickHouse Keeper, a filtered list is answered as getChildren2.
      OpCode type = op.op() == OpCode.FILTERED_LIST ? OpCode.GET_CHILDREN2 : op.op();
      MultiHeader.write(out, type.code(), false, 0);
      ErrorCode error = capture(op, caller, reply);
      reply.endPart(error);
      if (error != ErrorCode.OK) {
        out.truncate(start);
        if (request.keepsTypes()) {
          MultiHeader.write(out, type.code(), false, error.code());
        } else {
          MultiHeader.write(out, OpCode.ERROR.code(), false, error.code());
          out.writeInt(error.code());
        }
      }
    }
    MultiHeader.writeEnd(out);
    return ErrorCode.OK;
  }

  private boolean reaches(Request request, Caller caller) {
    return !ancestors.isEnabled()
        || !(request instanceof Request.OfPath of)
        || ancestors.admit(of.path(), caller.ids());
  }

  private boolean permits(Znode node, int perm, Caller caller) {
    return node.acl() == AclTable.OPEN
        || config.skipAcl()
        || AclRules.permits(tree.acl(node), perm, caller.ids(), config.authSchemes());
  }
}

package conclave.state;

import conclave.protocol.ChildFilter;
import conclave.protocol.ErrorCode;
import conclave.protocol.JuteWriter;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** Captures lists: children, their pages, children with their data, and descendants. Stateless. */
final class Listings {
  private static final int MAX_PAGE_CHILDREN = 10_000;

  /** A page ends with the child that exceeds this. */
  private static final int MAX_PAGE_BYTES = 256 << 10;

  /** A child in a page, with a name of ordinary length. */
  private static final int PAGE_ENTRY_BYTES = 128;

  /** A multiRead may examine so many znodes in addition to twice the tree. */
  private static final long MAX_REPEATED_ZNODES = 1_000_000;

  private final Tree tree;
  private final Stats stats;
  private final BiPredicate<Znode, Caller> mayRead;

  Listings(Tree tree, BiPredicate<Znode, Caller> mayRead) {
    this.tree = tree;
    this.stats = new Stats(tree);
    this.mayRead = mayRead;
  }

  /** Estimates the memory that {@link #capture} allocates. */
  long captureBytes(Request.OfPath request) {
    Znode parent = tree.find(request.path());
    if (parent == null) {
      return 0;
    }
    long children = parent.childCount();
    if (request instanceof Request.GetChildrenPage page) {
      return Math.min(
          2L * MAX_PAGE_BYTES, PAGE_ENTRY_BYTES * Math.min(children, Math.max(0, page.limit())));
    }
    if (request instanceof Request.ListRecursive list) {
      return (long) Znode.REFERENCE_BYTES * mostDescendants(parent, list);
    }
    long bytes = ReplySection.BYTES + Znode.REFERENCE_BYTES * children;
    if (request instanceof Request.FilteredList list && list.op() == OpCode.LIST_WITH_DATA) {
      Branch branch = parent.branch;
      long listed =
          branch == null || list.filter() == ChildFilter.ALL
              ? children
              : branch.count(filterOf(list));
      bytes +=
          ReplySection.BYTES + (list.withStat() ? ReplySection.Metadata.ELEMENT_BYTES * listed : 0);
      bytes +=
          ReplySection.BYTES + (list.withData() ? ReplySection.Data.ELEMENT_BYTES * listed : 0);
    }
    return bytes;
  }

  /** Adds nothing to {@code out} unless the result is OK. */
  ErrorCode capture(Request.OfPath request, Caller caller, CapturedReply out) {
    Znode parent = tree.findShown(request.path());
    if (parent == null) {
      return ErrorCode.NO_NODE;
    }
    if (!mayRead.test(parent, caller)) {
      return ErrorCode.NO_AUTH;
    }
    if (request instanceof Request.GetChildrenPage page) {
      return page(parent, page, caller, out.literal());
    }
    if (request instanceof Request.FilteredList list && list.op() == OpCode.LIST_WITH_DATA) {
      return withData(parent, list, caller, out);
    }
    if (request instanceof Request.ListRecursive list) {
      out.add(new ReplySection.FullPaths(descendants(parent, list, caller), node -> true));
    } else {
      out.add(new ReplySection.Names(parent.children(), filterOf(request)));
      if (request.op() != OpCode.GET_CHILDREN) {
        out.add(new ReplySection.Single(stats, parent, false));
      }
    }
    return ErrorCode.OK;
  }

  /**
   * Filtered and limited lists can be short, so the limit for replies doesn't bound a multiRead
   * that repeats them. Writes would wait for it.
   */
  boolean examinesTooMuch(Request.MultiRead request, Predicate<Request> isReached) {
    long znodes = 0;
    for (Request part : request.ops()) {
      Znode parent = part.usesExtension() ? tree.find(((Request.OfPath) part).path()) : null;
      if (parent != null && isReached.test(part)) {
        znodes +=
            part instanceof Request.ListRecursive ? parent.descendants() : parent.childCount();
      }
    }
    return znodes > 2L * tree.nodeCount() + MAX_REPEATED_ZNODES;
  }

  private Predicate<Znode> filterOf(Request request) {
    return request instanceof Request.FilteredList list
        ? child -> list.filter().accepts(tree.shownOwner(Content.owner(child.content)))
        : child -> true;
  }

  private ErrorCode page(
      Znode parent, Request.GetChildrenPage request, Caller caller, JuteWriter out) {
    if (request.limit() < 1) {
      return ErrorCode.BAD_ARGUMENTS;
    }
    int limit = Math.min(request.limit(), MAX_PAGE_CHILDREN);
    List<Znode> next = after(parent, request.after(), limit + 1);
    List<String> names = new ArrayList<>();
    Map<String, Stat> ofChildren = new HashMap<>();
    int bytes = 0;
    while (names.size() < Math.min(limit, next.size()) && bytes < MAX_PAGE_BYTES) {
      Znode child = tree.shown(next.get(names.size()));
      String name = child.name();
      names.add(name);
      bytes += Content.nameLength(child.content);
      if (request.withStat() && mayRead.test(child, caller)) {
        ofChildren.put(name, stats.of(child));
        bytes += Stat.LENGTH;
      }
    }
    new Reply.OfPage(names, ofChildren, stats.of(parent), names.size() < next.size()).write(out);
    return ErrorCode.OK;
  }

  private static List<Znode> after(Znode parent, String name, int limit) {
    Branch branch = parent.branch;
    return branch == null ? List.of() : branch.after(name, limit);
  }

  private ErrorCode withData(
      Znode parent, Request.FilteredList request, Caller caller, CapturedReply out) {
    Znode[] children = parent.children();
    Predicate<Znode> filter = filterOf(request);
    int count = 0;
    for (Znode stored : children) {
      Znode child = tree.shown(stored);
      if (filter.test(child)) {
        if ((request.withStat() || request.withData()) && !mayRead.test(child, caller)) {
          return ErrorCode.NO_AUTH;
        }
        children[count++] = child;
      }
    }
    children = first(count, children);
    Znode[] none = {};
    out.add(new ReplySection.Names(children, child -> true));
    out.add(new ReplySection.Single(stats, parent, false));
    out.add(new ReplySection.Metadata(stats, request.withStat() ? children : none));
    out.add(new ReplySection.Data(request.withData() ? children : none));
    return ErrorCode.OK;
  }

  private static Znode[] first(int count, Znode[] nodes) {
    return count == nodes.length ? nodes : Arrays.copyOf(nodes, count);
  }

  private static int mostDescendants(Znode top, Request.ListRecursive request) {
    return (int) Math.min(top.descendants(), Integer.toUnsignedLong(request.limit()));
  }

  /**
   * Reads wide parents in pages, so that a small limit is cheap and every member has the same
   * order.
   */
  private Znode[] descendants(Znode top, Request.ListRecursive request, Caller caller) {
    Znode[] found = new Znode[mostDescendants(top, request)];
    int count = 0;
    // The result is also the queue of the breadth-first search.
    int parent = -1;
    String cursor = "";
    while (count < found.length && parent < count) {
      List<Znode> page = after(parent < 0 ? top : found[parent], cursor, MAX_PAGE_CHILDREN);
      for (Znode stored : page) {
        Znode child = tree.shown(stored);
        if (count < found.length && mayRead.test(child, caller)) {
          found[count++] = child;
        }
      }
      if (page.size() < MAX_PAGE_CHILDREN) {
        parent++;
        cursor = "";
      } else {
        cursor = page.get(page.size() - 1).name();
      }
    }
    return first(count, found);
  }
}

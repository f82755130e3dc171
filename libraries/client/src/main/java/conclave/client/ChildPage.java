package conclave.client;

import conclave.protocol.Reply;
import conclave.protocol.Stat;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A part of a znode's children, from {@link ConclaveClient#getChildrenPage}.
 *
 * <p>The pages of a list don't show one moment. Every child that exists throughout is in exactly
 * one of them; a child that is created or deleted meanwhile is in at most one.
 *
 * <p>A page has at most 10,000 children and about 256 KiB. Its cost doesn't grow with the parent.
 * The last name of a page is a valid cursor even if that child was deleted.
 */
public final class ChildPage {
  private final Reply.OfPage content;
  private final Supplier<CompletableFuture<Outcome<ChildPage>>> next;

  ChildPage(Reply.OfPage content, Supplier<CompletableFuture<Outcome<ChildPage>>> next) {
    this.content = content;
    this.next = next;
  }

  /** The names in {@link conclave.protocol.ChildOrder}, which isn't alphabetical. */
  public List<String> names() {
    return Collections.unmodifiableList(content.names());
  }

  /** The children's metadata by name, if it was requested; without children that can't be read. */
  public Map<String, Stat> stats() {
    return Collections.unmodifiableMap(content.stats());
  }

  /** The parent's metadata, with the number of all children. */
  public Stat stat() {
    return content.stat();
  }

  /** Whether another page follows. A page that is shorter than its limit need not be the last. */
  public boolean hasMore() {
    return content.hasMore();
  }

  /**
   * Reads the next page.
   *
   * @throws IllegalStateException if this is the last one
   */
  public CompletableFuture<Outcome<ChildPage>> next() {
    if (!hasMore()) {
      throw new IllegalStateException("this is the last page");
    }
    return next.get();
  }
}

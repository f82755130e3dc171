package conclave.console.web;

import conclave.http.Page;
import conclave.recipes.json.Json;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects one page of a search for znodes or keys. */
public final class SearchResult {
  private final List<Object> hits = new ArrayList<>();
  private int searched;
  private int unreadable;

  private final CallMemory memory;

  public SearchResult(CallMemory memory) {
    this.memory = memory;
  }

  public void add(String path, boolean matchesName, boolean matchesValue) {
    searched++;
    if (matchesName || matchesValue) {
      memory.reserve(CallMemory.JSON_COPIES * CallMemory.bytesOf(path));
      hits.add(Json.object("path", path, "in", matchesName ? "name" : "value"));
    }
  }

  public void countUnreadable() {
    unreadable++;
  }

  public boolean isFull() {
    return hits.size() >= Limits.SEARCH_HITS;
  }

  public Page page(@Nullable String next) {
    return Replies.object(
        "hits", hits, "searched", searched, "unreadable", unreadable, "next", next);
  }
}

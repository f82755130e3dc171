package conclave.console.coordination;

import conclave.recipes.Contender;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognises the recipes of Conclave, Curator and kazoo by the names of their children. */
enum Layout {
  LOCK,
  ELECTION,
  SEMAPHORE,
  QUEUE;

  private static final int CHILDREN_INSPECTED = 16;
  private static final Pattern ITEM =
      Pattern.compile("^(qn-|queue-.*?|entry-\\d{3}-)(-\\d{9,10}|\\d{10})$");

  static @Nullable Layout of(List<String> children) {
    return children.stream()
        .limit(CHILDREN_INSPECTED)
        .flatMap(child -> ofChild(child).stream())
        .min(Comparator.naturalOrder())
        .orElse(null);
  }

  private static Optional<Layout> ofChild(String child) {
    return Contender.of(child)
        .filter(Contender::hasStandardName)
        .map(contender -> of(contender.kind()))
        .or(() -> ITEM.matcher(child).matches() ? Optional.of(QUEUE) : Optional.empty());
  }

  static Layout of(Contender.Kind kind) {
    return switch (kind) {
      case LOCK, READ, WRITE, KAZOO_LOCK, KAZOO_READ -> LOCK;
      case LATCH -> ELECTION;
      case LEASE -> SEMAPHORE;
    };
  }

  /** Returns the children that take part, in the order in which they are served. */
  List<String> inOrder(List<String> children) {
    return this == QUEUE
        ? itemsInOrder(children)
        : Contender.inOrder(children).stream().map(Contender::znode).toList();
  }

  private record Item(String name, String urgency, int number) {}

  private static List<String> itemsInOrder(List<String> children) {
    List<Item> items = new ArrayList<>();
    for (String child : children) {
      Matcher parts = ITEM.matcher(child);
      if (parts.matches()) {
        items.add(new Item(child, parts.group(1), (int) Long.parseLong(parts.group(2))));
      }
    }
    // Sequence numbers wrap around, so they are compared by their distance.
    int any = items.isEmpty() ? 0 : items.get(0).number();
    return items.stream()
        .sorted(Comparator.comparing(Item::urgency).thenComparingInt(each -> each.number() - any))
        .map(Item::name)
        .toList();
  }
}

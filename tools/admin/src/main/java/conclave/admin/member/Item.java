package conclave.admin.member;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An object in a member's answer. A member that is missing or of another type is empty or 0. */
public record Item(Map<?, ?> members) {
  public static Item of(@Nullable Object value) {
    return new Item(value instanceof Map<?, ?> map ? map : Map.of());
  }

  public boolean has(String name) {
    return members.get(name) != null;
  }

  public String text(String name) {
    return Objects.toString(members.get(name), "");
  }

  public boolean isTrue(String name) {
    return Boolean.TRUE.equals(members.get(name));
  }

  public double decimal(String name) {
    return members.get(name) instanceof Number number ? number.doubleValue() : 0;
  }

  public long number(String name) {
    return members.get(name) instanceof Number number ? number.longValue() : 0;
  }

  public Item object(String name) {
    return of(members.get(name));
  }

  public List<String> names() {
    return members.keySet().stream().map(String::valueOf).toList();
  }

  public List<String> texts(String name) {
    return members.get(name) instanceof List<?> list
        ? list.stream().map(String::valueOf).toList()
        : List.of();
  }

  public List<Item> objects(String name) {
    return members.get(name) instanceof List<?> list
        ? list.stream().map(Item::of).toList()
        : List.of();
  }
}

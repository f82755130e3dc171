package conclave.replica.role;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;

/** Counts the objects that an object keeps in memory, to find leaks. */
public final class ObjectCount {
  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final ArrayDeque<Object> queue = new ArrayDeque<>();

  private ObjectCount() {}

  /** Returns the number of reachable objects of this project, and of elements of collections. */
  public static int reachableFrom(Object root) throws IllegalAccessException {
    ObjectCount count = new ObjectCount();
    count.add(root);
    for (Object next = count.queue.poll(); next != null; next = count.queue.poll()) {
      count.addReferencesOf(next);
    }
    return count.seen.size();
  }

  private void add(Object object) {
    if (object != null && !(object instanceof Class<?>) && seen.add(object)) {
      queue.add(object);
    }
  }

  private void addReferencesOf(Object object) throws IllegalAccessException {
    if (object instanceof Map<?, ?> map) {
      map.keySet().forEach(this::add);
      map.values().forEach(this::add);
    } else if (object instanceof Collection<?> collection) {
      collection.forEach(this::add);
    } else if (object instanceof Object[] array) {
      Arrays.stream(array).forEach(this::add);
    } else if (object.getClass().getName().startsWith("conclave.")) {
      Class<?> type = object.getClass();
      while (type.getName().startsWith("conclave.")) {
        addFieldsOf(object, type);
        type = type.getSuperclass();
      }
    }
  }

  private void addFieldsOf(Object object, Class<?> type) throws IllegalAccessException {
    for (Field field : type.getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
        field.setAccessible(true);
        add(field.get(object));
      }
    }
  }
}

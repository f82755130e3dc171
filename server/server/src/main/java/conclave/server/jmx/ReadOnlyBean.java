package conclave.server.jmx;

import java.time.Instant;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.ReflectionException;

/** A bean without operations and writable attributes. Each read computes the current value. */
final class ReadOnlyBean implements DynamicMBean {
  private record Source(Class<?> type, Supplier<?> value) {}

  private final Map<String, Source> sources;
  private final MBeanInfo info;

  private ReadOnlyBean(String description, Map<String, Source> sources) {
    this.sources = Map.copyOf(sources);
    MBeanAttributeInfo[] attributes =
        sources.entrySet().stream()
            .map(entry -> describe(entry.getKey(), entry.getValue().type()))
            .toArray(MBeanAttributeInfo[]::new);
    this.info = new MBeanInfo(getClass().getName(), description, attributes, null, null, null);
  }

  /** The description is the name, as in ZooKeeper. Exporters use it as a metric's help text. */
  private static MBeanAttributeInfo describe(String name, Class<?> type) {
    return new MBeanAttributeInfo(
        name,
        type.getName(),
        name,
        /* isReadable= */ true,
        /* isWritable= */ false,
        /* isIs= */ false);
  }

  @Override
  public MBeanInfo getMBeanInfo() {
    return info;
  }

  @Override
  public Object getAttribute(String name) throws AttributeNotFoundException {
    Source source = sources.get(name);
    if (source == null) {
      throw new AttributeNotFoundException("No such attribute: " + name);
    }
    return source.value().get();
  }

  /** Omits unknown attributes, as JMX specifies. */
  @Override
  public AttributeList getAttributes(String[] names) {
    AttributeList values = new AttributeList();
    for (String name : names) {
      Source source = name == null ? null : sources.get(name);
      if (source != null) {
        values.add(new Attribute(name, source.value().get()));
      }
    }
    return values;
  }

  @Override
  public void setAttribute(Attribute attribute) throws AttributeNotFoundException {
    throw new AttributeNotFoundException(
        "Can't set " + attribute.getName() + ": Conclave's beans are read-only");
  }

  /** Returns the attributes that were set: none. */
  @Override
  public AttributeList setAttributes(AttributeList attributes) {
    return new AttributeList();
  }

  @Override
  public Object invoke(String operation, Object[] arguments, String[] signature)
      throws ReflectionException {
    throw new ReflectionException(
        new NoSuchMethodException(operation),
        "Can't invoke " + operation + ": Conclave's beans have no operations");
  }

  /** Collects attributes. The method determines the type that clients see. */
  static final class Builder {
    private final Map<String, Source> sources = new LinkedHashMap<>();

    Builder text(String name, Supplier<String> value) {
      return add(name, String.class, value);
    }

    Builder int32(String name, IntSupplier value) {
      return add(name, int.class, value::getAsInt);
    }

    Builder int64(String name, LongSupplier value) {
      return add(name, long.class, value::getAsLong);
    }

    Builder decimal(String name, DoubleSupplier value) {
      return add(name, double.class, value::getAsDouble);
    }

    Builder flag(String name, BooleanSupplier value) {
      return add(name, boolean.class, value::getAsBoolean);
    }

    Builder zxid(String name, LongSupplier value) {
      return text(name, () -> "0x" + Long.toHexString(value.getAsLong()));
    }

    /** Adds {@code StartTime} with the time of this call, in ZooKeeper's format. */
    Builder startTime() {
      Instant now = Instant.now();
      return text("StartTime", () -> Date.from(now).toString());
    }

    private Builder add(String name, Class<?> type, Supplier<?> value) {
      sources.put(name, new Source(type, value));
      return this;
    }

    ReadOnlyBean build(String description) {
      return new ReadOnlyBean(description, sources);
    }
  }
}

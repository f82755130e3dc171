package conclave.server.jmx;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/** The beans that one server has registered. Not thread-safe. */
final class BeanRegistry {
  private final MBeanServer server;
  private final Set<String> registered = new HashSet<>();

  BeanRegistry(MBeanServer server) {
    this.server = server;
  }

  /**
   * Makes {@code wanted} the registered beans, and leaves those alone that exist. Removes first, so
   * that a member never shows two roles. After a failure, the next call does what remains.
   */
  void update(Map<String, Supplier<ReadOnlyBean>> wanted) throws JMException {
    for (String name : List.copyOf(registered)) {
      if (!wanted.containsKey(name)) {
        unregister(name);
      }
    }
    for (Map.Entry<String, Supplier<ReadOnlyBean>> bean : wanted.entrySet()) {
      if (!registered.contains(bean.getKey())) {
        server.registerMBean(bean.getValue().get(), new ObjectName(bean.getKey()));
        registered.add(bean.getKey());
      }
    }
  }

  private void unregister(String name) throws JMException {
    try {
      server.unregisterMBean(new ObjectName(name));
    } catch (InstanceNotFoundException e) {
      // A JMX client has removed it.
    }
    registered.remove(name);
  }
}

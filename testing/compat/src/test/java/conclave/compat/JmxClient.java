package conclave.compat;

import conclave.harness.FreePorts;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import javax.management.JMException;
import javax.management.MBeanInfo;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Reads ZooKeeper's beans from a server's JMX port. Names are given without their domain. */
final class JmxClient implements AutoCloseable {
  private static final String DOMAIN = "org.apache.ZooKeeperService:";
  private static final String REMOTE = "com.sun.management.jmxremote.";

  private final JMXConnector connector;
  private final MBeanServerConnection beans;

  JmxClient(ServerProcess server) throws IOException {
    String port = server.spec().properties().get(REMOTE + "port");
    connector =
        JMXConnectorFactory.connect(
            new JMXServiceURL("service:jmx:rmi:///jndi/rmi://127.0.0.1:" + port + "/jmxrmi"));
    beans = connector.getMBeanServerConnection();
  }

  /** Adds a free JMX port on loopback. */
  static ServerSpec withPort(ServerSpec spec) {
    String port = Integer.toString(FreePorts.next());
    return spec.property(REMOTE + "host", "127.0.0.1")
        .property(REMOTE + "port", port)
        .property(REMOTE + "rmi.port", port)
        .property(REMOTE + "authenticate", "false")
        .property(REMOTE + "ssl", "false")
        .property("java.rmi.server.hostname", "127.0.0.1");
  }

  /** The names with their keys in the order in which the server registered them. */
  Set<String> names() throws IOException, JMException {
    Set<String> names = new TreeSet<>();
    for (ObjectName name : beans.queryNames(new ObjectName(DOMAIN + "*"), null)) {
      names.add(name.getKeyPropertyListString());
    }
    return names;
  }

  MBeanInfo info(String bean) throws IOException, JMException {
    return beans.getMBeanInfo(new ObjectName(DOMAIN + bean));
  }

  Object read(String bean, String attribute) throws IOException, JMException {
    return beans.getAttribute(new ObjectName(DOMAIN + bean), attribute);
  }

  @Override
  public void close() throws IOException {
    connector.close();
  }
}

package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.support.Child;
import example.support.Demo;
import example.support.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.ha.HAServiceProtocol.HAServiceState;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.server.datanode.DataNode;
import org.apache.hadoop.hdfs.server.namenode.NameNode;
import org.apache.hadoop.hdfs.tools.DFSZKFailoverController;
import org.apache.hadoop.hdfs.tools.NNHAServiceTarget;

/**
 * HDFS with two NameNodes, whose failover controllers (ZKFC) hold their election in Conclave. The
 * active NameNode's host dies, and the other takes over. The part to copy is in hdfs-site.xml.
 */
public final class HdfsFailover {
  private static Child start(Demo demo, String node, Class<?> program, String... arguments)
      throws IOException {
    List<String> flags = new ArrayList<>(List.of("-Dexample.node=" + node));
    for (String key : System.getProperties().stringPropertyNames()) {
      if (key.startsWith("example.")) {
        flags.add("-D" + key + "=" + System.getProperty(key));
      }
    }
    String name = node + " " + program.getSimpleName();
    System.out.println("starting " + name + " " + String.join(" ", arguments));
    return demo.start(name, flags, program, arguments);
  }

  private static void await(String node, HAServiceState wanted) throws Exception {
    Configuration config = new HdfsConfiguration();
    NNHAServiceTarget nameNode = new NNHAServiceTarget(config, "example", node);
    await(
        node + " is " + wanted,
        () -> nameNode.getProxy(config, 5_000).getServiceStatus().getState() == wanted);
  }

  /** Polls, because HDFS has no notification. A process that is still starting fails the call. */
  private static void await(String what, Callable<Boolean> condition) throws Exception {
    Instant deadline = Instant.now().plusSeconds(180);
    IOException lastFailure = null;
    while (Instant.now().isBefore(deadline)) {
      try {
        if (condition.call()) {
          System.out.println(what);
          return;
        }
      } catch (IOException e) {
        lastFailure = e;
      }
      Thread.sleep(500);
    }
    throw new IllegalStateException("not within three minutes: " + what, lastFailure);
  }

  private static void write(FileSystem hdfs, String file, String text) throws IOException {
    try (OutputStream out = hdfs.create(new Path(file))) {
      out.write(text.getBytes(UTF_8));
    }
    System.out.println("the client has written " + file);
  }

  private static void read(FileSystem hdfs, String file) throws IOException {
    try (InputStream in = hdfs.open(new Path(file))) {
      System.out.println("the client reads " + file + ": " + new String(in.readAllBytes(), UTF_8));
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      System.setProperty("example.servers", demo.servers());
      List<Integer> ports = Ports.free(6);
      for (int i = 0; i < ports.size(); i++) {
        System.setProperty("example.port." + i, ports.get(i).toString());
      }
      start(demo, "nn1", NameNode.class, "-format").stop();
      start(demo, "nn1", DFSZKFailoverController.class, "-formatZK").stop();
      Child nameNode = start(demo, "nn1", NameNode.class);
      Child controller = start(demo, "nn1", DFSZKFailoverController.class);
      await("nn1", HAServiceState.ACTIVE);
      start(demo, "nn2", NameNode.class, "-bootstrapStandby").stop();
      start(demo, "nn2", NameNode.class);
      start(demo, "nn2", DFSZKFailoverController.class);
      await("nn2", HAServiceState.STANDBY);
      start(demo, "dn1", DataNode.class);

      try (FileSystem hdfs = FileSystem.get(new HdfsConfiguration())) {
        await(
            "dn1 is registered",
            () -> ((DistributedFileSystem) hdfs).getDataNodeStats().length > 0);
        write(hdfs, "/before", "written through nn1");
        controller.kill(); // so only the expiry of its session can start the failover
        nameNode.kill();
        await("nn2", HAServiceState.ACTIVE);
        write(hdfs, "/after", "written through nn2");
        read(hdfs, "/before");
        read(hdfs, "/after");
      }
    }
  }
}

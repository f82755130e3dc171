package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.recipes.Group;
import conclave.recipes.LivenessMonitor;
import conclave.recipes.Membership;
import example.support.Child;
import example.support.Demo;
import java.util.List;

/** A monitor knows which hosts are alive. One host leaves in order, and another dies. */
public final class LiveMembers {
  static final class Host {
    public static void main(String[] arguments) throws Exception {
      try (ConclaveClient client = Demo.connect(arguments[0])) {
        Group group = new Group(client, "/members").start().join();
        Membership me = group.join(arguments[1], "version 1.4".getBytes(UTF_8)).join();
        group.onChange(event -> System.out.println(describe(event)));
        Child.awaitStop();
        group.close();
        System.out.println("leaves");
        me.leave().join();
      }
    }

    private static String describe(Group.Event event) {
      return "sees that "
          + event.member().id()
          + (event instanceof Group.Left ? " has left" : " is a member");
    }
  }

  static final class Monitor {
    public static void main(String[] arguments) throws Exception {
      try (ConclaveClient client = Demo.connect(arguments[0])) {
        List<String> expected = List.of("host-1", "host-2");
        LivenessMonitor monitor = new LivenessMonitor(client, "/members", expected).start().join();
        monitor.onChange(status -> System.out.println(status.id() + " is " + status.state()));
        System.out.print(monitor.report());
        Child.awaitStop();
        System.out.print(monitor.report());
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      Child monitor = demo.start("monitor", Monitor.class).await("0 of 2 present");
      Child first = demo.start("host-1", Host.class).await("host-1 is a member");
      monitor.await("host-1 is PRESENT");
      Child second = demo.start("host-2", Host.class).await("host-2 is a member");
      monitor.await("host-2 is PRESENT");

      first.kill(); // noticed when its session expires
      monitor.await("host-1 is ABSENT");
      second.await("host-1 has left");
      second.stop(); // noticed at once
      monitor.await("host-2 is ABSENT").stop();
    }
  }
}

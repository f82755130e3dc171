package conclave.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.ChildProcess;
import conclave.harness.Command;
import conclave.harness.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/** The release {@code conclave} in a namespace of its own, with an operator's shell. */
final class HelmRelease implements AutoCloseable {
  /** Five servers must fit a node with two cores. */
  private static final String VALUES =
      """
      image: {repository: localhost/conclave, tag: latest, pullPolicy: Never}
      spread: {nodes: preferred}
      networkPolicy: {clients: [{podSelector: {}}]}
      resources: {requests: {cpu: 100m, memory: 256Mi}}
      """;

  private final KubeNode node;
  private final String namespace;
  private final Path directory;
  private final List<ChildProcess> clients = new ArrayList<>();

  HelmRelease(KubeNode node, String namespace) throws IOException {
    this.node = node;
    this.namespace = namespace;
    this.directory = node.directory(namespace);
    write("values.yaml", VALUES);
    run(
        """
        cp /etc/kubernetes/admin.conf "$KUBECONFIG"
        kubectl config set-context --current --namespace $NAMESPACE
        kubectl create namespace $NAMESPACE
        kubectl label namespace $NAMESPACE pod-security.kubernetes.io/enforce=restricted
        """);
  }

  /** Writes a file into the shell's directory. */
  void write(String name, String text) throws IOException {
    Files.writeString(directory.resolve(name), text);
  }

  /** Runs a script, which has the variables CHART, PREVIOUS_CHART and NAMESPACE. */
  Command.Result attempt(String script, String... arguments) {
    return node.command(directory, "bash", "-euo", "pipefail", "-c", script, "bash", arguments)
        .variable("KUBECONFIG", directory.resolve("kubeconfig"))
        .variable("CHART", Path.of(RenderedChart.CHART).toAbsolutePath())
        .variable("PREVIOUS_CHART", KubeNode.PREVIOUS_CHART)
        .variable("NAMESPACE", namespace)
        .runMerged();
  }

  String run(String script) {
    return attempt(script).orFail();
  }

  /** Runs a script in a pod, or in a workload such as {@code deployment/conclave-backup}. */
  Command.Result exec(String pod, String script) {
    return attempt("kubectl exec $1 -- bash -c \"$2\"", pod, script);
  }

  void install(String flags) {
    run("helm install conclave \"$CHART\" -f values.yaml " + flags);
    awaitRollout();
  }

  Command.Result attemptUpgrade(String flags) {
    return attempt("helm upgrade conclave \"$CHART\" --reuse-values " + flags);
  }

  void upgrade(String flags) {
    attemptUpgrade(flags).orFail();
    awaitRollout();
  }

  void scale(int replicas) {
    upgrade("--set replicaCount=" + replicas);
    awaitVoters(replicas);
  }

  void roll() {
    run("kubectl rollout restart statefulset/conclave");
    awaitRollout();
  }

  void awaitRollout() {
    run("kubectl rollout status statefulset/conclave --timeout 8m");
  }

  void awaitVoters(int count) {
    awaitText(
        () -> exec("conclave-0", "conclave status --timeout 20000"),
        count + " of " + count + " voters are up");
  }

  static void awaitText(Supplier<Command.Result> command, String text) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(2))
        .pollInSameThread()
        .untilAsserted(() -> assertThat(command.get().out()).contains(text));
  }

  /** Returns the id of a pod's container, which changes with each start. */
  String container(String pod) {
    return run("kubectl get pod " + pod + " -o jsonpath={.status.containerStatuses[0].containerID}")
        .replace("containerd://", "");
  }

  /** Kills a pod's container, and waits until the same pod is ready again. */
  void restartContainer(String pod) {
    run(
        """
        ctr --namespace k8s.io tasks kill --signal KILL %2$s
        kubectl wait pod/%1$s --timeout 2m --for 'jsonpath={.status.containerStatuses[0].restartCount}=1'
        kubectl wait pod/%1$s --timeout 2m --for condition=Ready
        """
            .formatted(pod, container(pod)));
  }

  /** Starts a class of the tests on the node, with the service's address as its argument. */
  ChildProcess client(Class<?> main) throws IOException {
    List<String> java =
        Jvm.shortLived("-Xmx384m", "-cp", System.getProperty("java.class.path"), main.getName());
    String service = run("kubectl get service conclave -o jsonpath={.spec.clusterIP}:2181");
    ChildProcess client =
        node.command(directory, java, service).start(directory.resolve("client" + clients.size()));
    clients.add(client);
    return client;
  }

  /** Returns the pods, their logs and the events, to explain a failure. */
  String describe() {
    return attempt(
            """
            kubectl get pods,jobs -o wide
            kubectl events
            kubectl logs -l app.kubernetes.io/instance=conclave --prefix --tail 80 --ignore-errors
            """)
        .out();
  }

  @Override
  public void close() {
    clients.forEach(ChildProcess::close);
    run("kubectl delete namespace $NAMESPACE --wait=false");
  }
}

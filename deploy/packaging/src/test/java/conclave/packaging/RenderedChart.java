package conclave.packaging;

import static conclave.packaging.Documents.at;
import static conclave.packaging.Documents.list;
import static conclave.packaging.Documents.text;
import static conclave.packaging.Documents.texts;
import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.harness.Command;
import conclave.harness.KubeApiServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The objects of the release {@code conclave} in the namespace {@code test}. */
record RenderedChart(String yaml) {
  static final String CHART = "../chart/conclave";

  /** The choice that the chart requires. */
  static final String CLIENTS = " --set networkPolicy.clients=namespace";

  static Command.Result helm(String arguments) throws Exception {
    return KubeApiServer.program("helm", (arguments.strip() + " -n test").split(" +"))
        .withoutVariables("HELM_.*")
        .variable("KUBECONFIG", "/dev/null")
        .run();
  }

  static RenderedChart with(String flags) throws Exception {
    boolean hasChoice = flags.contains("networkPolicy") || flags.contains("everything-values");
    return new RenderedChart(
        helm("template conclave " + CHART + (hasChoice ? "" : CLIENTS) + " " + flags).orFail());
  }

  Object job(String task) {
    return object("Job", "conclave-" + task + "-.{5}");
  }

  Object object(String kind, String namePattern) {
    return Documents.parse(yaml).stream()
        .filter(each ->
            text(each, "kind").equals(kind) && text(each, "metadata.name").matches(namePattern))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Does a kubelet's work for a pod, with this release's config maps. Secrets and claims are the
   * engine's volumes of the same name.
   */
  Container run(Object workload, String host, Engine engine) throws Exception {
    Object container = at(workload, "spec.template.spec.containers.0");
    Map<String, String> variables = new HashMap<>();
    for (Object source : list(container, "envFrom")) {
      String secret = text(source, "secretRef.name");
      variables.putAll(
          secret.isEmpty()
              ? configMap(text(source, "configMapRef.name"))
              : entries(engine.volume(secret)));
    }
    for (Object variable : list(container, "env")) {
      Object secret = at(variable, "valueFrom.secretKeyRef");
      variables.put(
          text(variable, "name"),
          secret == null
              ? text(variable, "value")
              : Files.readString(engine.volume(text(secret, "name")).resolve(text(secret, "key"))));
    }
    Map<String, Path> mounts = new HashMap<>();
    for (Object mount : list(container, "volumeMounts")) {
      mounts.put(text(mount, "mountPath"), volume(workload, text(mount, "name"), host, engine));
    }
    List<String> arguments =
        list(container, "args").stream()
            .map(word ->
                Pattern.compile("\\$\\((\\w+)\\)")
                    .matcher((String) word)
                    .replaceAll(name -> variables.get(name.group(1))))
            .toList();
    return engine.run(new Container.Spec(host, variables, mounts, arguments));
  }

  /** Returns the files of a secret that the chart generates. */
  Map<String, String> secret(String name) {
    Map<String, String> files = new HashMap<>(texts(object("Secret", name), "data"));
    files.replaceAll((file, data) -> new String(Base64.getDecoder().decode(data), UTF_8));
    return files;
  }

  private static Map<String, String> entries(Path secret) throws IOException {
    Map<String, String> entries = new HashMap<>();
    try (Stream<Path> files = Files.list(secret)) {
      for (Path file : files.toList()) {
        entries.put(file.getFileName().toString(), Files.readString(file));
      }
    }
    return entries;
  }

  private Map<String, String> configMap(String name) {
    return texts(object("ConfigMap", name), "data");
  }

  private Path volume(Object workload, String name, String host, Engine engine) throws IOException {
    Object volume =
        list(workload, "spec.template.spec.volumes").stream()
            .filter(each -> text(each, "name").equals(name))
            .findFirst()
            .orElse(null);
    String shared =
        text(volume, "secret.secretName") + text(volume, "persistentVolumeClaim.claimName");
    Path folder = engine.volume(shared.isEmpty() ? name + "-" + host : shared);
    if (at(volume, "configMap") != null) {
      for (Map.Entry<String, String> file : configMap(text(volume, "configMap.name")).entrySet()) {
        Files.writeString(folder.resolve(file.getKey()), file.getValue());
      }
    }
    return folder;
  }
}

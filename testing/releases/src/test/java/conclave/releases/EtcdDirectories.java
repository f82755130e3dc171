package conclave.releases;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The directories of three members that were started as etcd, with their {@code conclave.features}.
 */
record EtcdDirectories() implements Artifact {
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final String EXPECTED = "state.txt";
  private static final String LABELS = "words.txt";

  @Override
  public String fileName() {
    return "etcd-directories.zip";
  }

  @Override
  public void record(Path work) throws Exception {
    try (Installation members = new Installation(work)) {
      for (String name : NAMES) {
        members.write(name + ".args", flags(members, name));
        start(members, name);
      }
      NAMES.forEach(members::awaitServing);
      Keys keys = new Keys(members.port("a"));
      keys.write("app", 100);
      awaitAllNames(members);
      keys.enableUsers();
      members.write(EXPECTED, describe(members, "a"));
      members.write(LABELS, labels(members).toString());
      members.save();
    }
  }

  @Override
  public void check(Path work) throws Exception {
    try (Installation members = Installation.open(work)) {
      start(members, "a");
      start(members, "b");
      // Without conclave.features, the absent member counts as unstarted, and has no name.
      assertRecordedState(members, "a");
      assertRecordedState(members, "b");
      start(members, "c");
      assertRecordedState(members, "c");
      new Keys(members.port("c")).logIn("app").put("app/new", "value", 0);
      assertThat(Facts.read(members.file(LABELS)).without(labels(members))).hasToString("");
    }
  }

  /** Only a server that was started as etcd answers words at etcd's port, with further labels. */
  private static Facts labels(Installation members) throws IOException {
    Facts facts = new Facts();
    for (String name : NAMES) {
      AddedWords.addLabels("ensm", members.port(name), facts);
    }
    return facts;
  }

  private static String flags(Installation members, String name) {
    String cluster =
        NAMES.stream()
            .map(each -> each + "=http://" + members.address("peer-" + each))
            .collect(Collectors.joining(","));
    return String.join(
        " ",
        "--name=" + name,
        "--data-dir=files/" + name + (name.equals("b") ? " --wal-dir=files/b-wal" : ""),
        "--listen-client-urls=http://" + members.address(name),
        "--listen-peer-urls=http://" + members.address("peer-" + name),
        "--initial-advertise-peer-urls=http://" + members.address("peer-" + name),
        "--initial-cluster=" + cluster);
  }

  private static void start(Installation members, String name) throws IOException {
    members.start("etcd " + members.read(name + ".args"), Installation.SMALL_LOGS);
  }

  private static void awaitAllNames(Installation members) {
    Keys keys = new Keys(members.port("a"));
    members.eventually(() ->
        assertThat(keys.members()).filteredOn(each -> each.contains("name")).hasSameSizeAs(NAMES));
  }

  private static void assertRecordedState(Installation members, String name) throws Exception {
    members.awaitServing(name);
    assertThat(describe(members, name)).isEqualTo(members.read(EXPECTED));
  }

  private static String describe(Installation members, String name) throws Exception {
    Keys keys = new Keys(members.port(name)).logIn("root");
    Facts facts = keys.describe();
    keys.members().forEach(member -> facts.add("members", member));
    Keys.all("((?:Ensemble|Etcd cluster) id: .*)", members.ask(name, "ensm"))
        .forEach(id -> facts.add("ids", id));
    return facts.toString();
  }
}

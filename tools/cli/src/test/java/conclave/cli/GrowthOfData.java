package conclave.cli;

import conclave.harness.Http;
import conclave.protocol.CreateMode;
import conclave.protocol.Zxid;
import conclave.report.json.Json;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The commands and HTTP operations on znodes, keys and files, for three shapes of data. */
enum GrowthOfData implements GrowthTest.Steps {
  WIDE,
  DEEP,
  LARGE;

  private List<String> names(int scale) {
    return switch (this) {
      case WIDE -> IntStream.range(0, 3_000 * scale).mapToObj(i -> "/n" + i).toList();
      case DEEP ->
          IntStream.range(0, 150 * scale).mapToObj(i -> "/" + i % 5 + "/d".repeat(i / 5)).toList();
      case LARGE -> IntStream.range(0, 10).mapToObj(i -> "/n" + i).toList();
    };
  }

  private String value(int scale) {
    return "some text\n".repeat(this == LARGE ? 5_000 * scale : 1);
  }

  private static Path file(GrowthSite site, String name, Object json) throws Exception {
    return Files.writeString(site.dir.resolve(name), Json.line(json));
  }

  @Override
  public void take(GrowthSite site, int scale) throws Exception {
    List<String> names = names(scale);
    String value = value(scale);
    List<Object> znodes = new ArrayList<>(List.of(Map.of("path", "/", "data", "")));
    names.forEach(name -> znodes.add(Map.of("path", name, "data", value)));
    var keys = names.stream().map(name -> Map.of("key", name, "data", value)).toList();
    Path valueFile = Files.writeString(site.dir.resolve("value"), value);
    String last = names.getLast();

    site.ask(
        "shell import",
        file(site, "z", Map.of("format", "conclave-export-1", "znodes", znodes)),
        "/t");
    site.ask("key import", file(site, "k", Map.of("format", "conclave-keys-1", "keys", keys)), "k");
    znodeCommands(site, last, valueFile);
    keyCommands(site, last, valueFile);
    znodeOperations(site, last, value);
    keyOperations(site, last, value);
    fileCommands(site);
  }

  private static void znodeCommands(GrowthSite site, String last, Path value) throws Exception {
    Path data = site.server.dataDir();
    site.ask("get", "/t" + last);
    site.ask("stat", "/t" + last);
    site.ask("set", "--file", value, "/t" + last);
    site.ask("create", "-p", "/parents" + last);
    site.ask("ls", "/t");
    site.ask("shell ls -R", "/t");
    site.ask("shell tree -s", "/t");
    site.ask("shell find", "/t", "-name", "*1*", "-data", "text");
    site.ask("shell getAllChildrenNumber", "/t");
    site.ask("shell setAcl -R", "/t", "world:anyone:cdrwa");
    site.ask("shell setquota", "-n", 1_000_000, "/t");
    site.ask("shell listquota", "/t");
    site.ask("shell delquota", "/t");
    site.ask("shell export", "/t", site.dir.resolve("export"));
    site.ask("shell import -u", site.dir.resolve("export"), "/t");
    site.ask("copy", "-y", "/t", "/copy");
    site.ask("shell diff", "/t", "/copy");
    site.ask("du", "/t");
    site.ask("delete", "-r", "/copy");
    site.ask("history", "-r", "/copy", "--from", data);
    site.ask("undo", "/copy", "--to", "before last", "-y", "--from", data);
    site.ask("shell deleteall", "/copy");
  }

  private static void keyCommands(GrowthSite site, String last, Path value) throws Exception {
    Path data = site.server.dataDir();
    site.ask("key get", "k" + last);
    site.ask("key get --prefix", "k/");
    site.ask("key put", "--file", value, "k" + last);
    site.ask("key ls", "k/");
    site.ask("key export", "k/", "-o", site.dir.resolve("keys"));
    site.ask("key import -u", site.dir.resolve("keys"));
    site.ask("key delete", "--prefix", "k/");
    site.ask("history --prefix", "k/", "--from", data);
    site.ask("undo --prefix", "k/", "--to", "before last", "-y", "--from", data);
  }

  private static void znodeOperations(GrowthSite site, String last, String value) throws Exception {
    String znode = "t" + last;
    site.get("readZnode", "znodes/" + znode);
    site.call("setZnode", "PUT", "znodes/" + znode, value);
    site.call("createZnode", "POST", "znodes/new" + last + "?parents", value);
    site.call("deleteZnode", "DELETE", "znodes/new" + last, "");
    site.call("setAcl", "PUT", "acls/" + znode, site.get("readAcl", "acls/" + znode));
    var set = Map.of("op", "set", "path", "/" + znode, "data", value);
    site.call(
        "commitTransaction", "POST", "transactions", Json.line(Map.of("operations", List.of(set))));
    site.pages(
        "listChildren",
        "children/t?limit=100&order=natural",
        () -> site.client.create("/t/-", null, CreateMode.PERSISTENT_SEQUENTIAL).join().orThrow());
    site.get("countSubtree", "subtrees/t");
    site.pages("searchZnodes", "search/t?text=missing&values");
    site.pages("findRecipes", "recipes/t?");
    site.call("setQuota", "PUT", "quotas/t", "{\"count\":1000000}");
    site.get("readQuota", "quotas/t");
    site.call("deleteQuota", "DELETE", "quotas/t", "");
    site.call("importZnodes", "POST", "imports/h", site.get("exportZnodes", "exports/t"));
    String before = Zxid.hex(site.client.currentZxid().join());
    site.call("deleteSubtree", "DELETE", "subtrees/h", "");
    site.pages("readHistory", "history/h?recursive&limit=200");
    site.pages("readHistory grouped", "history/h?grouped");
    undo(site, "planUndo", "undo", "undo/h?to=" + before);
  }

  private static void undo(GrowthSite site, String plan, String undo, String target)
      throws Exception {
    Http plain = site.api;
    site.api =
        plain.header("If-Match", (String) Json.parseObject(site.get(plan, target)).get("etag"));
    site.call(undo, "POST", target, "");
    site.api = plain;
  }

  private static void keyOperations(GrowthSite site, String last, String value) throws Exception {
    site.get("readKey", "key?key=k" + last);
    site.call("setKey", "PUT", "key?key=k" + last, value);
    site.call("createKey", "POST", "key?key=new" + last, value);
    site.call("deleteKey", "DELETE", "key?key=new" + last, "");
    site.pages("listKeys", "keys?prefix=k/&order=natural");
    site.pages("searchKeys", "keys/search?prefix=k/&text=missing&values");
    site.pages("findKeyLocks", "keys/locks?key=k/&recursive");
    site.call(
        "importKeys",
        "POST",
        "keys/import?prefix=h/",
        site.get("exportKeys", "keys/export?prefix=k/"));
    String before = Zxid.hex(site.client.currentZxid().join());
    site.call("deleteKeys", "DELETE", "keys?prefix=h/", "");
    site.pages("readKeyHistory", "keys/history?key=h/&recursive&limit=200");
    undo(site, "planKeyUndo", "undoKeys", "keys/undo?key=h/&recursive&to=" + before);
  }

  private static void fileCommands(GrowthSite site) throws Exception {
    Path data = site.server.dataDir();
    Path repository = site.dir.resolve("repository");
    Path restored = site.dir.resolve("restored");
    Path log = newest(data, "log.");
    site.server.stop();
    site.run("log dump", log);
    site.run("log verify", log);
    site.run("log chop", "--zxid", "0x10", "-o", site.dir.resolve("chopped"), log);
    site.run("log recover", Files.copy(log, site.dir.resolve(log.getFileName())));
    site.run("backup create", data, repository);
    site.run("backup verify", repository);
    site.run("backup list", repository);
    site.run("backup reindex", repository);
    site.run(
        "restore",
        repository,
        "--config",
        Files.writeString(site.dir.resolve("zoo.cfg"), "clientPort=2181\ndataDir=" + restored));
    Path snapshot = newest(restored, "snapshot.");
    site.run("snapshot dump", snapshot);
    site.run("snapshot summary", snapshot);
    site.run("snapshot verify", snapshot);
    site.run("snapshot compare", snapshot, snapshot);
  }

  private static Path newest(Path dataDir, String prefix) {
    return Arrays.stream(dataDir.resolve("version-2").toFile().listFiles())
        .filter(file -> file.getName().startsWith(prefix))
        .max(Comparator.comparing(File::lastModified))
        .orElseThrow()
        .toPath();
  }
}

package conclave.cli;

import static conclave.cli.SubtreeTools.ANONYMOUS;
import static conclave.cli.SubtreeTools.OWNER;
import static conclave.cli.SubtreeTools.SUPER;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.harness.FreePorts;
import conclave.harness.Http;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.server.auth.Identities;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** With {@code protect.root}, a new child of the root is private unless it is given an ACL. */
class PrivateTopZnodesTest {
  private static final List<Acl> ONLY_SUPER_USER = List.of(new Acl(0, Id.ANYONE));

  @RegisterExtension final Captured captured = new Captured();

  @AutoClose
  private final SubtreeTools tools = new SubtreeTools("protect.root=true", "protect.subtrees=true");

  private void run(String line) {
    tools.run(captured, 0, SUPER, line.split(" "));
  }

  private List<Acl> acl(String path) {
    return tools.client.blocking().getAcl(path);
  }

  private void assertPrivate(String... paths) {
    assertThat(paths).allSatisfy(path -> assertThat(acl(path)).as(path).isEqualTo(ONLY_SUPER_USER));
  }

  private void assertOpen(String... paths) {
    assertThat(paths).allSatisfy(path -> assertThat(acl(path)).as(path).isEqualTo(Acl.OPEN));
  }

  @Test
  void createClosesTheTopZnode() {
    run("create /vault secret");
    run("create -p /deep/a/b secret");
    run("create -s /job-");
    run("create /public data world:anyone:cdrwa");
    run("create -p /given/a data world:anyone:r");
    String chroot = "--server=" + tools.server.connectString() + "/chroot/below";
    assertThat(Main.execute("create", chroot, "--auth=digest:" + SUPER, "-p", "/a")).isZero();

    assertPrivate("/vault", "/deep", "/chroot");
    assertThat(tools.client.blocking().getChildren("/"))
        .filteredOn(name -> name.startsWith("job-"))
        .singleElement()
        .satisfies(name -> assertPrivate("/" + name));
    assertOpen("/public", "/deep/a", "/deep/a/b");
    assertThat(acl("/given")).isEqualTo(Acl.READ_ONLY);
    tools.run(captured, 1, ANONYMOUS, "get", "/vault");
    tools.run(captured, 1, ANONYMOUS, "create", "/other");
    assertThat(captured.err()).contains("Not permitted");
  }

  @Test
  void theAdministratorsOfTheRootKeepAccess() {
    String owner = "digest:" + Identities.digest("SHA1", OWNER);
    run("shell setAcl / " + owner + ":cdrwa,world:anyone:r");

    tools.run(captured, 0, OWNER, "create", "/vault", "secret");
    tools.http(201, OWNER, "POST", "znodes/page", "secret");

    for (String path : List.of("/vault", "/page")) {
      assertThat(tools.run(captured, 0, OWNER, "get", path)).contains("secret");
      tools.run(captured, 1, ANONYMOUS, "get", path);
    }
  }

  @Test
  @Tag("full")
  void importsAndCopiesNeitherCreateNorReopenAnOpenTopZnode(@TempDir Path dir) throws Exception {
    run("create -p /vault/a/b secret");
    String export = tools.http(200, SUPER, "GET", "exports/vault/a", "");
    Path file = Files.writeString(dir.resolve("a.json"), export);

    run("shell import " + file + " /imported");
    assertThat(captured.err()).contains("/imported gets no open ACL", "setAcl");
    run("shell import -u " + file + " /imported");
    run("shell import " + file + " /above/a");
    run("copy --yes /vault/a /copied");
    assertThat(captured.err()).contains("/copied gets no open ACL");
    run("copy --yes /vault/a /copied");
    run("copy --yes /vault/a /over/a");
    tools.http(200, SUPER, "POST", "imports/page", export);

    assertPrivate("/imported", "/above", "/copied", "/over", "/page");
    assertOpen("/imported/b", "/above/a", "/copied/b", "/over/a", "/page/b");
  }

  @Test
  @Tag("full")
  void locksElectionsAndBarriersCloseTheTopZnode() {
    run("lock /locks/a true");
    run("elect /elections/a true");
    run("barrier --members=1 /barriers/a true");

    assertPrivate("/locks", "/elections", "/barriers");
  }

  @Test
  @Tag("full")
  void failoverClosesTheTopZnode(@TempDir Path dir) throws Exception {
    String yaml =
        """
        ensemble: %s
        parent: /failover/toy
        nodes:
          one: {address: "one:1", controller: "127.0.0.1:%d"}
          two: {address: "two:1", controller: "127.0.0.1:%d"}
        health: {command: "true"}
        hooks: {becomeActive: {command: "true"}, becomeStandby: {command: "true"}}
        fencing: [{graceful: {timeout: 3s}}]
        """
            .formatted(tools.server.connectString(), FreePorts.next(), FreePorts.next());
    String file = Files.writeString(dir.resolve("toy.yaml"), yaml).toString();

    Main.execute("failover", "pause", "--auth=digest:" + SUPER, file);

    assertThat(tools.client.blocking().getChildren("/failover/toy"))
        .as(captured.err())
        .isNotEmpty();
    assertPrivate("/failover");
  }

  @Test
  void theConsoleClosesTheTopZnode() throws Exception {
    tools.http(201, SUPER, "POST", "znodes/vault", "secret");
    tools.http(201, SUPER, "POST", "znodes/vault/a", "secret");
    tools.http(201, SUPER, "POST", "znodes/deep/a/b?parents", "secret");
    tools.http(201, SUPER, "POST", "znodes/public?acl=world:anyone:cdrwa", "");
    String operations = "[{'op':'create','path':'/multi'},{'op':'create','path':'/multi/a'}]";
    tools.http(
        200,
        SUPER,
        "POST",
        "transactions",
        "{'operations':%s}".formatted(operations).replace('\'', '"'));
    Http api = Http.at(tools.console().url() + "api/v1/").login(SUPER);
    String token = api.header("Accept", "text/plain").post("session?ttlMs=600000", "").body();
    Http session = api.header("Conclave-Session", token.strip());
    session.send("PUT", "locks/locks/a", "");
    session.send("PUT", "elections/election", "");
    session.send("PUT", "services/services/web/1", "{\"address\":\"web1\"}");

    assertPrivate("/vault", "/deep", "/multi", "/locks", "/election", "/services");
    assertOpen("/public", "/vault/a", "/deep/a", "/deep/a/b", "/multi/a", "/services/web/1");
    tools.http(403, ANONYMOUS, "GET", "znodes/vault/a", "");
  }
}

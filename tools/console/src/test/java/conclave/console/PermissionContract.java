package conclave.console;

import static conclave.console.Api.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Visitors have their own rights, and never those of the console's address. */
interface PermissionContract {
  String FOR_CONSOLE = "acl=ip:127.0.0.1:cdrwa";

  Api api();

  @Test
  default void theConsolesAddressPermitsNothing() throws IOException {
    Api root = api().as(Fixture.SUPER);
    api().create("/outer", "");
    try (Events events = new Events(api(), "path=/outer&recursive")) {
      root.post("znodes/outer/ip?" + FOR_CONSOLE, "secret").ok();
      root.inSession()
          .post("znodes/outer/ip/secret-lock-?mode=ephemeral-sequential&" + FOR_CONSOLE, "secret")
          .ok();
      api().create("/outer/open", "");
      assertThat(List.of(events.next(), events.next()))
          .containsExactly("ready", "created /outer/open");
    }
    Api visitor = api().as("eve:x").inSession();
    Stream.of("znodes", "children", "acls", "subtrees", "exports", "locks", "recipes")
        .forEach(kind -> visitor.get(kind + "/outer/ip").refused("forbidden"));
    Stream.of("znodes/outer/ip", "locks/outer/ip", "locks/outer/ip/a/b", "elections/outer/ip")
        .forEach(target -> visitor.put(target, "").refused("forbidden"));
    visitor.put("services/outer/ip/a/b", json("{'address':'a'}")).refused("forbidden");
    visitor.put("acls/outer/ip", api().get("acls/outer").text()).refused("forbidden");
    visitor.post("znodes/outer/ip/a/b?parents", "").refused("forbidden");
    visitor
        .post("imports/outer/ip?existing=overwrite", api().get("exports/outer/open").text())
        .refused("forbidden");
    visitor
        .post(
            "transactions",
            json(
                "{'operations':[{'op':'create','path':'/outer/ip','mode':'persistent-sequential'},{'op':'set','path':'/outer/ip'}]}"))
        .refused("forbidden");
    visitor.delete("subtrees/outer").refused("forbidden");
    visitor.get("exports/outer").refused("forbidden");
    visitor.get("events?path=/outer/ip").refused("forbidden");
    assertThat(visitor.get("search/outer?text=secret&values").ok().text()).doesNotContain("/outer");
    assertThat(visitor.get("recipes/outer").ok().text()).doesNotContain("secret");
    assertThat(visitor.get("children/outer").column("children", "stat")).hasSize(2).containsNull();
    assertThat(root.data("/outer/ip")).isEqualTo("secret");
  }

  @Test
  default void aLoginLastsUntilItsEndAndOverridesAProxysHeader() throws IOException {
    Api alice =
        api()
            .as("proxy:password")
            .with(
                "Conclave-Login",
                api()
                    .post("login", json("{'user':'alice','password':'pä:ss'}"))
                    .json()
                    .text("token"));
    alice.post("znodes/alices?acl=auth::rw&acl=ip:192.0.2.1:r", "mine").ok();
    assertThat(alice.get("info").json().list("users")).isEqualTo(List.of("digest:alice"));
    assertThat(alice.get("acls/alices").column("acl", "id")).contains("alice:x");
    assertThat(api().as("alice:pä:ss").data("/alices")).isEqualTo("mine");
    api().as("alice:wrong").get("znodes/alices").refused("forbidden");
    api()
        .as("alice:pä:ss")
        .with("Conclave-Login", "anonymous")
        .get("znodes/alices")
        .refused("forbidden");
    try (Events events = new Events(alice, "path=/alices")) {
      assertThat(events.next()).isEqualTo("ready");
      alice.delete("login").ok();
      api().as("alice:pä:ss").put("znodes/alices", "later").ok();
      assertThatThrownBy(events::next).isInstanceOf(IOException.class);
    }
    alice.get("znodes/alices").refused("unauthenticated");
  }

  @Test
  default void hashesAreHiddenEvenIfTheConsoleMaySeeThem() {
    Api bob = api().as("bob:b");
    bob.post("znodes/hashes?acl=auth::cdrwa&acl=world:anyone:r&" + FOR_CONSOLE, "").ok();
    Api.Answer hidden = api().get("acls/hashes");
    assertThat(hidden.column("acl", "id")).contains("bob:x");
    api().as("bob:wrong").put("znodes/hashes", "").refused("forbidden");
    bob.put("acls/hashes", hidden.text()).refused("invalid-acl");
    String whole = bob.get("acls/hashes").text();
    bob.with("If-Match", hidden.header("ETag")).put("acls/hashes", whole).ok();
    bob.with("If-Match", hidden.header("ETag")).put("acls/hashes", whole).refused("changed");
  }

  @Test
  default void newZnodesAndServicesGetTheirParentsAcl() {
    Api owner = api().as("heir:password").inSession();
    owner.post("znodes/heirs?acl=auth::cdrw", "").ok();
    owner.post("znodes/heirs/a/b?parents", "").ok();
    owner.put("services/heirs/db/1", json("{'address':'a'}")).ok();
    owner
        .post(
            "transactions",
            json(
                "{'operations':[{'op':'create','path':'/heirs/t'},{'op':'create','path':'/heirs/t/u'}]}"))
        .ok();
    for (String path : List.of("a", "a/b", "db", "db/1", "t/u")) {
      api().get("znodes/heirs/" + path).refused("forbidden");
      owner.get("znodes/heirs/" + path).ok();
    }
    owner.put("services/heirs/db/2?acl=world:anyone:cdrwa", json("{'address':'a'}")).ok();
    api().get("znodes/heirs/db/2").ok();
    owner.post("znodes/heirs/shared?acl=auth::cdrwa&acl=world:anyone:cr", "").ok();
    api().post("znodes/heirs/shared/a", "").refused("invalid-acl");
  }

  @Test
  default void missingParentsGetTheAclOfTheZnode() {
    Api owner = api().as("owner:password");
    owner.post("znodes/owned/b/c?parents&acl=auth::cdrwa", "").ok();
    api().delete("znodes/owned/b/c").refused("forbidden");
    owner.delete("subtrees/owned").ok();
  }
}

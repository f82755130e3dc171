package conclave.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigFileTest {
  private static final String GOOD =
      """
      ensemble: zk1:2181,zk2:2181/apps
      parent: /failover/redis
      node: a
      session:
        timeout: 8s
      nodes:
        a: {address: "10.0.0.1:6379", controller: "10.0.0.1:7420", priority: 5}
        b: {address: "10.0.0.2:6379", controller: "10.0.0.2:7420", vars: {pid: /run/b}}
      health:
        tcp: 10.0.0.1:6379
        interval: 200ms
      hooks:
        becomeActive: {command: promote}
        becomeStandby: {http: "http://10.0.0.1/demote", method: POST, timeout: 3s}
      fencing:
        - graceful: {timeout: 1s}
        - ssh: {command: "pkill redis", port: 2222}
        - shell: {command: [/bin/fence, now]}
        - http: {url: "http://pdu/off"}
      election: {failBack: 60s}
      """
          .replace("{url: ", "{http: ");

  @TempDir Path directory;

  private FailoverConfig load(String text, String node) throws Exception {
    return ConfigFile.load(Files.writeString(directory.resolve("f.yaml"), text), node);
  }

  @Test
  void allKeysAreRead() throws Exception {
    FailoverConfig config = load(GOOD, null);
    assertThat(config.ensemble()).isEqualTo("zk1:2181,zk2:2181/apps");
    assertThat(config.parent()).isEqualTo("/failover/redis");
    assertThat(config.session().timeoutMs()).isEqualTo(8_000);
    assertThat(config.self().name()).isEqualTo("a");
    assertThat(config.find("b").vars()).containsEntry("pid", "/run/b");
    assertThat(config.health().check()).isEqualTo(new Call.Tcp("10.0.0.1", 6379, "", "", 5_000));
    assertThat(config.hooks().get(Transition.BECOME_ACTIVE))
        .isEqualTo(new Call.Command(List.of("/bin/sh", "-c", "promote"), 30_000));
    assertThat(config.hooks().get(Transition.BECOME_STANDBY))
        .isInstanceOfSatisfying(
            Call.Http.class, http -> assertThat(http.timeoutMs()).isEqualTo(3_000));
    assertThat(config.hooks()).doesNotContainKey(Transition.FOLLOW);
    assertThat(config.fencing().stream().map(FencingMethod::name))
        .containsExactly("graceful", "ssh", "shell", "http");
    assertThat(config.fencing().get(1).call())
        .isEqualTo(new Call.Ssh("${CONCLAVE_TARGET_HOST}", 2222, List.of(), "pkill redis", 5_000));
    assertThat(config.fencing().get(2).call())
        .isEqualTo(new Call.Command(List.of("/bin/fence", "now"), 5_000));
    assertThat(config.fencing().get(3).call())
        .isInstanceOfSatisfying(
            Call.Http.class, http -> assertThat(http.method()).isEqualTo("POST"));
    MachineOptions options = options(config);
    assertThat(options.roster().lessPreferred()).containsExactly("b");
    assertThat(options.joinDelayMs()).isZero();
    assertThat(options.failBackAfterMs()).isEqualTo(60_000);
    assertThat(options(load(GOOD, "b")).joinDelayMs()).isEqualTo(500);
  }

  @Test
  void credentialsRestrictTheZnodesUnlessTheFileSaysOtherwise() throws Exception {
    assertThat(load(GOOD, null).session().access()).isEqualTo(FailoverConfig.Access.OPEN);
    String auth = "timeout: 8s\n  auth: digest:ha:secret";
    assertThat(load(GOOD.replace("timeout: 8s", auth), null).session().access())
        .isEqualTo(FailoverConfig.Access.READABLE);
    assertThat(load(GOOD.replace("timeout: 8s", auth + "\n  acl: open"), null).session().access())
        .isEqualTo(FailoverConfig.Access.OPEN);
    assertThat(
            load(GOOD.replace("timeout: 8s", auth + "\n  acl: creator"), null).session().access())
        .isEqualTo(FailoverConfig.Access.CREATOR);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ensemble:main", "ip:", "[\"ensemble:main\", \"ip:\"]"})
  void znodesStayOpenIfTheCredentialsGiveNoIdentity(String auth) throws Exception {
    String session = "timeout: 8s\n  auth: " + (auth.startsWith("[") ? auth : '"' + auth + '"');
    assertThat(load(GOOD.replace("timeout: 8s", session), null).session().access())
        .isEqualTo(FailoverConfig.Access.OPEN);
    assertThat(
            load(
                    GOOD.replace("timeout: 8s", "timeout: 8s\n  auth: [\"ip:\", \"digest:a:b\"]"),
                    null)
                .session()
                .access())
        .isEqualTo(FailoverConfig.Access.READABLE);
  }

  @Test
  void theConfigurationInTheDocumentationIsValid() throws Exception {
    Path file = Path.of("../..", "docs", "operate", "failover", "redis", "failover.yaml");
    Files.writeString(directory.resolve("failover.secret"), "s3cret\n");
    assertThat(load(Files.readString(file), "redis2").self().address()).isEqualTo("10.0.0.2:6379");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          timeout: 8s | timeout: 8 parsecs | line 5: session.timeout is "8 parsecs"; expected a time from 500ms to 1h, such as 500ms, 10s or 2m.
          timeout: 8s | timeout: 8         | line 5: session.timeout is "8"; expected a time from 500ms to 1h, such as 500ms, 10s or 2m.
          timeout: 8s | timeout: 1ms       | line 5: session.timeout is "1ms"; expected a time from 500ms to 1h, such as 500ms, 10s or 2m.
          timeout: 8s | timeuot: 8s        | line 5: session.timeuot is unknown; the keys of session are timeout, demoteAhead, auth, acl.
          timeout: 8s | acl: creator       | line 5: session.acl is creator, which needs credentials in auth.
          timeout: 8s | acl: closed        | line 5: session.acl is "closed"; expected open, readable or creator.
          "10.0.0.2:6379" | "-x:6379"      | line 8: nodes.b.address is "-x:6379"; expected a host and a port, such as 10.0.0.1:6379.
          port: 2222  | to: -oUser=x       | line 17: fencing[1].ssh.to is "-oUser=x"; expected user@host, or a host.
          "pkill redis" | -v               | line 17: fencing[1].ssh.command begins with -, so ssh would treat it as an option.
          priority: 5 | priority: high     | line 7: nodes.a.priority is "high"; expected a whole number from -1000 to 1000.
          node: a     | node: c            | line 7: nodes has no "c"; the nodes are a, b.
          node: a     | #                  | line 1: the file doesn't name this node; give --node NAME or a key "node" with one of a, b.
          parent: /failover/redis | parent: redis | line 2: parent is "redis"; expected the path of a dedicated znode, such as /failover/redis.
          ensemble:   | servers:           | line 1: ensemble is missing; expected the servers, such as zk1:2181,zk2:2181,zk3:2181.
          tcp: 10.0.0.1:6379 | tcp: 10.0.0.1 | line 10: health.tcp is "10.0.0.1"; expected a host and a port, such as 10.0.0.1:6379.
          tcp: 10.0.0.1:6379 | healthy: 1  | line 10: health needs exactly one of command, http and tcp.
          interval: 200ms | send: PING | line 11: health.send needs expect, because only a response shows that the service runs.
          interval: 200ms | expect: "" | line 11: health.expect is not valid; expected a string of 1 to 4096 bytes.
          interval: 200ms | send: PING\\r\\n | line 11: health.send needs double quotes, because only there \\r and \\n mean line ends.
          interval: 200ms | reportsRole: true | line 11: health.reportsRole needs a command or http, because tcp has no output.
          becomeActive: {command: promote} | follow: {command: x} | line 13: hooks.becomeActive is missing; expected a command or http, and optionally a timeout.
          {command: promote} | {command: promote, http: x} | line 13: hooks.becomeActive needs exactly one of command and http.
          {command: promote} | {http: promote} | line 13: hooks.becomeActive.http is "promote"; expected an http or https URL.
          {command: promote} | {http: "http://shop_db/"} | line 13: hooks.becomeActive.http is "http://shop_db/"; Java can't send HTTP to a host name with an underscore. Use an IP address, another name, or a command such as curl.
          - graceful: | - gracious:        | line 16: fencing[0].gracious is unknown; use graceful, ssh, shell or http.
          {timeout: 1s} | {timeout: 1s, x: 1} | line 16: fencing[0].graceful.x is unknown; the keys of fencing[0].graceful are timeout.
          failBack: 60s | failBack: soon   | line 20: election.failBack is "soon"; expected a time from 1s to 24h, such as 500ms, 10s or 2m.
          timeout: 8s | timeout: [8s       | line 6 is not YAML: expected ',' or ']', but got :.
          """)
  void errorsNameFileLineAndKey(String good, String bad, String message) {
    assertThat(GOOD).contains(good);
    assertThatThrownBy(() -> load(GOOD.replace(good, bad), null))
        .isInstanceOf(ConfigException.class)
        .hasMessage(directory.resolve("f.yaml") + ", " + message);
  }

  @Test
  void textsOfATcpCheckKeepTheirWhiteSpace() throws Exception {
    String file = GOOD.replace("interval: 200ms", "send: \"PING\\r\\n\"\n  expect: '220 '");
    assertThat(load(file, null).health().check())
        .isEqualTo(new Call.Tcp("10.0.0.1", 6379, "PING\r\n", "220 ", 5_000));
  }

  @Test
  void duplicateKeysAreRefused() {
    assertThatThrownBy(() -> load(GOOD + "\nparent: /x\n", null))
        .isInstanceOf(ConfigException.class)
        .hasMessage(directory.resolve("f.yaml") + ", line 22: parent is set twice.");
  }

  @Test
  void missingAndEmptyFilesAreReported() {
    assertThatThrownBy(() -> ConfigFile.load(directory.resolve("none.yaml"), null))
        .isInstanceOf(ConfigException.class)
        .hasMessage("There is no file " + directory.resolve("none.yaml") + ".");
    assertThatThrownBy(() -> load("", null))
        .isInstanceOf(ConfigException.class)
        .hasMessageEndingWith("f.yaml is empty.");
    assertThatThrownBy(() -> load("just words", null))
        .isInstanceOf(ConfigException.class)
        .hasMessageEndingWith("line 1: the file must be a mapping of keys to values.");
  }

  @Test
  void theSecretIsReadFromItsFile() throws Exception {
    assertThatThrownBy(() -> load(GOOD + "secretFile: none\n", null))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("line 21: secretFile can't be read: ");
    Files.writeString(directory.resolve("secret"), "s3cret\n");
    assertThat(load(GOOD + "secretFile: secret\n", null).secret()).isEqualTo("s3cret");
  }

  private static MachineOptions options(FailoverConfig config) {
    return config.machineOptions(config.roster(config.self().identity()));
  }

  @ParameterizedTest
  @CsvSource({"true,true", "True,true", "TRUE,true", "False,false", "FALSE,false"})
  void booleansHaveTheSpellingsOfYaml(String text, boolean value) throws Exception {
    String health = "command: role\n  reportsRole: " + text;
    assertThat(load(GOOD.replace("tcp: 10.0.0.1:6379", health), null).health().reportsRole())
        .isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'ensemble: '|'ensemble:_ '|1",
        "'ensemble: '|ensemble:_|1",
        "/failover/redis|/failover/redis_|2",
        "'  timeout: 8s'|'__timeout: 8s'|5",
        "200ms|200_ms|11"
      })
  void noBreakSpaceIsNamed(String good, String bad, int line) {
    assertThatThrownBy(() -> load(GOOD.replace(good, bad.replace('_', '\u00a0')), null))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("line " + line + " contains a no-break space (U+00A0)");
  }

  @Test
  void aNoBreakSpaceInAValueDoesNotHideThatOnlyTheNodeIsMissing() {
    String text = GOOD.replace("node: a\n", "").replace("promote", "echo 'a\u00a0b'");
    assertThatThrownBy(() -> load(text, null))
        .isInstanceOfSatisfying(ConfigException.class, e -> assertThat(e.isNodeMissing()).isTrue());
  }

  @Test
  void onlyAnEmptyDocumentMayFollow() throws Exception {
    assertThat(load("---\n" + GOOD + "---\n", null).parent()).isEqualTo("/failover/redis");
    assertThatThrownBy(() -> load(GOOD + "---\nnode: b\n", null))
        .hasMessageContaining("line 22: a second document");
  }

  @Test
  void checkFindsCommandsThatAnEditorHasSpoilt() throws Exception {
    Path script = Files.writeString(directory.resolve("fence"), "\ufeff#!/bin/bash\n");
    assertThat(script.toFile().setExecutable(true)).isTrue();
    String text =
        GOOD.replace("pkill redis", "pkill\u00a0redis")
            .replace("promote", "echo 'a\u00a0b'")
            .replace(", now]", ", \"right\u00a0now\"]")
            .replace("10.0.0.1:7420", "127.0.0.1:7420")
            .replace("/bin/fence", script.toString());
    assertThat(new CommandCheck(load(text, null)).problems())
        .satisfiesExactly(
            problem -> assertThat(problem).contains("fencing.ssh", "no-break space"),
            problem -> assertThat(problem).contains("fencing.shell", "byte-order mark"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void filesMayHaveAByteOrderMark(String encoding) throws Exception {
    String text = "\ufeff" + GOOD.replace("\n", "\r\n") + "secretFile: secret\r\n";
    Path file = Files.write(directory.resolve("f.yaml"), text.getBytes(encoding));
    Files.write(directory.resolve("secret"), "\ufeffsesame\r\n".getBytes(encoding));
    FailoverConfig config = ConfigFile.load(file, null);
    assertThat(config.ensemble()).isEqualTo("zk1:2181,zk2:2181/apps");
    assertThat(config.secret()).isEqualTo("sesame");
  }
}

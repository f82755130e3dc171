package conclave.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.admin.connection.Target;
import conclave.client.SaslOptions;
import conclave.harness.Certificates;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.security.auth.login.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class TargetOptionsTest {
  @TempDir Path dir;

  private static Target target(Object... arguments) throws CommandFailure {
    String[] words = List.of(arguments).stream().map(Object::toString).toArray(String[]::new);
    return CommandLine.populateCommand(new TargetOptions(), words).target();
  }

  private Path write(String name, String text) throws Exception {
    return Files.writeString(dir.resolve(name), text);
  }

  private static List<String> secrets(Target target) {
    return target.options().credentials().stream()
        .map(each -> new String(each.secret(), UTF_8))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aProfileIsReadAsEditorsSaveIt(String encoding) throws Exception {
    write("users.txt", "digest:b:2\n");
    String text =
        "\ufeffserver = a:1,b:2 \r\n# comment\r\nauth=digest:a:1\r\nauth-file: users.txt\t\r\n"
            + "etcd=https://a:3, https://b:3";
    Path profile = Files.write(dir.resolve("p"), text.getBytes(Charset.forName(encoding)));

    Target target = target("--profile", profile);

    assertThat(target.servers()).isEqualTo("a:1,b:2");
    assertThat(secrets(target)).containsExactly("a:1", "b:2");
    assertThat(target.etcd()).containsExactly(URI.create("https://a:3"), URI.create("https://b:3"));
  }

  @Test
  void optionsReplaceTheSettingsOfAProfile() throws Exception {
    Path profile = write("p", "server=a:1\netcd=http://a:2\nauth=digest:a:1\n");

    Target other = target("--profile", profile, "-S", "b:1");
    assertThat(other.servers()).isEqualTo("b:1");
    assertThat(other.etcd()).isEmpty();
    assertThat(secrets(other)).containsExactly("a:1");
    assertThat(secrets(target("--profile", profile, "--auth", "digest:b:2")))
        .containsExactly("b:2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ca-cert=ca.pem               | there is no setting "ca-cert"
          digest:alice:s3cret          | there is no setting "digest"
          cacert=                      | cacert has no value
          cacert=missing.pem           | missing.pem is not a readable file
          cacert=p                     | cannot load it as PKCS12
          cert-key=p                   | --cert-key needs a PEM file as --cert
          cacert\u00a0=ca.pem          | cacert contains a no-break space
          auth=s3cret                  | auth must have the form scheme:credentials
          etcd=a:2379                  | etcd needs URLs
          jaas=missing                 | missing can't be read
          zookeeper.client.secure=true | doesn't set zookeeper.ssl.trustStore.location
          """)
  void aMistakeIsNamedWithoutASecret(String line, String message) throws Exception {
    Path profile = write("p", line + "\n");
    assertThatThrownBy(() -> target("--profile", profile))
        .isInstanceOfSatisfying(
            CommandFailure.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.USAGE))
        .hasMessageContaining(message)
        .hasMessageNotContaining("s3cret");
  }

  @Test
  @Tag("full")
  void certificatesAreReadByTheirContent() throws Exception {
    Path store = Certificates.keyStore(dir.resolve("store"), "CN=operator", "");
    Path certificate = Certificates.toPemCertificate(store, dir.resolve("public"));
    String both = Files.readString(Certificates.toPem(store, dir.resolve("both")));
    Path key = write("private", both.substring(0, both.indexOf("-----BEGIN CERTIFICATE")));
    Path profile =
        write(
            "p",
            "cert=store\nzookeeper.ssl.hostnameVerification=false\nzookeeper.ssl.keyStore.password="
                + Certificates.PASSWORD);

    assertThat(target("--cert", certificate, "--cert-key", key).options().tls()).isNotNull();
    assertThat(target("--cacert", certificate).options().tls().verifyHostname()).isTrue();
    assertThat(target("--profile", profile).options().tls().verifyHostname()).isFalse();
    assertThatThrownBy(() -> target("--cert", certificate)).hasMessageContaining("key");
  }

  @Test
  void eachJaasFileHasItsOwnKerberosLogin() throws Exception {
    String text =
        "Client { com.sun.security.auth.module.Krb5LoginModule required principal=\"%s\"; };";
    Configuration earlier = Configuration.getConfiguration();
    try {
      SaslOptions one = target("--jaas", write("one", text.formatted("a"))).options().sasl();
      SaslOptions two = target("--jaas", write("two", text.formatted("b"))).options().sasl();

      assertThat(List.of(one, two))
          .<Object>extracting(login ->
              Configuration.getConfiguration()
                  .getAppConfigurationEntry(((SaslOptions.Kerberos) login).section())[0]
                  .getOptions()
                  .get("principal"))
          .containsExactly("a", "b");
    } finally {
      Configuration.setConfiguration(earlier);
    }
  }
}

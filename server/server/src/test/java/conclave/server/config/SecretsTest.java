package conclave.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Secrets are hidden in every syntax that configurations and command lines permit. */
class SecretsTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ssl.keyStore.password=S3CRET",
        "ssl.keystore.PASSWORD = S3CRET",
        "SSL.TRUSTSTORE.PASSWORD:S3CRET",
        "ssl.trustStore.password S3CRET",
        "ssl.trustStore.password\tS3CRET with = and : in it",
        "ssl.keyStore.password=\"S3CRET\"",
        "ssl.keyStore.password=first\\\n    S3CRET",
        "ssl.keyStore.pass\\\n  word=S3CRET",
        "ssl.keyStore.pass\\u0077ord=S3CRET",
        "ssl.keyStore.password=C:\\users\\S3CRET",
        "#ssl.keyStore.password=S3CRET",
        "  # old: ssl.quorum.keyStore.password = S3CRET",
        "DigestAuthenticationProvider.superDigest=super:S3CRET",
        "superdigest=super:S3CRET",
        "SASLAuthenticationProvider.superPassword=S3CRET",
        "sasl.jaas.config=x.PlainLoginModule required username=\"ann\" password=\"S3CRET\";",
        "sasl.jaas.config=x.DigestLoginModule required user_ann=\"S3CRET\";",
        "JVMFLAGS=-Xmx1g -Dzookeeper.ssl.keyStore.password=S3CRET",
        "export SERVER_JVMFLAGS=\"-Xmx1g -Dzookeeper.ssl.trustStore.Password='S3CRET'\"",
        "flags=--keystore-password S3CRET",
        "proxy=http://ann:S3CRET@proxy:3128/",
        "credentials=ann:S3CRET",
        "my.own.secret=S3CRET"
      })
  void secretsOfAFileAreHidden(String line) {
    String shown = Secrets.hideInFile("tickTime=2000\n" + line + "\ninitLimit=5\n");
    assertThat(shown)
        .doesNotContain("S3CRET")
        .contains("***")
        .startsWith("tickTime=2000\n")
        .endsWith("\ninitLimit=5\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ssl.keyStore.passwordPath=/etc/zookeeper/password",
        "ssl.keyStore.location=/etc/secrets/keys.p12",
        "digest.enabled=false",
        "DigestAuthenticationProvider.digestAlg=SHA-256",
        "dataDir = /var/lib/zookeeper",
        "# Passwords are in /etc/zookeeper/password.",
        "server.1=zk1:2888:3888:participant;0.0.0.0:2181",
        "4lw.commands.whitelist=srvr, \\\n  ruok"
      })
  void otherTextIsUnchanged(String line) {
    assertThat(Secrets.hideInFile(line + "\n")).isEqualTo(line + "\n");
  }

  @Test
  void valuesOfPropertiesAreShownWithoutSecrets() {
    assertThat(Secrets.hide("javax.net.ssl.keyStorePassword", "S3CRET")).isEqualTo("***");
    assertThat(Secrets.hide("sun.java.command", "Main -Dx.password=S3CRET zoo.cfg"))
        .isEqualTo("Main -Dx.password=***");
    assertThat(Secrets.hide("java.class.path", "/a/digest.jar:/b/secret.jar:/c.jar"))
        .isEqualTo("/a/digest.jar:/b/secret.jar:/c.jar");
  }
}

package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.server.auth.PrincipalNames;
import conclave.server.config.ServerConfig.Kerberos;
import conclave.server.config.ZooCfg;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.sasl.AuthorizeCallback;
import org.apache.zookeeper.server.auth.KerberosName;
import org.apache.zookeeper.server.auth.SaslServerCallbackHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the mapping of Kerberos principals with ZooKeeper's class: all rules with all
 * principals, with and without host and realm.
 */
@Tag("full")
final class PrincipalNamesTest {
  private static final String RULES = "zookeeper.security.auth_to_local";
  private static final String NO_HOST = "zookeeper.kerberos.removeHostFromPrincipal";
  private static final String NO_REALM = "zookeeper.kerberos.removeRealmFromPrincipal";

  /** The local realm that ZooKeeper's class has determined when it was loaded. */
  private static final String HERE = new KerberosName("any").getDefaultRealm();

  private static final List<String> PRINCIPALS =
      List.of(
          "ann@" + HERE,
          "ann@AWAY",
          "zk/host.example.com@" + HERE,
          "zk/host.example.com@AWAY",
          "hdfs-user@AWAY",
          "banana@AWAY",
          "@AWAY",
          "/host@AWAY");

  private static final List<String> RULE_SETS =
      List.of(
          "DEFAULT",
          "  DEFAULT  ",
          "",
          "RULE:[1:$1] RULE:[2:$1]",
          "RULE:[1:$1]RULE:[2:$1]DEFAULT",
          "RULE:[1:$1@$0](.*@AWAY)s/@.*//",
          "RULE:[1:$1@$0](.*@AWAY)s/@.*// DEFAULT",
          "RULE:[2:$1@$0]([a-z]+@AWAY)s/.*/service/\nDEFAULT",
          "RULE:[1:$1](b.*)s/an/x/ DEFAULT",
          "RULE:[1:$1](b.*)s/an/x/g DEFAULT",
          "RULE:[1:$1](b.*)s/(a)(n)/$2$1/g DEFAULT",
          "RULE:[2:$1;$2](^zk;.*$)s/;.*$// DEFAULT",
          "RULE:[2:$2-$1] DEFAULT",
          "RULE:[1:$1@$0] DEFAULT",
          "RULE:[1:constant]");

  @AfterEach
  void forget() throws Exception {
    System.clearProperty(RULES);
    System.clearProperty(NO_HOST);
    System.clearProperty(NO_REALM);
    KerberosName.setConfiguration();
  }

  @Test
  void mappingMatchesZooKeepers() throws Exception {
    List<String> expected = new ArrayList<>();
    List<String> found = new ArrayList<>();
    for (String rules : RULE_SETS) {
      for (boolean noHost : List.of(false, true)) {
        for (boolean noRealm : List.of(false, true)) {
          Map<String, String> properties =
              Map.of(
                  RULES, rules, NO_HOST, String.valueOf(noHost), NO_REALM, String.valueOf(noRealm));
          properties.forEach(System::setProperty);
          KerberosName.setConfiguration();
          Kerberos naming =
              ZooCfg.parse("dataDir=/d\nclientPort=1\n", properties).security().kerberos();
          PrincipalNames ours = new PrincipalNames(naming, HERE);
          for (String principal : PRINCIPALS) {
            String what = properties + " " + principal + ": ";
            expected.add(what + apaches(principal));
            found.add(what + ours.nameOf(principal));
          }
        }
      }
    }
    assertThat(found).isEqualTo(expected);
  }

  /**
   * The name by ZooKeeper's callback handler, with the principal as its authorization id, as
   * clients send it.
   */
  private static String apaches(String principal) throws Exception {
    AuthorizeCallback asked = new AuthorizeCallback(principal, principal);
    new SaslServerCallbackHandler(Map.of()).handle(new Callback[] {asked});
    return asked.getAuthorizedID();
  }
}

package conclave.launch.secure;

import static conclave.launch.secure.ConfigTexts.CLIENTS_TRUST;
import static conclave.launch.secure.ConfigTexts.CLIENT_KEY;
import static conclave.launch.secure.ConfigTexts.MEMBERS_TRUST;
import static conclave.launch.secure.ConfigTexts.MEMBER_KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which certificates a member and a client accept while the authorities are replaced. */
class AuthorityChangeTest {
  private static final String MEMBER = "127.0.0.1";
  private static final String CLIENT = "billing";
  private static final Duration LIFETIME = Duration.ofDays(1);

  private OperatorFolder folder;

  /** The files of the member and the client at one moment. */
  private record Deployed(
      Certificate member,
      Certificate client,
      Collection<? extends Certificate> membersByMember,
      Collection<? extends Certificate> clientsByMember,
      Collection<? extends Certificate> membersByClient) {

    /** Whether the member accepts the other's member and client, and the client that member. */
    List<Boolean> accepts(Deployed other) {
      return List.of(
          isSigned(other.member, membersByMember),
          isSigned(other.client, clientsByMember),
          isSigned(other.member, membersByClient));
    }
  }

  @BeforeEach
  void create(@TempDir Path dir) throws Exception {
    folder = OperatorFolder.create(dir, List.of(Site.of(1, MEMBER, Site.Ports.DEFAULT)), LIFETIME);
    folder.addClient(CLIENT, false, MEMBER + ":2281", LIFETIME);
  }

  @Test
  void filesOfConsecutiveStepsWorkTogetherAndTheOldKeysEndWithTheLast() throws Exception {
    Deployed first = deployed();
    Deployed before = first;
    for (AuthorityStep step : AuthorityStep.values()) {
      take(step);
      Deployed after = deployed();
      assertThat(after.accepts(after)).as(step.word()).containsOnly(true);
      assertThat(after.accepts(before)).as(step.word()).containsOnly(true);
      assertThat(before.accepts(after)).as(step.word()).containsOnly(true);
      before = after;
    }

    assertThat(before.accepts(first)).containsOnly(false);
  }

  @Test
  void aRepeatedStepChangesNothingAndASkippedOneIsRefused() throws Exception {
    take(AuthorityStep.TRUST);
    Deployed trusting = deployed();

    take(AuthorityStep.TRUST);
    assertThatThrownBy(() -> take(AuthorityStep.MEMBERS))
        .hasMessageContaining("\"clients\" is due");

    assertThat(deployed()).isEqualTo(trusting);
  }

  private void take(AuthorityStep step) throws Exception {
    folder.authorityChange().take(step, folder.issued(), LIFETIME);
  }

  private Deployed deployed() throws Exception {
    return new Deployed(
        Authority.read(folder.folderOf(MEMBER).resolve(MEMBER_KEY)).certificate(),
        Authority.read(folder.folderOf(CLIENT).resolve(CLIENT_KEY)).certificate(),
        trusted(MEMBER, MEMBERS_TRUST),
        trusted(MEMBER, CLIENTS_TRUST),
        trusted(CLIENT, MEMBERS_TRUST));
  }

  private Collection<? extends Certificate> trusted(String holder, String file)
      throws IOException, GeneralSecurityException {
    try (InputStream in = Files.newInputStream(folder.folderOf(holder).resolve(file))) {
      return CertificateFactory.getInstance("X.509").generateCertificates(in);
    }
  }

  private static boolean isSigned(Certificate leaf, Collection<? extends Certificate> trusted) {
    for (Certificate authority : trusted) {
      try {
        leaf.verify(authority.getPublicKey());
        return true;
      } catch (GeneralSecurityException byAnother) {
        // The next authority may have signed it.
      }
    }
    return false;
  }
}

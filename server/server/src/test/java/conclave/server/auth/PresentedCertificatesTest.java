package conclave.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.server.admin.ClientCertificate;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class PresentedCertificatesTest {
  private static final Instant SOON = Instant.ofEpochSecond(1_000_000);
  private static final Instant LATER = SOON.plusSeconds(1);

  private Instant now = Instant.EPOCH;
  private final PresentedCertificates presented = new PresentedCertificates(() -> now);

  @Test
  void anOldCertificateIsListedWhileAnInstanceStillUsesIt() {
    Runnable close = presented.connected("CN=a", SOON);
    presented.connected("CN=a", LATER);
    assertThat(presented.all()).map(ClientCertificate::expiry).containsExactly(SOON, LATER);
    close.run();
    assertThat(presented.all()).map(ClientCertificate::expiry).containsExactly(LATER);
  }

  @Test
  void aDisconnectedClientIsForgottenAfterAnHour() {
    presented.connected("CN=gone", SOON).run();
    presented.connected("CN=connected", LATER);
    now = now.plus(PresentedCertificates.RETENTION);
    assertThat(presented.all()).hasSize(2);
    now = now.plusSeconds(1);
    assertThat(presented.all()).map(ClientCertificate::subject).containsExactly("CN=connected");
  }

  @Test
  void beyondTheLimitTheEarliestExpiriesStay() {
    for (int i = 0; i < PresentedCertificates.MAX_CERTIFICATES; i++) {
      presented.connected("CN=" + i, LATER);
    }
    presented.connected("CN=urgent", SOON);
    assertThat(presented.all())
        .hasSize(PresentedCertificates.MAX_CERTIFICATES)
        .startsWith(new ClientCertificate("CN=urgent", SOON));
  }
}

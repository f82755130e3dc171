package conclave.protocol.security;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.security.Withdrawals.Entry;
import org.junit.jupiter.api.Test;

class WithdrawalsTest {
  private static final Withdrawals ENDED =
      Withdrawals.ofCertificate("Backup a", new Entry(1, false, "b"));
  private static final Withdrawals REPLACED =
      Withdrawals.ofCertificate("Backup a", new Entry(2, true, ""));

  @Test
  void theTextIsReadAsAnEditorSavesIt() {
    Withdrawals all =
        ENDED
            .with(Withdrawals.ofPassword("super:a="))
            .with(Withdrawals.ofCertificate("c", new Entry(3, true, "")));

    assertThat(Withdrawals.parse(all.text())).isEqualTo(all);
    assertThat(Withdrawals.parse("\ufeff" + all.text().replace("\n", "\r\n") + "later\tline"))
        .isEqualTo(all);
  }

  @Test
  void aUnionNeverAdmitsAnEarlierKeyAgain() {
    assertThat(ENDED.with(REPLACED)).isEqualTo(REPLACED);
    assertThat(REPLACED.with(ENDED)).isEqualTo(REPLACED);
    assertThat(REPLACED.beyond(ENDED)).isEqualTo(REPLACED);
    assertThat(ENDED.beyond(REPLACED).isEmpty()).isTrue();
  }
}

package io.meshpay.committee.setup;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityConfig;
import org.junit.jupiter.api.Test;

final class AuthorityTuningTest {
  @Test
  void newCommitteesHaveAccountQuotasWhateverTheirOpeningBalances() {
    assertTrue(AuthorityTuning.DEFAULT.limits(0).accountQuotas());
    assertTrue(AuthorityTuning.DEFAULT.limits(17).accountQuotas());
    assertTrue(AuthorityTuning.DEFAULT.forShards(4).limits(1_000_000).accountQuotas());
    assertFalse(AuthorityTuning.FOR_LOAD.limits(2).accountQuotas());
  }

  @Test
  void aConfigurationWithoutTheSettingHasAccountQuotas() {
    assertTrue(AuthorityConfig.Limits.DEFAULT.accountQuotas());
  }
}

package io.meshpay.authority.status;

import io.meshpay.authority.config.JournalConfig;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An authority's identity and runtime environment, for status and metrics. Only the active verifier
 * changes while it runs.
 *
 * @param index its index in the committee, or -1 if it is standby or retired
 * @param key null if it is retired
 * @param transport {@code io_uring}, {@code epoll} or {@code nio}
 * @param verifier the signature verifier
 * @param signer the name of the signing implementation
 * @param journalSync the fsync policy, see {@link JournalConfig}
 * @param fallbacks performance limitations of this machine, see {@link PerformanceFallbacks}
 */
public record AuthorityInfo(
    String name,
    String version,
    long epoch,
    Digest committeeId,
    int index,
    @Nullable PublicKey key,
    String transport,
    VerifierSelector verifier,
    String signer,
    String journalSync,
    long accountsMax,
    VotingPower power,
    List<String> fallbacks) {

  /**
   * Voting power.
   *
   * @param own this authority's power
   * @param committee the total power of the committee
   * @param quorum the power required for a certificate
   */
  public record VotingPower(long own, long committee, long quorum) {}
}

package io.meshpay.protocol.committee;

import io.meshpay.protocol.value.PublicKey;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A committee's place in its chain.
 *
 * @param previous null for the genesis committee
 * @param link the verified link from {@code previous}; null for the genesis committee and for
 *     drafts
 * @param retired the indexes of the revoked gateways
 * @param requiresEpochs see {@link Committee#requiresEpochs}
 * @param originalEndpoints see {@link Committee#originalEndpoint}
 */
record Lineage(
    @Nullable Committee previous,
    @Nullable CommitteeLink link,
    Set<Integer> retired,
    boolean requiresEpochs,
    Map<PublicKey, Endpoint> originalEndpoints) {
  static final Lineage GENESIS = new Lineage(null, null, Set.of(), false, Map.of());
}

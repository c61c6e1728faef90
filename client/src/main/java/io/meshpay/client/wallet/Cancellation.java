package io.meshpay.client.wallet;

import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;

/**
 * The payer's signed request to void a withdrawal. It is stored so that whichever command finishes
 * the withdrawal voids it, without needing the key again.
 *
 * @param order the digest of the withdrawal's order
 */
record Cancellation(Digest order, Signature signature) {}

package io.meshpay.client.net;

import io.meshpay.client.flow.ConflictOutcome;

/** Receives the outcome of a query for the orders that block an account. */
public interface ConflictListener extends ReceiptListener<ConflictOutcome> {}

package io.meshpay.gateway.ledger;

import org.jspecify.annotations.Nullable;

/**
 * A booked credit that is not yet known to be paid on the mesh.
 *
 * @param id its ledger id
 * @param number the sequence number assigned to its payment; null if none is assigned yet
 */
public record OwedCredit(long id, Credit credit, long bookedMillis, @Nullable Long number) {}

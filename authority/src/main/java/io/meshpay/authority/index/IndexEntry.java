package io.meshpay.authority.index;

/**
 * The journal location of one of an account's payments.
 *
 * @param role whether the account sent or received the payment
 * @param sequenceNumber the sender's sequence number, even for a received payment. A transfer that
 *     is executed after the thaw that paid it repeats the number of the sender's previous entry, so
 *     that numbers never decrease
 * @param position the journal position of the execution, from 1
 * @param offset the byte offset of the record in its segment
 */
public record IndexEntry(HistoryRole role, long sequenceNumber, long position, long offset) {}

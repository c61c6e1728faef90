package io.meshpay.authority.history;

import io.meshpay.protocol.message.ExecutedPayment;
import java.util.List;

/**
 * One page of an account's payment history.
 *
 * @param payments newest first
 * @param nextBeforePosition the exclusive upper bound of the next page, or 0 on the last page
 */
record PaymentPage(List<ExecutedPayment> payments, long nextBeforePosition) {}

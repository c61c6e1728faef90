package io.meshpay.client.flow;

import io.meshpay.protocol.committee.Committee;

/**
 * The parameters with which a flow can {@linkplain Flow#restart restart} with a later committee.
 *
 * @param firstRequestId a fresh multiple of {@link Flow#REQUEST_IDS}, so that no response from the
 *     previous epoch reaches the restarted flow
 */
public record NextEpoch(
    Committee committee, AnswerCheck check, long firstRequestId, long nowMicros) {
  /** Returns settings whose deadline passes at the given time. */
  FlowSettings until(FlowSettings settings, long deadlineMicros) {
    return settings.withDeadlineMicros(Math.max(1, deadlineMicros - nowMicros));
  }
}

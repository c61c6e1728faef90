package io.meshpay.cluster.credit;

/**
 * The state of the credit relay of one leadership. Counts start at zero with the leadership.
 *
 * @param backlogPositions how far the slowest destination is behind the durable journal
 * @param queuedBytes the size of the unconfirmed credits in memory
 * @param heldResponses the acknowledgements that wait for their credits
 * @param creditsSent the credits sent, including repetitions
 * @param batchesSent the requests sent, including repetitions
 * @param retries the requests that failed or were not fully applied
 * @param responsesDropped the acknowledgements that were dropped because a credit was late
 * @param requestsRefused the requests refused because too many acknowledgements were waiting
 */
public record CreditStatistics(
    long backlogPositions,
    long queuedBytes,
    long heldResponses,
    long creditsSent,
    long batchesSent,
    long retries,
    long responsesDropped,
    long requestsRefused) {}

package io.meshpay.client.flow;

import io.meshpay.protocol.message.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A state machine for one client operation against the committee, such as a payment or a query.
 * Times are microseconds on a monotonic clock. All calls must come from one thread.
 *
 * <p>The ids of a flow's requests share their upper 48 bits; see {@link #REQUEST_IDS}.
 */
public interface Flow {
  /**
   * The number of consecutive request ids reserved for each flow. The first id is a multiple of
   * this value.
   */
  long REQUEST_IDS = 1 << 16;

  /** The wake-up time of a flow that has no timer. */
  long NEVER = Long.MAX_VALUE;

  /** Starts the flow. Called once, before any other method. */
  List<Effect> start(long nowMicros);

  /** Handles an authority's response to one of this flow's requests. The response is untrusted. */
  List<Effect> onMessage(int authority, Message.Response message, long nowMicros);

  /** Handles the expiry of {@link #wakeAtMicros()}. */
  List<Effect> onTime(long nowMicros);

  /** Handles a reconnection to an authority. Earlier requests to it may have been lost. */
  List<Effect> onReachable(int authority, long nowMicros);

  /** Returns when {@link #onTime} is next due, or {@link #NEVER}. */
  long wakeAtMicros();

  /** Returns the flow's first request id. */
  long firstRequestId();

  /** Returns the flow's progress, for display. */
  Progress progress();

  /**
   * Returns whether the authority has acknowledged the certificate or receipt that this flow
   * delivers.
   */
  default boolean isDelivered(int authority) {
    return true;
  }

  /** Returns the number of responses that failed verification or were unexpected. */
  default int invalidAnswers() {
    return 0;
  }

  /**
   * Returns a flow, not yet started, that continues this one with a later committee until the same
   * deadline. It ignores all responses of the previous committee.
   *
   * @return null if the change has left nothing to do
   */
  default @Nullable Flow restart(NextEpoch next) {
    throw new UnsupportedOperationException("this flow cannot continue in another epoch");
  }

  /** Returns whether the flow has finished. */
  boolean isEnded();
}

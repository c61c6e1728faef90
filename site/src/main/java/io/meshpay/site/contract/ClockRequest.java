package io.meshpay.site.contract;

import io.meshpay.gateway.site.Request;
import java.util.List;

/** The clocks of a site's machines. */
@Request.Api("console")
public sealed interface ClockRequest {
  /**
   * The desk's web node moves the clocks by the difference between two readings of one moment. It
   * needs no idempotency key, because the readings are refused once the clock has moved.
   *
   * <p>Refusals: {@code CLOCK_CHANGED}, {@code CLOCK_NOT_SETTABLE}, {@code DEVICE_CLOCK_WRONG}.
   *
   * @param siteMillis the {@code nowMillis} of a recent {@code health} response
   * @param deviceMillis the right time when that response arrived
   */
  record SetClock(long siteMillis, long deviceMillis) implements Request<ClocksSet>, ClockRequest {}

  /** Adds a change of the clocks to the action log. */
  @Request.Internal
  record RecordClockChange(long newMillis) implements Request<Request.Done>, ClockRequest {}

  /**
   * The desk machine's clock has been set.
   *
   * @param unreached the other machines whose clocks have not
   * @param untilBoot whether the desk machine has failed to set its hardware clock
   */
  record ClocksSet(List<String> unreached, boolean untilBoot) {}
}

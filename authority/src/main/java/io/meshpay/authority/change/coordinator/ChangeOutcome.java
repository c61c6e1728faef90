package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.opening.Opening;
import io.meshpay.protocol.committee.Committee;
import java.util.List;

/**
 * A completed change. The caller updates the committee file and finishes {@link
 * Opening#loneOrders}.
 *
 * @param isOwnPlan false if another plan had been sealed first, and was completed instead
 * @param notStarted the names of the next members that do not vote yet; they start by themselves
 */
public record ChangeOutcome(
    Committee next, Opening opening, boolean isOwnPlan, List<String> notStarted) {}

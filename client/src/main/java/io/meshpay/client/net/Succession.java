package io.meshpay.client.net;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidLinkException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The later committee or the fork that a {@link FlowRunner} has learned of. They wait here until
 * the runner is between two steps, because a listener may offer a committee in the middle of one.
 */
final class Succession {
  private static final Logger LOG = LoggerFactory.getLogger(Succession.class);

  private final List<Consumer<Committee>> listeners = new ArrayList<>();
  private Committee current;
  private Committee newest;
  private @Nullable InvalidLinkException fork;

  Succession(Committee committee) {
    current = committee;
    newest = committee;
  }

  static void requireSameLedger(Committee own, Committee other) {
    if (!other.genesisId().equals(own.genesisId())) {
      throw new IllegalArgumentException(
          "cannot adopt " + other + ": it belongs to another ledger than " + own);
    }
  }

  void addListener(Consumer<Committee> listener) {
    listeners.add(listener);
  }

  /** Merges a verified committee of the same ledger into the chain. */
  void offer(Committee other) {
    requireSameLedger(current, other);
    try {
      newest = newest.chain().merge(other.chain()).current();
    } catch (InvalidLinkException e) {
      onFork(e);
    }
  }

  void onFork(InvalidLinkException proof) {
    fork = proof;
  }

  @Nullable InvalidLinkException fork() {
    return fork;
  }

  /** Returns whether the runner has to switch or stop. */
  boolean isPending() {
    return fork != null || newest.epoch() > current.epoch();
  }

  /** Makes the newest committee the current one, and returns it. */
  Committee advance() {
    current = newest;
    return current;
  }

  /** Notifies the listeners. One that fails does not keep flows from continuing. */
  void announce() {
    for (Consumer<Committee> listener : List.copyOf(listeners)) {
      try {
        listener.accept(current);
      } catch (RuntimeException e) {
        LOG.warn("a listener failed to handle the change to {}", current, e);
      }
    }
  }
}

package io.meshpay.core.change.member;

import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.state.epoch.EpochState;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The ledger of the epoch that ends. Callbacks run on the participant's thread. */
public interface ChangeLedger {
  /**
   * The contents of a stopped ledger.
   *
   * @param pending every order that has this authority's vote and is not executed, except thaws
   */
  record Export(EpochState state, List<Order> pending, TreeHead head) {}

  /** Stops voting and acknowledging permanently. Idempotent. */
  void stop();

  /** Executes certificates and receipts in order, and skips those that the ledger refuses. */
  void execute(List<Message.Request> requests, Runnable done);

  /**
   * Exports the stopped ledger, including every change for which it has signed a response.
   *
   * @param done receives null if the ledger cannot be exported at the moment
   */
  void export(Consumer<@Nullable Export> done);
}

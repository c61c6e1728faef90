package io.meshpay.client.session;

import io.meshpay.client.flow.AuthorityAnswer;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.wallet.PendingThaw;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Completes the thaw that a wallet has stored: votes, a quorum of acknowledgements, and then a
 * receipt for each payment. Every step can be repeated, and none needs the wallet's key.
 */
final class ThawRunner {
  private final Wallet wallet;
  private final SharedDeadlineCalls calls;
  private final String resumeCommand;

  ThawRunner(Wallet wallet, SharedDeadlineCalls calls, String resumeCommand) {
    this.wallet = wallet;
    this.calls = calls;
    this.resumeCommand = resumeCommand;
  }

  /** Stores a thaw, and completes it. */
  UnfreezeResult start(ThawOrder order) throws IOException, WalletException {
    wallet.thaws().begin(calls.committee(), order);
    return resume();
  }

  /** Adopts a thaw for which a copy of the wallet has obtained a certificate. */
  UnfreezeResult adopt(ThawCertificate certificate) throws IOException, WalletException {
    wallet.thaws().begin(calls.committee(), certificate.order());
    wallet.thaws().certified(certificate);
    return resume();
  }

  UnfreezeResult resume() throws IOException, WalletException {
    PendingThaw stored = Objects.requireNonNull(wallet.view().thaw());
    ThawCertificate certificate = stored.certificate();
    if (certificate != null
        && certificate.epoch() < calls.committee().epoch()
        && calls.query(wallet.account()) instanceof QueryOutcome.Answered account
        && account.nextSequenceNumber() > stored.order().sequenceNumber()) {
      return onSpent(
          stored.order()); // Delivery would wait for ever if that epoch's history is gone.
    }
    ThawRecorder recorder = new ThawRecorder(wallet);
    PaymentOutcome outcome =
        certificate == null
            ? calls.pay(stored.order(), wallet.evidence(), recorder)
            : calls.deliver(certificate, wallet.evidence(), recorder);
    return switch (outcome) {
      case PaymentOutcome.Confirmed confirmed -> finish((ThawCertificate) confirmed.certificate());
      case PaymentOutcome.Certified made ->
          unfinished(made.acknowledgedPower(), made.quorum(), made.answers());
      case PaymentOutcome.NoQuorum none ->
          unfinished(none.votedPower(), none.quorum(), none.answers());
      case PaymentOutcome.Refused refused -> onRefused(stored.order(), refused.code());
    };
  }

  /** Returns the result of an unfreeze for the order that was pending, which may be null. */
  PaymentResult resultFor(@Nullable Order pending, UnfreezeResult result) {
    if (result instanceof UnfreezeResult.Failed(PaymentResult reason)) {
      return reason;
    }
    if (pending == null || !(result instanceof UnfreezeResult.Unfrozen unfrozen)) {
      return new PaymentResult.NothingPending();
    }
    Certificate receipt = unfrozen.receipt(pending);
    if (receipt != null) {
      return new PaymentResult.Confirmed(receipt, true);
    }
    return unfrozen.thaw().order().lists(pending)
        ? paidWithoutReceipt(calls.committee(), pending)
        : new PaymentResult.Refused(
            "NUMBER_SPENT",
            ("the account was unfrozen, which paid %s. The pending order of %s was not"
                    + " paid: repeat it if you still want to make it")
                .formatted(
                    Wording.payments(calls.committee(), unfrozen.orders()),
                    Wording.payment(calls.committee(), pending)));
  }

  static PaymentResult paidWithoutReceipt(Committee committee, Order order) {
    return new PaymentResult.Refused(
        "PAID_WITHOUT_RECEIPT",
        "%s was paid when the account was unfrozen, but has no receipt. Do not pay it again"
            .formatted(Wording.payment(committee, order)));
  }

  private UnfreezeResult finish(ThawCertificate thaw) throws IOException, WalletException {
    ThawOrder order = thaw.order();
    Map<Order, Certificate> receipts = new LinkedHashMap<>();
    for (TransferOrder listed : order.orders()) {
      if (thaw.epoch() < calls.committee().epoch()) {
        break; // A later committee issues no receipts for this thaw.
      }
      if (order.isMerged(listed)) {
        continue;
      }
      switch (calls.pay(listed, wallet.evidence(), SharedDeadlineCalls.PaymentRecorder.NOTHING)) {
        case PaymentOutcome.Confirmed made -> receipts.put(listed, made.certificate());
        // Payees see a receipt only once it is delivered, so the wallet keeps trying.
        case PaymentOutcome.Certified made -> {
          return unfinished(made.acknowledgedPower(), made.quorum(), made.answers());
        }
        case PaymentOutcome.NoQuorum none -> {
          return unfinished(none.votedPower(), none.quorum(), none.answers());
        }
        case PaymentOutcome.Refused _ -> {}
      }
    }
    // A payment that got no receipt is confirmed with the thaw itself.
    receipts.values().removeIf(each -> !order.lists(each.order()));
    if (receipts.size() < order.orders().size()) {
      for (Certificate each : fetch(order)) {
        if (order.lists(each.order())) {
          receipts.putIfAbsent(each.order(), each);
        }
      }
    }
    List<Certificate> all = List.copyOf(receipts.values());
    wallet.thaws().finish(thaw, all);
    return new UnfreezeResult.Unfrozen(thaw, all);
  }

  private List<Certificate> fetch(ThawOrder order) throws IOException {
    return new SentCertificateFetcher(calls, wallet.account())
        .fetch(order.thawedSequenceNumber(), order.sequenceNumber() + 1);
  }

  private UnfreezeResult onRefused(ThawOrder order, ErrorCode code)
      throws IOException, WalletException {
    if (calls.query(wallet.account()) instanceof QueryOutcome.Answered account) {
      long next = account.nextSequenceNumber();
      if (next > order.sequenceNumber()) {
        return onSpent(order);
      }
      // One payment was executed alone, and authorities cannot match it with the list, or the
      // account has moved on.
      if (next == order.sequenceNumber()
          && (code == ErrorCode.THAW_INCOMPLETE
              || code == ErrorCode.CONFLICTING_ORDER
              || code == ErrorCode.SEVERAL_CARRIED)) {
        return abandon();
      }
    }
    String unfreeze = Wording.unfreezeCommand(resumeCommand);
    return refused(
        code.name(),
        switch (code) {
          case INSUFFICIENT_BALANCE ->
              "the balance does not cover all conflicting payments (%s). Top the account up, and run: %s"
                  .formatted(Wording.payments(calls.committee(), order.payments()), resumeCommand);
          case THAW_INCOMPLETE, THAW_PENDING ->
              ("authorities know a conflicting payment or another unfreeze that this one"
                      + " does not cover. Run: %s. If that fails too, ask the operator to run"
                      + " \"meshpay committee change\", which drops unfinished unfreezes")
                  .formatted(unfreeze);
          default ->
              "authorities reject the unfreeze: %s. To try again, run: %s"
                  .formatted(Wording.advice(code), resumeCommand);
        });
  }

  /** Ends a thaw whose sequence number is used. */
  private UnfreezeResult onSpent(ThawOrder order) throws IOException, WalletException {
    for (Certificate each : fetch(order)) {
      if (each instanceof ThawCertificate executed
          && executed.order().sequenceNumber() == order.sequenceNumber()) {
        // It may be another thaw, which a copy of the wallet signed.
        wallet.thaws().begin(calls.committee(), executed.order());
        return finish(executed);
      }
    }
    return abandon();
  }

  private UnfreezeResult abandon() throws IOException {
    wallet.thaws().abandon();
    return refused(
        "NOT_FROZEN",
        "the account is no longer frozen, so the unfreeze was dropped. To see"
            + " which payments were made, run: "
            + resumeCommand);
  }

  private UnfreezeResult unfinished(long havePower, long needPower, List<AuthorityAnswer> answers) {
    return new UnfreezeResult.Failed(
        new PaymentResult.NoQuorum(
            havePower,
            needPower,
            answers,
            "the unfreeze is saved but not finished; complete it with: " + resumeCommand));
  }

  private static UnfreezeResult refused(String code, String message) {
    return new UnfreezeResult.Failed(new PaymentResult.Refused(code, message));
  }

  private record ThawRecorder(Wallet wallet) implements SharedDeadlineCalls.PaymentRecorder {
    @Override
    public void certified(Certificate certificate) throws IOException {
      wallet.thaws().certified((ThawCertificate) certificate);
    }

    @Override
    public void ended(PaymentOutcome outcome) {}
  }
}

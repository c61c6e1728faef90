package io.meshpay.simulator.event;

import io.meshpay.gateway.ledger.KeptWithdrawal;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.event.Claim.Fate;
import io.meshpay.simulator.event.Claim.Transfer;
import io.meshpay.simulator.event.SiteClient.Call;
import io.meshpay.simulator.event.SiteClient.Reply;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.Fault;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.contract.SiteDomain;
import io.meshpay.site.contract.WithdrawalRequest.NewAccount;
import io.meshpay.site.contract.WithdrawalRequest.WalletWithdrawals;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import tools.jackson.databind.JsonNode;

/** Where a visitor sees the withdrawals of a wallet and a card, and enters another account. */
record WithdrawalPage(
    EventWorld world,
    String visitor,
    SigningKey wallet,
    CardCode card,
    String pin,
    SplittableRandom random) {
  /**
   * Looks at the withdrawals that may have failed, and sometimes at the others.
   *
   * @param isAllBooked whether the ledger knows all that has happened, so that every stage is exact
   */
  void visit(boolean isAllBooked) {
    for (Order each : List.copyOf(world.mesh.orders())) {
      if (each instanceof WithdrawalOrder order
          && (isWallet(order) || order.payer().equals(card.account()))
          && (world.claim(order).mayShowFailure()
              || (isAllBooked && SeededRandom.oneIn(4, random)))) {
        follow(order, isAllBooked);
      }
    }
  }

  private boolean isWallet(Order order) {
    return order.payer().equals(wallet.publicKey());
  }

  private void follow(WithdrawalOrder order, boolean isAllBooked) {
    Claim claim = world.claim(order);
    JsonNode progress = read(order);
    String stage = progress.path("stage").asString("missing");
    String settled = KeptWithdrawal.of(order.externalRecipient()) == null ? claim.stage() : "paid";
    String truth = world.mesh.outcome(order) == Outcome.VOIDED ? "voided" : settled;
    if (isAllBooked && !stage.equals(truth)) {
      throw Invariant.TRUE_PROGRESS.violation(
          "%s sees as %s the %s %s".formatted(visitor, stage, truth, claim));
    }
    if (stage.equals("returned")) {
      redirect(order, claim, progress.required("failedAttempt").asString());
    }
  }

  private JsonNode read(Order order) {
    if (isWallet(order)) {
      String signature =
          sign(SiteDomain.PAYOUT_QUERY, WalletWithdrawals.subject(List.of(order.sequenceNumber())));
      Call call =
          Call.of(
              visitor,
              "",
              "/till/wallet-withdrawals",
              "account",
              order.payer(),
              "signature",
              signature);
      call.body().putArray("numbers").add(order.sequenceNumber());
      return world.site.query(call).required().requiredAt("/withdrawals/0");
    }
    Call call = Call.of(visitor, "", "/till/card-history", "card", card.digits());
    return world.site.query(call).required().findValues("withdrawal").stream()
        .filter(each -> each.required("number").asLong() == order.sequenceNumber())
        .findAny()
        .orElseGet(SiteClient::object);
  }

  private void redirect(Order order, Claim claim, String attempt) {
    Transfer failed =
        claim.transfers.stream()
            .filter(each -> each.attempt().equals(attempt) && !each.isRedirected)
            .filter(each -> each.fate != Fate.EXECUTED || each.wasMisjudged)
            .findAny()
            .orElseThrow(() ->
                Invariant.TRUE_PROGRESS.violation(
                    visitor + " is needlessly asked for an account for " + claim));
    String before = claim.newIban;
    String iban = world.bank.newIban();
    // A bank file may have the new account before the visitor has the reply.
    claim.newIban = iban;
    failed.isRedirected = true;
    Reply reply = world.site.change(request(order, attempt, iban));
    if (reply.refusal().equals("NOT_RETURNED")) {
      claim.newIban = before;
      failed.isRedirected = false;
      return;
    }
    var _ = reply.required();
    if (world.strikes(Fault.MISTAKES, 6, random)) {
      world.site.requireRefused(request(order, attempt, world.bank.newIban()));
    }
  }

  private Call request(Order order, String attempt, String iban) {
    PayoutDetails details = new PayoutDetails(world.site.key(), iban + " " + visitor);
    Digest subject = NewAccount.subject(order.sequenceNumber(), attempt, details.commitment());
    PublicKey gateway = world.mesh.committee().issuers().getFirst();
    JsonNode to =
        SiteClient.object("failedAttempt", attempt, "commitment", details.commitment())
            .put("number", order.sequenceNumber())
            .put("sealed", HexFormat.of().formatHex(details.seal(subject, gateway)));
    return isWallet(order)
        ? Call.of(
            visitor,
            "",
            "/till/wallet-redirect",
            "account",
            order.payer(),
            "to",
            to,
            "signature",
            sign(SiteDomain.PAYOUT_REDIRECT, subject))
        : Call.of(
            visitor,
            "",
            "/till/card-redirect",
            "card",
            card.digits(),
            "stubCode",
            card.stubCode(),
            "pin",
            pin.isEmpty() ? null : pin,
            "to",
            to);
  }

  private String sign(SiteDomain domain, Digest subject) {
    return wallet.sign(domain.message(world.mesh.committee().signingContext(), subject)).toHex();
  }
}

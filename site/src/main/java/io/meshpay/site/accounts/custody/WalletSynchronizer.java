package io.meshpay.site.accounts.custody;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.flow.ConflictOutcome;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.PaymentResult;
import io.meshpay.client.session.UnfreezeResult;
import io.meshpay.client.session.WalletSession;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.deposit.DepositProcessor;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Brings the wallet of a custodial account in sync with the committee. It takes the decisions that
 * the owner of a wallet is otherwise asked for: every order was signed by this gateway for a valid
 * request, so each is finished, and a frozen account is unfrozen by paying them all.
 */
record WalletSynchronizer(
    OutboxWallet stored,
    Signer key,
    SignatureVerifier verifier,
    ClientCalls calls,
    LongSupplier clockMillis) {
  /** Each step finishes one order or imports some, and a wallet needs at most a few. */
  private static final int STEPS_MAX = 8;

  /** The wallet's messages advise its owner to run a command, which nobody need do here. */
  private static final String RESUME_ADVICE = "(the gateway retries by itself)";

  private Wallet wallet() {
    return stored.wallet();
  }

  /** Returns the timestamp of an order that is signed now. */
  long nowMicros() {
    return TimeUnit.MILLISECONDS.toMicros(clockMillis.getAsLong());
  }

  /** Returns a session of the wallet whose order gets this id and timestamp. */
  WalletSession session(UUID orderId, long timestampMicros) {
    return new WalletSession(
        wallet(), calls, verifier, () -> timestampMicros, () -> orderId, RESUME_ADVICE);
  }

  /**
   * Finishes all orders and withdrawals, and completes the history of what was sent.
   *
   * @return the account's state after exactly those orders
   * @throws IOException if that is not possible now
   */
  QueryOutcome.Answered run() throws IOException, WalletException, LedgerException {
    // Nothing that this session signs has an id of its own.
    WalletSession session = session(new UUID(0, 0), nowMicros());
    if (hasNothingToFinish()) {
      // The usual case takes one query.
      wallet().checkLedger(calls.committee());
      if (!(session.query() instanceof QueryOutcome.Answered state)) {
        throw noQuorum();
      }
      if (state.pendingOrders().isEmpty() && !state.isFrozen() && isComplete(session, state)) {
        return state;
      }
    }
    String obstacle = "the authorities disagree about it, or no longer have its history";
    for (int step = 0; step < STEPS_MAX; step++) {
      switch (session.resume()) {
        case PaymentResult.NoQuorum _, PaymentResult.Certified _ -> throw noQuorum();
        case PaymentResult.Confirmed _ -> {}
        case PaymentResult.Refused refused -> obstacle = overcome(session, refused);
        case PaymentResult.NothingPending _ -> {
          if (session.isUnchecked() || !(session.query() instanceof QueryOutcome.Answered state)) {
            throw noQuorum();
          }
          if (isComplete(session, state)) {
            return state;
          }
        }
      }
    }
    throw new IOException("the held account cannot pay at the moment: " + obstacle);
  }

  boolean hasNothingToFinish() {
    return wallet().pendingOrder() == null
        && wallet().unconfirmedFrom() == null
        && wallet().openWithdrawal() == null
        && wallet().view().thaw() == null;
  }

  /** Returns false if the wallet differs from the state, or had something left to do. */
  private boolean isComplete(WalletSession session, QueryOutcome.Answered state)
      throws IOException, WalletException, LedgerException {
    if (state.nextSequenceNumber() != wallet().nextSequenceNumber()
        || endWithdrawal(session)
        || adoptLostOrder()) {
      return false;
    }
    if (!stored.fillGap(session)) {
      throw new IOException(
          "the ledger lacks payments of the held account that no authority has supplied, so it could"
              + " pay twice. Start all authorities, or restore a newer backup");
    }
    return true;
  }

  /** Tries to remove the cause of a refusal, and returns its description. */
  private String overcome(WalletSession session, PaymentResult.Refused refused)
      throws IOException, WalletException {
    if (refused.code().equals("ACCOUNT_FROZEN")) {
      UnfreezeResult result = session.planUnfreeze();
      if (result instanceof UnfreezeResult.Planned plan) {
        result = session.unfreeze(key, plan);
      }
      if (result instanceof UnfreezeResult.Failed(PaymentResult.Refused why)) {
        return why.message();
      }
    } else if (DepositProcessor.isRefusalOfOrder(
        new NotPaidException(refused.code(), refused.message()))) {
      var _ = session.abandon(key);
    }
    return refused.message();
  }

  /** Returns whether there was a withdrawal to end. */
  private boolean endWithdrawal(WalletSession session) throws IOException, WalletException {
    SettlementOutcome outcome = session.settle();
    if (outcome != null && !(outcome instanceof SettlementOutcome.Ended)) {
      throw new IOException(
          "a withdrawal of the held account is not settled yet, and the gateway keeps trying. If"
              + " this lasts, check that it accepts withdrawals at its address in committee.json");
    }
    return outcome != null;
  }

  /**
   * Adopts an order that reached only a minority before the wallet was lost. An account query ends
   * with the first quorum and can miss it; a conflict query waits for the other authorities.
   */
  private boolean adoptLostOrder() throws IOException, WalletException {
    if (!stored.mayHaveLostOrder() || !calls.committee().requiresEpochs()) {
      return false;
    }
    long next = wallet().nextSequenceNumber();
    return switch (calls.conflicts(wallet().account(), next)) {
      case ConflictOutcome.NoQuorum _ -> throw noQuorum();
      case ConflictOutcome.Spent _ -> true;
      case ConflictOutcome.Found found -> {
        boolean isLost = found.sequenceNumber() == next && !found.orders().isEmpty();
        if (isLost) {
          wallet().adopt(calls.committee(), found.orders().getFirst());
        }
        yield isLost;
      }
    };
  }

  static IOException noQuorum() {
    return new IOException("too few authorities responded; check the network and try again");
  }
}

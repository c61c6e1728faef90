package io.meshpay.site.accounts.custody;

import io.meshpay.client.flow.ReceiptLookup;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The decisions that end stalls' periods: one row with the refunds, the fee and the payout.
 *
 * <pre>
 * due -the fee is transferred and the withdrawal settled-> settled
 * due -an order is refused, or the withdrawal voided-> voided
 * settled -a void contradicts the settlement-> voided -the next decision-> deleted
 * </pre>
 *
 * <ul>
 *   <li>A stall signs no other order while a period is due.
 *   <li>The open period has all refunds and fees that no settled period has. The fee of a voided
 *       period therefore counts towards the next one's.
 *   <li>No refund can spend a voided payout, so that fee is never too high.
 *   <li>A settled withdrawal without a row, as after a restore, gets one.
 * </ul>
 *
 * <p>Each method takes the account of a stall that the caller has opened.
 */
public final class StallPeriods {
  /**
   * A period's figures.
   *
   * @param number counts from 1
   * @param payoutNumber the sequence number of its withdrawal
   */
  public record Period(
      int number, long refundUnits, long feeUnits, long payoutUnits, long payoutNumber) {}

  private record Due(Period period, long unpaidFeeUnits, String recipient) {}

  private static final Logger LOG = LoggerFactory.getLogger(StallPeriods.class);

  private final TransactionRunner ledger;
  private final WithdrawalRepository withdrawals;
  private final CustodyContext site;

  StallPeriods(CustodyContext site) {
    this.site = site;
    ledger = site.ledger().transactions();
    withdrawals = site.ledger().ledger().withdrawals();
  }

  /**
   * Returns the settled periods, oldest first. It may change the account's balance.
   *
   * @param isThorough whether to ask a quorum about every payout that has not been paid, because
   *     the ledger learns of a contradiction only after a while
   */
  public List<Period> settled(CustodialAccount account, boolean isThorough)
      throws LedgerException, IOException {
    List<Period> settled = new ArrayList<>();
    for (Period each :
        ledger.query(
            "SELECT * FROM stall_period WHERE account = ? AND state = 'SETTLED' ORDER BY period",
            StallPeriods::read,
            account.name())) {
      if (!reopenIfVoided(account, each, isThorough)) {
        settled.add(each);
      }
    }
    long last = settled.isEmpty() ? -1 : settled.getLast().payoutNumber();
    for (WithdrawalOrder each : site.outbox().withdrawalsAfter(account.name(), last)) {
      if (account.isSettled(each)) {
        Period before = open(account, settled, each.sequenceNumber());
        Period adopted =
            new Period(
                before.number(),
                before.refundUnits(),
                before.feeUnits(),
                each.amount(),
                each.sequenceNumber());
        insert(account, new Due(adopted, 0, each.externalRecipient()), "SETTLED");
        if (!reopenIfVoided(account, adopted, isThorough)) {
          settled.add(adopted);
        }
      }
    }
    return settled;
  }

  private boolean reopenIfVoided(CustodialAccount account, Period period, boolean isThorough)
      throws LedgerException, IOException {
    BookedWithdrawal booked =
        withdrawals.find(Address.format(account.address()), period.payoutNumber());
    BookedWithdrawal.State state = booked == null ? BookedWithdrawal.State.PENDING : booked.state();
    boolean isDoubtful =
        state == BookedWithdrawal.State.CONTRADICTED
            || state == BookedWithdrawal.State.VOIDED
            || (isThorough && state != BookedWithdrawal.State.PAID);
    if (!isDoubtful) {
      return false;
    }
    ReceiptLookup lookup = site.calls().findReceipt(account.address(), period.payoutNumber());
    if (lookup instanceof ReceiptLookup.Unknown) {
      throw OrderDriver.noQuorum();
    }
    if (!(lookup instanceof ReceiptLookup.Found(Settlement receipt))
        || receipt.outcome() != Outcome.VOIDED) {
      return false;
    }
    // The balance includes the payout only once a quorum has the receipt.
    if (!(site.calls().deliver(receipt) instanceof SettlementOutcome.Ended)) {
      throw OrderDriver.noQuorum();
    }
    account.synchronize();
    return ledger.atomically(() -> {
      site.outbox().end(account.name(), receipt);
      end(account, period, false);
      return true;
    });
  }

  /** Returns the open period, with its refunds and the fee that it has transferred so far. */
  public Period open(CustodialAccount account, List<Period> settled) throws LedgerException {
    return open(account, settled, account.nextSequenceNumber());
  }

  private Period open(CustodialAccount account, List<Period> settled, long endNumber)
      throws LedgerException {
    Outbox outbox = site.outbox();
    long refundUnits =
        outbox.unitsBefore(account.name(), Outbox.Kind.REFUND, endNumber)
            + outbox.unitsBefore(account.name(), Outbox.Kind.DEPOSIT_RETURN, endNumber)
            + outbox.unitsBefore(account.name(), Outbox.Kind.TRANSFER, endNumber);
    long feeUnits = outbox.unitsBefore(account.name(), Outbox.Kind.FEE, endNumber);
    return new Period(
        settled.isEmpty() ? 1 : settled.getLast().number() + 1,
        refundUnits - settled.stream().mapToLong(Period::refundUnits).sum(),
        feeUnits - settled.stream().mapToLong(Period::feeUnits).sum(),
        0,
        endNumber);
  }

  /**
   * Decides to end the open period, in the caller's transaction. The rest of the balance is the
   * part of the fee that has not been transferred.
   */
  public void decide(
      CustodialAccount account,
      int number,
      long refundUnits,
      long feeUnits,
      long payoutUnits,
      String recipient)
      throws SiteRefusal, LedgerException {
    site.actions().refresh().requireRestoreConfirmed();
    long unpaidFeeUnits = account.balanceUnits() - payoutUnits;
    long payoutNumber = account.nextSequenceNumber() + Long.signum(unpaidFeeUnits);
    Period period = new Period(number, refundUnits, feeUnits, payoutUnits, payoutNumber);
    insert(account, new Due(period, unpaidFeeUnits, recipient), "DUE");
  }

  /** The new period includes whatever the voided ones have left in the account. */
  private void insert(CustodialAccount account, Due due, String state) throws LedgerException {
    Period period = due.period();
    ledger.run(() -> {
      ledger.update(
          "DELETE FROM stall_period WHERE account = ? AND state = 'VOIDED'", account.name());
      ledger.update(
          "INSERT INTO stall_period VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)",
          account.name(),
          period.number(),
          state,
          period.refundUnits(),
          period.feeUnits(),
          due.unpaidFeeUnits(),
          period.payoutUnits(),
          period.payoutNumber(),
          due.recipient());
    });
  }

  /**
   * Makes the orders of the due period, if there is one. A refusal voids it, unless it only has to
   * wait.
   */
  public void finish(CustodialAccount account) throws SiteRefusal, LedgerException, IOException {
    for (Due due :
        ledger.query(
            "SELECT * FROM stall_period WHERE account = ? AND state = 'DUE'",
            row -> new Due(read(row), row.getLong("unpaid_fee_units"), row.getString("recipient")),
            account.name())) {
      try {
        end(account, due.period(), pay(account, due));
      } catch (SiteRefusal e) {
        if (!site.actions().state().isRestoreUnconfirmed()) {
          end(account, due.period(), false);
        }
        throw e;
      }
    }
  }

  /** Like {@link #finish}, before other work, which a refusal does not concern. */
  void resume(CustodialAccount account) throws LedgerException, IOException {
    try {
      finish(account);
    } catch (SiteRefusal e) {
      LOG.warn("cannot settle {}: {}", account.name(), e.getMessage());
    }
  }

  /** Returns whether the withdrawal was settled. */
  private boolean pay(CustodialAccount account, Due due)
      throws SiteRefusal, LedgerException, IOException {
    Period period = due.period();
    long firstNumber = period.payoutNumber() - Long.signum(due.unpaidFeeUnits());
    String request = "payout:%d:%d".formatted(period.number(), firstNumber);
    if (due.unpaidFeeUnits() > 0) {
      if (isOvertaken(account, request + ":fee", firstNumber)) {
        return false;
      }
      var _ = account.transfer(request + ":fee", site.feeAccount(), due.unpaidFeeUnits());
    }
    return period.payoutUnits() > 0
        && !isOvertaken(account, request, period.payoutNumber())
        && account.withdraw(request, period.payoutUnits(), due.recipient())
            instanceof WithdrawalOrder payout
        && payout.sequenceNumber() == period.payoutNumber()
        && account.isSettled(payout);
  }

  /** Returns whether another order has used the number, as a restored ledger may find. */
  private static boolean isOvertaken(CustodialAccount account, String request, long number)
      throws LedgerException {
    return account.nextSequenceNumber() != number && account.find(account.orderId(request)) == null;
  }

  private void end(CustodialAccount account, Period period, boolean isSettled)
      throws LedgerException {
    ledger.update(
        "UPDATE stall_period SET state = ? WHERE account = ? AND period = ?",
        isSettled ? "SETTLED" : "VOIDED",
        account.name(),
        period.number());
  }

  /** Returns the names of the accounts that have a due period. */
  List<String> due() throws LedgerException {
    return ledger.query(
        "SELECT account FROM stall_period WHERE state = 'DUE' ORDER BY account",
        row -> row.getString(1));
  }

  /** Returns the voided payouts that are still in an account, and whose fee has been paid. */
  long voidedUnits(String account) throws LedgerException {
    return ledger.number(
        """
        SELECT COALESCE(SUM(payout_units), 0) FROM stall_period
        WHERE account = ? AND state = 'VOIDED' AND fee_units > 0\
        """,
        account);
  }

  private static Period read(ResultSet row) throws SQLException {
    return new Period(
        row.getInt("period"),
        row.getLong("refund_units"),
        row.getLong("fee_units"),
        row.getLong("payout_units"),
        row.getLong("payout_number"));
  }
}

package io.meshpay.simulator.world;

import static java.util.Objects.requireNonNull;

import io.meshpay.gateway.bank.BankStatement;
import io.meshpay.gateway.bank.PayoutEndToEndId;
import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.InMemoryLedger;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.withdrawal.WithdrawalEntryMapper;
import io.meshpay.gateway.withdrawal.WithdrawalReconciler;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.WithdrawalChecker;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Pays out the withdrawals of one ledger, in cash or through a bank that returns some payments, and
 * deals with holds and contradictions as {@code docs/operate/gateway.md} says. It works at every
 * gateway of the ledger at once, from lists that may be out of date.
 */
final class GatewayTreasurer {
  private final SimulatedWorld world;
  private final SimulatedGatewayLedger ledger;
  private final WithdrawalChecker checker;

  /** All bookings of the bank account, as entries of a camt.053 statement. */
  private final List<String> entries = new ArrayList<>();

  /** How many entries a complete import has read since the last restore. */
  private int imported;

  /** The console's bank orders that the bank has rejected as a whole. */
  private final Set<String> rejected = new HashSet<>();

  private int references;

  GatewayTreasurer(SimulatedWorld world, SimulatedGatewayLedger ledger) {
    this.world = world;
    this.ledger = ledger;
    checker = world.checker().withdrawals();
  }

  boolean hasStatementToImport() {
    return imported < entries.size();
  }

  void onRestore() {
    imported = 0;
  }

  /** Takes each withdrawal one step further. */
  void work(PrimaryLedger primary, WithdrawalReconciler reconciler, SplittableRandom random)
      throws LedgerException, IOException {
    if (hasStatementToImport()) {
      importStatement(primary);
    }
    for (BookedWithdrawal each : ledger.contents().withdrawals()) {
      if (each.isPayable() && each.reference().isEmpty()) {
        payOut(primary, each, random);
      } else if (each.isPayable() && rejected.contains(each.reference())) {
        for (Payout transfer : primary.payouts().openIn(each.reference())) {
          var _ = primary.payouts().fail(transfer);
        }
      } else if (each.state() == BookedWithdrawal.State.HELD) {
        endHold(primary, each);
      } else {
        var _ = reconciler.resolve(each);
      }
    }
  }

  private void payOut(PrimaryLedger primary, BookedWithdrawal due, SplittableRandom random)
      throws LedgerException {
    String reference = "payout-" + ++references;
    boolean isCash = random.nextBoolean();
    boolean isFromConsole = !isCash && ledger.hasStallAndConsole && random.nextBoolean();
    boolean isGranted = false;
    try {
      isGranted =
          isCash
              ? primary
                  .payouts()
                  .reserve(due.id(), new Payout.Payer(Channel.SAFE, "cashier", reference))
              : order(primary, due, reference);
    } catch (InMemoryLedger.KilledError | LedgerException interrupted) {
      // Without an answer, the reference in the ledger shows whose payout it is.
      isGranted =
          ledger.contents().withdrawals().stream()
              .anyMatch(each -> each.reference().equals(reference));
      throw interrupted;
    } finally {
      if (isGranted && isFromConsole && world.isInFaultPhase() && SeededRandom.oneIn(3, random)) {
        world.trace().log("bank", "rejects the order " + reference);
        rejected.add(reference);
      } else if (isGranted) {
        pay(due, isCash, random);
      }
    }
  }

  /**
   * As the writer of bank files does, which takes only the recipients that a real bank could pay.
   */
  private static boolean order(PrimaryLedger primary, BookedWithdrawal due, String reference)
      throws LedgerException {
    return primary
        .transactions()
        .atomically(() -> {
          BookedWithdrawal now = primary.withdrawals().find(due.id());
          return now != null
              && now.isPayable()
              && now.reference().isEmpty()
              && primary.payouts().order(now, reference, "treasurer") > 0;
        });
  }

  private void pay(BookedWithdrawal due, boolean isCash, SplittableRandom random) {
    Settlement receipt = WithdrawalEntryMapper.receipt(due);
    world
        .trace()
        .log(isCash ? "cashier" : "bank", "pays out " + SimulatorMessages.describe(receipt));
    checker.paidOut(receipt);
    if (!isCash) {
      bookAtBank(due, "DBIT");
      if (world.isInFaultPhase() && SeededRandom.oneIn(3, random)) {
        world.trace().log("bank", "returns that payout");
        checker.payoutReturned(receipt);
        bookAtBank(due, "CRDT");
      }
    }
  }

  private void bookAtBank(BookedWithdrawal due, String direction) {
    Token token = requireNonNull(world.epoch().committee().tokenBySymbol(due.withdrawal().token()));
    entries.add(
        """
        <Ntry><Amt Ccy="%s">%s</Amt><CdtDbtInd>%s</CdtDbtInd><Sts>BOOK</Sts>
        <BookgDt><Dt>%s</Dt></BookgDt><AcctSvcrRef>%s</AcctSvcrRef>
        <NtryDtls><TxDtls><Refs><EndToEndId>%s</EndToEndId></Refs>%s</TxDtls></NtryDtls></Ntry>\
        """
            .formatted(
                token.symbol(),
                token.format(due.withdrawal().amount()),
                direction,
                LocalDate.ofEpochDay(TimeUnit.MILLISECONDS.toDays(ledger.nowMillis())),
                "entry-" + entries.size(),
                PayoutEndToEndId.of(due.withdrawal(), numberOf(due)),
                direction.equals("CRDT") ? "<RtrInf><Rsn><Cd>AC04</Cd></Rsn></RtrInf>" : ""));
  }

  private long numberOf(BookedWithdrawal due) {
    try {
      return requireNonNull(ledger.view.payouts().live(due.id())).number();
    } catch (LedgerException e) {
      throw new IllegalStateException(e);
    }
  }

  private void importStatement(PrimaryLedger primary) throws LedgerException {
    int count = entries.size();
    if (count > 0) {
      String xml =
          "<Document><BkToCstmrStmt><Stmt>"
              + String.join("", entries)
              + "</Stmt></BkToCstmrStmt></Document>";
      byte[] file = xml.getBytes(StandardCharsets.UTF_8);
      var _ =
          BankStatement.read(List.of(file), EncodingChoice.NONE, world.epoch().committee())
              .reconcile(primary, false);
      imported = Math.max(imported, count);
    }
  }

  /** The checker stands for the cash book, the bank account and the word of other operators. */
  private void endHold(PrimaryLedger primary, BookedWithdrawal held) throws LedgerException {
    importStatement(primary);
    Settlement receipt = WithdrawalEntryMapper.receipt(held);
    if (checker.isPaidOut(receipt)) {
      var _ =
          primary
              .transactions()
              .atomically(() ->
                  requireNonNull(primary.withdrawals().find(held.id())).state()
                          == BookedWithdrawal.State.HELD
                      && primary
                          .payouts()
                          .record(held.id(), new Payout.Payer(Channel.SAFE, "treasurer", "")));
    } else if (checker.isUndisputed(receipt)
        && world.gateways().get(receipt.gateway()).ledger() == ledger) {
      var _ = primary.withdrawals().release(held.id());
    }
  }
}

package io.meshpay.gateway.deposit;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.ReceiptLookup;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.Refund;
import io.meshpay.gateway.ledger.Turnover;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.withdrawal.MeshReceipts;
import io.meshpay.gateway.withdrawal.WithdrawalReconciler;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Recovers settled withdrawals that are missing from a gateway's ledger.
 *
 * <p>The gateway's balance shows how much is missing, but authorities list a withdrawal only in its
 * payer's history. The search therefore starts at the accounts in the ledger and follows their
 * transfers until the missing amount is found.
 */
public final class WithdrawalRebuild {
  /**
   * The result of a search.
   *
   * @param missing the amount of each token that is still unaccounted for
   */
  public record Result(int adopted, Map<Token, BigInteger> missing) {}

  private final PrimaryLedger ledger;
  private final MeshAccountReader mesh;
  private final PublicKey self;
  private final WithdrawalReconciler reconciler;
  private Map<Token, BigInteger> missing = Map.of();
  private int adopted;

  private WithdrawalRebuild(PrimaryLedger ledger, MeshAccountReader mesh, PublicKey self) {
    this.ledger = ledger;
    this.mesh = mesh;
    this.self = self;
    reconciler =
        new WithdrawalReconciler(
            mesh::committee, ledger.withdrawals(), MeshReceipts.of(mesh.calls()));
  }

  /**
   * Adopts the lost withdrawals, on hold: those of this gateway, and those of the ledger's revoked
   * gateways, which no longer run. The ledger must already have their payments, and this gateway's
   * refunds.
   *
   * @param payers accounts to search before those that the ledger knows
   */
  public static Result run(
      PrimaryLedger ledger, MeshAccountReader mesh, PublicKey self, List<PublicKey> payers)
      throws LedgerException, NotPaidException, IOException {
    Result own = runFor(ledger, mesh, self, payers);
    int adopted = own.adopted();
    Map<Token, BigInteger> missing = new LinkedHashMap<>(own.missing());
    List<String> registered = new RecoveryRepository(ledger).gateways();
    for (GatewayMember gateway : mesh.committee().gateways()) {
      if (mesh.isRevoked(gateway)
          && !gateway.key().equals(self)
          && registered.contains(Address.format(gateway.key()))) {
        recordRefunds(ledger, mesh, gateway.key());
        Result other = runFor(ledger, mesh, gateway.key(), payers);
        adopted += other.adopted();
        other.missing().forEach((token, amount) -> missing.merge(token, amount, BigInteger::add));
      }
    }
    return new Result(adopted, missing);
  }

  /** Without its refunds, a gateway's balance would suggest lost withdrawals. */
  private static void recordRefunds(PrimaryLedger ledger, MeshAccountReader mesh, PublicKey gateway)
      throws LedgerException, IOException {
    Set<TransferOrder> transfers = new HashSet<>();
    var _ = mesh.readReceived(gateway, transfers);
    List<Refund> refunds = new ArrayList<>();
    for (TransferOrder each : transfers) {
      Token token = Objects.requireNonNull(mesh.committee().token(each.token()));
      refunds.add(
          new Refund(
              each.digest().toHex(), Address.format(each.payer()), token.symbol(), each.amount()));
    }
    ledger.recordRefunds(Address.format(gateway), refunds);
  }

  private static Result runFor(
      PrimaryLedger ledger, MeshAccountReader mesh, PublicKey self, List<PublicKey> payers)
      throws LedgerException, NotPaidException, IOException {
    WithdrawalRebuild rebuild = new WithdrawalRebuild(ledger, mesh, self);
    rebuild.measure();
    List<PublicKey> start = new ArrayList<>(payers);
    for (String address : new RecoveryRepository(ledger).accounts()) {
      start.add(account(address));
    }
    // An authority can omit payments, so the next one is queried while an amount is still missing.
    for (int authority = 0; authority < mesh.committee().members().size(); authority++) {
      rebuild.search(authority, start);
    }
    return new Result(rebuild.adopted, rebuild.missing);
  }

  private static PublicKey account(String address) throws LedgerException {
    try {
      return Address.parse(address);
    } catch (InvalidAddressException e) {
      throw new LedgerException("the ledger contains the invalid address " + address, e);
    }
  }

  private void search(int authority, List<PublicKey> start)
      throws LedgerException, NotPaidException, IOException {
    Set<PublicKey> seen = new HashSet<>(mesh.committee().issuers());
    Deque<PublicKey> queue = new ArrayDeque<>(start);
    while (!missing.isEmpty() && !queue.isEmpty()) {
      PublicKey account = queue.remove();
      List<Certificate> sent = new ArrayList<>();
      if (seen.add(account) && !mesh.readSent(account, authority, sent::add)) {
        return;
      }
      for (Certificate certificate : sent) {
        if (certificate instanceof WithdrawalCertificate withdrawal) {
          adoptIfLost(withdrawal);
        } else if (certificate.order() instanceof TransferOrder transfer) {
          queue.add(transfer.recipient());
        }
      }
    }
  }

  private void adoptIfLost(WithdrawalCertificate certificate)
      throws LedgerException, NotPaidException, IOException {
    PublicKey payer = certificate.order().payer();
    long number = certificate.order().sequenceNumber();
    if (ledger.withdrawals().find(Address.format(payer), number) == null
        && mesh.calls().findReceipt(payer, number) instanceof ReceiptLookup.Found found
        && mesh.committee().gateways().get(found.receipt().gateway()).key().equals(self)
        && adopt(certificate)) {
      adopted++;
      measure();
    }
  }

  private boolean adopt(WithdrawalCertificate certificate)
      throws LedgerException, NotPaidException {
    try {
      return reconciler.adopt(certificate) != null;
    } catch (IOException noQuorum) {
      throw new NotPaidException(
          NotPaidException.NO_QUORUM,
          "the restore is unfinished, and must be repeated: " + noQuorum.getMessage());
    }
  }

  private void measure() throws LedgerException, NotPaidException, IOException {
    String address = Address.format(self);
    QueryOutcome.Answered account = mesh.query(self);
    List<Turnover> booked = ledger.turnoverOf(address);
    List<BookedWithdrawal> untold = ledger.withdrawals().unacknowledged(Integer.MAX_VALUE);
    missing = new LinkedHashMap<>();
    for (Token token : mesh.committee().tokens()) {
      BigInteger amount = account.balance(token.id());
      for (Turnover each : booked) {
        amount = each.token().equals(token.symbol()) ? amount.add(each.circulating()) : amount;
      }
      // These are not in the turnover yet, but their payers have usually delivered the receipts to
      // the authorities.
      for (BookedWithdrawal each : untold) {
        WithdrawalRecord withdrawal = each.withdrawal();
        if (!withdrawal.isVoided()
            && withdrawal.gateway().equals(address)
            && withdrawal.token().equals(token.symbol())) {
          amount = amount.subtract(BigInteger.valueOf(withdrawal.amount()));
        }
      }
      if (amount.signum() > 0) {
        missing.put(token, amount);
      }
    }
  }
}

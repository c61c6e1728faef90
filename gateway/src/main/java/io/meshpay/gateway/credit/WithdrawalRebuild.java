package io.meshpay.gateway.credit;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.ReceiptLookup;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.Redemption;
import io.meshpay.gateway.ledger.Turnover;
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

  private Map<Token, BigInteger> missing = Map.of();
  private int adopted;

  private WithdrawalRebuild(PrimaryLedger ledger, MeshAccountReader mesh, PublicKey self) {
    this.ledger = ledger;
    this.mesh = mesh;
    this.self = self;
  }

  /**
   * Adopts the lost withdrawals, on hold: those of this gateway, and those of the ledger's revoked
   * gateways, which no longer run. The ledger must already have their payments, and this gateway's
   * redemptions.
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
        recordRedemptions(ledger, mesh, gateway.key());
        Result other = runFor(ledger, mesh, gateway.key(), payers);
        adopted += other.adopted();
        other.missing().forEach((token, amount) -> missing.merge(token, amount, BigInteger::add));
      }
    }
    return new Result(adopted, missing);
  }

  /** Without its redemptions, a gateway's balance would suggest lost withdrawals. */
  private static void recordRedemptions(
      PrimaryLedger ledger, MeshAccountReader mesh, PublicKey gateway)
      throws LedgerException, IOException {
    Set<TransferOrder> transfers = new HashSet<>();
    var _ = mesh.readReceived(gateway, transfers);
    List<Redemption> redemptions = new ArrayList<>();
    for (TransferOrder each : transfers) {
      Token token = Objects.requireNonNull(mesh.committee().token(each.token()));
      redemptions.add(
          new Redemption(
              each.digest().toHex(), Address.format(each.payer()), token.symbol(), each.amount()));
    }
    ledger.recordRedemptions(Address.format(gateway), redemptions);
  }

  /**
   * Returns whether the gateway's balance shows withdrawals that the ledger lacks. It changes
   * nothing.
   */
  static boolean isNeeded(PrimaryLedger ledger, MeshAccountReader mesh, PublicKey self)
      throws LedgerException, NotPaidException, IOException {
    WithdrawalRebuild rebuild = new WithdrawalRebuild(ledger, mesh, self);
    rebuild.measure();
    for (Map.Entry<Token, BigInteger> surplus : rebuild.missing.entrySet()) {
      // Anybody can pay the gateway's account, also while no gateway runs to record it.
      BigInteger received = mesh.received(self, surplus.getKey().id());
      BigInteger unexplained =
          ledger.turnoverOf(Address.format(self)).stream()
              .filter(each -> each.token().equals(surplus.getKey().symbol()))
              .map(Turnover::returned)
              .reduce(surplus.getValue(), BigInteger::add);
      if (received == null || unexplained.compareTo(received) > 0) {
        return true;
      }
    }
    return false;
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
      return mesh.reconciler(ledger.withdrawals()).adopt(certificate) != null;
    } catch (IOException noQuorum) {
      throw new NotPaidException(
          NotPaidException.NO_QUORUM,
          "the restore is unfinished, and must be repeated: " + noQuorum.getMessage());
    }
  }

  private void measure() throws LedgerException, NotPaidException, IOException {

    QueryOutcome.Answered account = mesh.query(self);
    List<Turnover> booked = ledger.turnoverOf(Address.format(self));

    missing = new LinkedHashMap<>();
    for (Token token : mesh.committee().tokens()) {
      // A credit is paid once it has a certificate, which may not have reached the authorities.
      long undeliveredUnits =
          new RecoveryRepository(ledger)
              .paidUnitsFrom(Address.format(self), account.nextSequenceNumber(), token.symbol());
      BigInteger amount =
          account
              .balance(token.id())
              .subtract(BigInteger.valueOf(undeliveredUnits))
              .subtract(unacknowledgedUnits(ledger, self, token));
      for (Turnover each : booked) {
        amount = each.token().equals(token.symbol()) ? amount.add(each.circulating()) : amount;
      }

      if (amount.signum() > 0) {
        missing.put(token, amount);
      }
    }
  }

  /**
   * Returns the total of a gateway's settled withdrawals that no quorum has acknowledged to it.
   * They are not in the turnover yet, but their payers have usually delivered the receipts.
   */
  public static BigInteger unacknowledgedUnits(PrimaryLedger ledger, PublicKey gateway, Token token)
      throws LedgerException {
    return ledger.withdrawals().unacknowledged(Integer.MAX_VALUE).stream()
        .map(BookedWithdrawal::withdrawal)
        .filter(each -> !each.isVoided() && each.gateway().equals(Address.format(gateway)))
        .filter(each -> each.token().equals(token.symbol()))
        .map(each -> BigInteger.valueOf(each.amount()))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }
}

package io.meshpay.gateway.credit;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.Payment;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.MeshPayment;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.Receipt;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.order.TransferOrder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Restores the payments that are missing from a gateway ledger, using the certificates on the mesh.
 * The operation is idempotent.
 */
public final class LedgerRebuild {
  /** The error code for payments whose certificates nobody supplied. */
  public static final String HISTORY_INCOMPLETE = "HISTORY_INCOMPLETE";

  /**
   * The result of a rebuild.
   *
   * @param adopted how many payments were added
   * @param unavailable how many were skipped because their certificates could not be fetched
   */
  public record Result(int adopted, int unavailable) {}

  private record OrderNumber(String gateway, long number) {}

  private final RecoveryRepository recovery;
  private final MeshAccountReader mesh;
  private final List<MeshPayment> payments = new ArrayList<>();
  private final List<OrderNumber> otherOrders = new ArrayList<>();
  private final List<OrderNumber> unavailable = new ArrayList<>();

  private LedgerRebuild(PrimaryLedger ledger, MeshAccountReader mesh) {
    recovery = new RecoveryRepository(ledger);
    this.mesh = mesh;
  }

  /**
   * Rebuilds the payments of every gateway that is registered in the ledger.
   *
   * @param history the payments in the wallet's history, which authorities may have pruned
   * @param isGapAccepted whether to go on without payments whose certificates are unavailable
   */
  public static Result run(
      PrimaryLedger ledger, MeshAccountReader mesh, List<Payment> history, boolean isGapAccepted)
      throws LedgerException, NotPaidException, IOException {
    List<Certificate> local = history.stream().map(WalletIssuerAccount::certificate).toList();
    LedgerRebuild rebuild = new LedgerRebuild(ledger, mesh);
    List<String> registered = rebuild.recovery.gateways();
    for (GatewayMember gateway : mesh.committee().gateways()) {
      if (registered.contains(Address.format(gateway.key()))) {
        rebuild.fetch(gateway, local);
      }
    }
    return rebuild.record(isGapAccepted);
  }

  private void fetch(GatewayMember gateway, List<Certificate> local)
      throws LedgerException, NotPaidException, IOException {
    String address = Address.format(gateway.key());
    QueryOutcome.Answered account = mesh.query(gateway.key());
    long end = account.nextSequenceNumber();
    // Nobody is left to finish a revoked gateway's order that has votes, yet it may be paid later.
    if (mesh.isRevoked(gateway)
        && recovery.countUnknown(address, end, LedgerGuard.usedBelow(account)) > 0) {
      unavailable.add(new OrderNumber(address, end));
    }
    Map<Long, Certificate> certificates = new HashMap<>();
    for (Certificate each : local) {
      if (each.order().payer().equals(gateway.key())) {
        certificates.put(each.order().sequenceNumber(), each);
        end = Math.max(end, each.order().sequenceNumber() + 1);
      }
    }
    List<Long> numbers = recovery.unconfirmed(address, end);
    Set<Long> remote = new HashSet<>(numbers);
    remote.removeAll(certificates.keySet());
    certificates.putAll(mesh.sent(gateway.key(), remote));
    for (long number : numbers) {
      Certificate certificate = certificates.get(number);
      // The ledger has one payment per number, so it cannot record the payments of a thaw.
      boolean isThawed =
          certificate instanceof ThawCertificate
              || certificates.get(number + 1) instanceof ThawCertificate;
      if (certificate == null || isThawed) {
        unavailable.add(new OrderNumber(address, number));
      } else if (certificate.order() instanceof TransferOrder transfer && isCredit(transfer)) {
        payments.add(payment(mesh.committee(), transfer, certificate));
      } else {
        otherOrders.add(new OrderNumber(address, number));
      }
    }
  }

  /** A gateway pays itself to use up the sequence number of a refused credit. */
  static boolean isCredit(TransferOrder transfer) {
    return !transfer.recipient().equals(transfer.payer());
  }

  static MeshPayment payment(Committee committee, TransferOrder transfer, Certificate certificate) {
    return new MeshPayment(
        Address.format(transfer.payer()),
        transfer.sequenceNumber(),
        transfer.orderId(),
        Address.format(transfer.recipient()),
        Objects.requireNonNull(committee.token(transfer.token())).symbol(),
        transfer.amount(),
        TimeUnit.MICROSECONDS.toMillis(transfer.timestampMicros()),
        new Receipt(certificate).text());
  }

  private Result record(boolean isGapAccepted) throws LedgerException, NotPaidException {
    if (!unavailable.isEmpty() && !isGapAccepted) {
      throw new NotPaidException(
          HISTORY_INCOMPLETE,
          ("neither the wallet nor any authority supplied %d of the payments missing"
                  + " from the ledger, so the restore is not complete. Try again when all"
                  + " authorities and their archives are available, use a newer backup, or see"
                  + " --accept-gaps, which is also needed after a gateway's account was unfrozen")
              .formatted(unavailable.size()));
    }
    recovery.adopt(payments);
    for (OrderNumber each : otherOrders) {
      recovery.release(each.gateway(), each.number());
      recovery.recordOtherOrder(each.gateway(), each.number());
    }
    // A credit that is assigned to an unavailable order stays assigned: it may have been paid.
    for (OrderNumber each : unavailable) {
      recovery.recordOtherOrder(each.gateway(), each.number());
    }
    return new Result(payments.size(), unavailable.size());
  }
}

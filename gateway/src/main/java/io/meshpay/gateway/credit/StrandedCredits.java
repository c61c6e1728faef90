package io.meshpay.gateway.credit;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.OwedCredit;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.order.TransferOrder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Recovers the credits that a revoked gateway had assigned to its sequence numbers in a shared
 * ledger, and can no longer finish. A credit is released to the other gateways only if it is
 * certain that its order will never be executed.
 */
public final class StrandedCredits {
  /** A gateway pays one credit at a time, and assigned credits are listed first. */
  private static final int CREDITS_MAX = 16;

  private StrandedCredits() {}

  /** Records each assigned credit as paid, releases it, or leaves it for a later call. */
  public static void recover(PrimaryLedger ledger, MeshAccountReader mesh, GatewayMember revoked)
      throws LedgerException, NotPaidException, IOException {
    String address = Address.format(revoked.key());
    RecoveryRepository recovery = new RecoveryRepository(ledger);
    for (OwedCredit owed : ledger.owed(address, CREDITS_MAX)) {
      Long number = owed.number();
      if (number == null) {
        return;
      }
      QueryOutcome.Answered account = mesh.query(revoked.key());
      if (number < account.nextSequenceNumber()) {
        // A thaw with the next sequence number may have paid the credit beside another order.
        Set<Long> numbers =
            number + 1 < account.nextSequenceNumber() ? Set.of(number, number + 1) : Set.of(number);
        Map<Long, Certificate> sent = mesh.sent(revoked.key(), numbers);
        Certificate executed = sent.get(number);
        boolean isCertain =
            sent.size() == numbers.size() && !(sent.get(number + 1) instanceof ThawCertificate);
        if (isCertain && executed != null && executed.order() instanceof TransferOrder transfer) {
          if (LedgerRebuild.isCredit(transfer)) {
            recovery.adopt(List.of(LedgerRebuild.payment(mesh.committee(), transfer, executed)));
          } else {
            recovery.recordOtherOrder(address, number);
            recovery.release(address, number);
          }
        }
      } else if (account.isAgreed() && account.pendingOrders().isEmpty() && !account.isFrozen()) {
        // Only carried orders of a revoked gateway get votes, and none is left.
        recovery.release(address, number);
      }
    }
  }
}

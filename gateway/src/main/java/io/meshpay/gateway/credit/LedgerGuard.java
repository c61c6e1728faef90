package io.meshpay.gateway.credit;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.LedgerLocations;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.GatewayMember;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Blocks payments from a gateway ledger that has lost entries, for example after a restore from
 * backup. A gateway records a sequence number before it signs with it, so a complete ledger
 * contains every sequence number that its gateways have used on the mesh.
 *
 * <p>The requests that a revoked gateway has paid will be repeated at the remaining ones, so their
 * ledgers must contain its payments too, unless the operator has decided otherwise.
 *
 * <p>A gateway joins the ledger of an active one only at a location where that one has used it. In
 * a copy, each would assign the unpaid credits to itself, and the mesh shows that only afterwards.
 */
public final class LedgerGuard implements CreditIssuer.Guard {
  /** The error code of a ledger that must be restored. */
  public static final String LEDGER_BEHIND = "LEDGER_BEHIND";

  /** The message for a ledger that is older than its marker. */
  public static final String ROLLED_BACK =
      "the ledger is older than the one that this gateway used last, or it is another"
          + " ledger, so money could be paid twice. Check --database; after a restore from a"
          + " backup, stop the gateway and run \"meshpay gateway restore\"";

  private static final long MARKER_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final PrimaryLedger ledger;
  private final RecoveryRepository recovery;
  private final MeshAccountReader mesh;
  private final RollbackMarker marker;
  private final String self;
  private final LongSupplier nanoClock;

  /** For each gateway, the sequence number below which the last check found everything. */
  private final Map<String, Long> checkedBelow = new HashMap<>();

  private long markerDueNanos;
  private boolean isLocationRecorded;

  /**
   * Creates the guard of one gateway.
   *
   * @param self the address of this gateway
   */
  public LedgerGuard(
      PrimaryLedger ledger,
      MeshAccountReader mesh,
      RollbackMarker marker,
      String self,
      LongSupplier nanoClock) {
    this.ledger = ledger;
    recovery = new RecoveryRepository(ledger);
    this.mesh = mesh;
    this.marker = marker;
    this.self = self;
    this.nanoClock = nanoClock;
    markerDueNanos = nanoClock.getAsLong();
  }

  /**
   * Checks before work is accepted. Without a quorum this passes, because booking alone is safe:
   * {@link #check} runs again before any payment.
   */
  public void checkIfReachable() throws LedgerException, NotPaidException, IOException {
    try {
      check(0);
    } catch (NotPaidException e) {
      if (!e.code().equals(NotPaidException.NO_QUORUM)) {
        throw e;
      }
    }
  }

  @Override
  public void check(long walletNextNumber) throws LedgerException, NotPaidException, IOException {
    if (marker.isAheadOf(ledger)) {
      throw new NotPaidException(LEDGER_BEHIND, ROLLED_BACK);
    }
    List<String> gateways = recovery.gateways();
    boolean isNew = !gateways.contains(self);
    if (isNew) {
      requireOriginal(gateways);
    }
    if (!isLocationRecorded) {
      new LedgerLocations(ledger).recordCurrent();
      isLocationRecorded = true;
    }
    if (isNew) {
      recovery.register(self);
    }
    if (isNew || nanoClock.getAsLong() - markerDueNanos >= 0 || !marker.exists()) {
      marker.advance(ledger);
      markerDueNanos = nanoClock.getAsLong() + MARKER_INTERVAL_NANOS;
    }
    for (GatewayMember gateway : mesh.committee().gateways()) {
      String address = Address.format(gateway.key());
      if (address.equals(self)) {
        requireKnown(
            gateway, Math.max(walletNextNumber, mesh.query(gateway.key()).nextSequenceNumber()));
      } else if (gateways.contains(address)) {
        requireKnown(gateway, usedBelow(mesh.query(gateway.key())));
      } else if (mesh.isRevoked(gateway) && !isSelfRevoked() && !recovery.isSeparate(address)) {
        requireUnused(gateway);
      }
    }
    for (GatewayMember gateway : mesh.committee().gateways()) {
      if (mesh.isRevoked(gateway) && gateways.contains(Address.format(gateway.key()))) {
        StrandedCredits.recover(ledger, mesh, gateway);
      }
    }
  }

  private void requireOriginal(List<String> gateways) throws LedgerException, NotPaidException {
    for (GatewayMember other : mesh.committee().gateways()) {
      if (gateways.contains(Address.format(other.key()))
          && !mesh.isRevoked(other)
          && new LedgerLocations(ledger).isCopy()) {
        throw new NotPaidException(
            LEDGER_BEHIND,
            ("this is a copy of the ledger of %1$s, so both gateways would pay its credits. Set"
                    + " books.place to the ledger that %1$s uses or to a new one, and delete this"
                    + " gateway's .ledger-marker file. If the ledger has moved here, start %1$s with"
                    + " it first")
                .formatted(other.name()));
      }
    }
  }

  private boolean isSelfRevoked() {
    return mesh.committee().gateways().stream()
        .anyMatch(each -> mesh.isRevoked(each) && Address.format(each.key()).equals(self));
  }

  private void requireUnused(GatewayMember revoked) throws NotPaidException, IOException {
    if (usedBelow(mesh.query(revoked.key())) > 0) {
      throw new NotPaidException(
          LEDGER_BEHIND,
          ("this ledger lacks the credits of the revoked %1$s, so a repeated list, id or bank"
                  + " statement would be credited twice. Nothing is paid until you decide. To"
                  + " continue with its ledger, set books.place in this gateway's gateway.toml to"
                  + " that ledger. If it is lost or cannot be trusted, stop this gateway and run"
                  + " \"meshpay gateway restore --take-over %1$s\", with --from if you have a"
                  + " backup and this ledger is empty. If none of its requests will ever reach this gateway, run \"meshpay"
                  + " gateway restore --keep-separate %1$s\"")
              .formatted(revoked.name()));
    }
  }

  /** Another gateway can finish an order that has votes at any time, so it counts as used. */
  static long usedBelow(QueryOutcome.Answered account) {
    long next = account.nextSequenceNumber();
    return account.pendingOrders().stream().anyMatch(each -> each.sequenceNumber() == next)
        ? next + 1
        : next;
  }

  private void requireKnown(GatewayMember gateway, long end)
      throws LedgerException, NotPaidException {
    String address = Address.format(gateway.key());
    // The last known number is checked again, in case the database was restored meanwhile.
    long from = Math.max(0, Math.min(end, checkedBelow.getOrDefault(address, 0L)) - 1);
    long unknown = recovery.countUnknown(address, from, end);
    if (unknown > 0) {
      checkedBelow.remove(address);
      throw new NotPaidException(
          LEDGER_BEHIND,
          ("the ledger is missing %d of the payments that %s has made on the mesh, so"
                  + " money could be paid twice. The ledger was lost or restored from a backup,"
                  + " or that wallet was used manually. %s")
              .formatted(
                  unknown,
                  gateway.name(),
                  mesh.isRevoked(gateway)
                      ? "That gateway is revoked, so stop this one and run \"meshpay gateway restore\" with this one's wallet"
                      : "Stop that gateway and run \"meshpay gateway restore\" with its wallet"));
    }
    checkedBelow.put(address, end);
  }
}

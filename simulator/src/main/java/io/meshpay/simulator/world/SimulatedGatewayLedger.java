package io.meshpay.simulator.world;

import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditLimits;
import io.meshpay.gateway.ledger.InMemoryLedger;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.OwedCredit;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.withdrawal.WithdrawalEntryMapper;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The production ledger of one or more gateways, with the cashiers who request credits and the
 * operator who restores it as {@code docs/operate/gateway-recovery.md} says.
 */
final class SimulatedGatewayLedger {
  private static final int RESTORES_MAX = 3;

  /** The ledger's rows, and the gateways that have a credit to pay. */
  record Contents(
      List<BookedCredit> credits, List<BookedWithdrawal> withdrawals, List<GatewayNode> owing) {}

  final InMemoryLedger database = new InMemoryLedger(this::nowMillis);

  /** Bypasses the faults of the gateways' processes. */
  final PrimaryLedger view = database.open();

  final GatewayTreasurer treasurer;
  final SimulatedStall stall;

  /** True in only half of the runs with credits, because the stall's commits attract the kills. */
  final boolean hasStallAndConsole;

  /** Every credit that was requested. */
  final List<Credit> requests = new ArrayList<>();

  /** The requests that cashiers send to every gateway until one has booked them. */
  final List<Credit> unanswered = new ArrayList<>();

  /** The gateways at which the operator has yet to run {@code gateway restore}. */
  final List<GatewayNode> unrestored = new ArrayList<>();

  /** Whether the operator has resorted to {@code --accept-gaps}, which may credit twice. */
  boolean isGapAccepted;

  private final SimulatedWorld world;
  private Contents contents = new Contents(List.of(), List.of(), List.of());
  private long contentsVersion;
  private int restores;

  SimulatedGatewayLedger(SimulatedWorld world) {
    this.world = world;
    treasurer = new GatewayTreasurer(world, this);
    stall = new SimulatedStall(world);
    hasStallAndConsole =
        world.has(Fault.REPEATED_CREDITS)
            && !world.has(Fault.FULL_ACCOUNT_MAP)
            && world.seededRandom().streamFor("stall").nextBoolean();
  }

  /**
   * Returns the ledger's time. Its clock runs 1000 times faster, so that no run has to wait for it.
   */
  long nowMillis() {
    return world.scheduler().nowMicros();
  }

  List<GatewayNode> gateways() {
    return world.gateways().stream().filter(gateway -> gateway.ledger() == this).toList();
  }

  /** Cached, because the end of a run is tested after every event. */
  Contents contents() {
    try {
      if (contentsVersion != database.version()) {
        contentsVersion = database.version();
        List<BookedCredit> credits =
            requests.isEmpty() ? List.of() : view.after(0, Integer.MAX_VALUE);
        List<GatewayNode> owing = new ArrayList<>();
        for (GatewayNode gateway : gateways()) {
          if (credits.stream().anyMatch(each -> each.receipt() == null) && isOwing(gateway)) {
            owing.add(gateway);
          }
        }
        contents = new Contents(credits, view.withdrawals().after(0, Integer.MAX_VALUE), owing);
      }
      return contents;
    } catch (LedgerException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A credit whose sequence number is in an accepted gap stays owed, because it may be paid. */
  private boolean isOwing(GatewayNode gateway) throws LedgerException {
    for (OwedCredit each : view.owed(gateway.address(), Integer.MAX_VALUE)) {
      Long number = each.number();
      if (!isGapAccepted
          || number == null
          || !new RecoveryRepository(view).isOtherOrder(gateway.address(), number)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the ledger has no work for a gateway. */
  boolean isIdle(GatewayNode gateway) {
    return unrestored.isEmpty()
        && unanswered.isEmpty()
        && !treasurer.hasStatementToImport()
        && !contents().owing().contains(gateway)
        && contents().withdrawals().stream().noneMatch(this::isUnfinished);
  }

  /** With a faulty authority, neither of two conflicting receipts may ever reach a quorum. */
  private boolean isUnfinished(BookedWithdrawal booked) {
    return booked.isPayable()
        || (!booked.isAcknowledged()
            && booked.hold() != BookedWithdrawal.Hold.CONTRADICTED
            && !world.checker().withdrawals().hasRival(WithdrawalEntryMapper.receipt(booked)));
  }

  /** Declares the ledger the first gateway's, as {@code gateway withdrawals --claim} does. */
  void claim() {
    try {
      view.withdrawals().claim();
    } catch (LedgerException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A cashier requests a new credit, or repeats an earlier request with its idempotency key. */
  void requestCredit(boolean isNew, SplittableRandom random) {
    Committee committee = world.genesis().committee();
    List<SigningKey> wallets = world.genesis().wallets();
    Credit credit =
        isNew || requests.isEmpty()
            ? new Credit(
                gateways().getFirst().name() + "/" + requests.size(),
                Address.format(wallets.get(random.nextInt(wallets.size())).publicKey()),
                committee.tokens().get(random.nextInt(committee.tokens().size())).symbol(),
                1 + random.nextInt(2), // Equal payments are the hardest to tell apart.
                "")
            : requests.get(random.nextInt(requests.size()));
    if (CreditLimits.violation(committee, credit) == null) {
      world.trace().log("cashier", "requests the credit " + credit.requestId());
      if (!requests.contains(credit)) {
        requests.add(credit);
      }
      unanswered.add(credit);
      gateways().forEach(GatewayNode::wake);
    }
  }

  /** Takes a backup now, and restores it after the given time if it is then out of date. */
  void restoreLater(long micros) {
    byte[] backup = database.backup();
    Contents saved = contents();
    world
        .scheduler()
        .after(
            micros,
            () -> {
              if (world.isInFaultPhase()
                  && !saved.equals(contents())
                  && restores++ < RESTORES_MAX) {
                world.trace().log("operator", "replaces a gateway's ledger with a backup");
                beginRestore();
                database.restore(backup);
              }
            });
  }

  /** Stops the gateways. They serve again, and get all requests again, once each has restored. */
  void beginRestore() {
    gateways().forEach(GatewayNode::stop);
    unrestored.clear();
    unrestored.addAll(gateways());
    unanswered.addAll(requests);
    treasurer.onRestore();
  }

  boolean isBeingRestored() {
    return unrestored.stream().anyMatch(GatewayNode::isMember);
  }
}

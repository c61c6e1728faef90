package io.meshpay.simulator.event;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.Fault;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A second ending, in which the site's only machine is lost, and both the ledger and the mesh
 * return to a backup. Of the event since then, a random first part is the gap, and the rest has
 * never happened. The model of the physical money no longer applies.
 */
final class MachineLoss {
  private static final int CHANGES_BEFORE_BACKUP_MAX = 10;

  private final EventWorld world;
  private final SplittableRandom random;
  private @Nullable DeskDisk backup;

  /** How many changes the mesh has when the ledger is copied. */
  private int position;

  MachineLoss(EventWorld world) {
    this.world = world;
    random = world.random("machine loss");
    boolean isPlanned = !world.gateway.hasLog() && world.strikes(Fault.LEDGER_RESTORE, 4, random);
    position = isPlanned ? 1 + random.nextInt(CHANGES_BEFORE_BACKUP_MAX) : Integer.MAX_VALUE;
  }

  void backUpIfDue() {
    if (backup == null && world.mesh.position() >= position) {
      position = world.mesh.position();
      backup = world.gateway.backUp();
    }
  }

  void run(Treasurer treasurer) {
    DeskDisk restored = backup;
    if (restored == null) {
      return;
    }
    List<Order> all = List.copyOf(world.mesh.orders());
    world.log("mesh", "returns to a backup");
    try {
      world.mesh.startFrom(position + random.nextInt(3)); // The authorities are copied last.
      new RecoveryRepository(restored.ledger().open())
          .openGap(Instant.ofEpochMilli(world.wallMillis()));
    } catch (IOException | LedgerException e) {
      throw new IllegalStateException(e);
    }
    List<Order> saved = List.copyOf(world.mesh.orders());
    List<Order> lost = all.subList(saved.size(), all.size());
    List<Order> gap = new ArrayList<>(lost.subList(0, random.nextInt(lost.size() + 1)));
    world.gateway.restore(restored, /* isMachineLost= */ true);
    world.visitors.forEach(each -> each.phone.resume(random.nextBoolean() ? gap : List.of()));
    var _ = world.site.changeInConsole("organiser", "confirm-restore").required();
    world.stalls.forEach(each -> each.sentReports.clear()); // Some concern what never happened.
    world.stalls.forEach(Stall::reportAgain);
    world.gateway.finishWork();
    // What the backup shows as unfinished completes again, and so belongs to the gap.
    for (Order each : since(saved)) {
      lost.stream().filter(other -> other.orderId().equals(each.orderId())).forEach(gap::add);
    }

    world.isGapOpen = true;
    world.cashiers.replaceAll(each -> new Cashier(world, each.name + "b")); // Logins may be lost.
    world.cashiers.forEach(Cashier::begin);
    world.resumeFaults();
    askForEverything(treasurer);
    world.stopFaults();
    world.site.deliverCopies();
    askForEverything(treasurer);
    for (Party party : world.parties()) {
      party.accounts.stream()
          .filter(account -> gap.stream().allMatch(each -> change(account, each) == 0))
          .sorted(Comparator.comparing(Address::format))
          .forEach(account -> payOut(treasurer, party, account, saved));
    }
    new EventAudit(world).checkOpenGap();
  }

  private List<Order> since(List<Order> saved) {
    return world.mesh.orders().stream().skip(saved.size()).toList();
  }

  private boolean isVoided(Order order) {
    return order instanceof WithdrawalOrder asked && world.mesh.outcome(asked) == Outcome.VOIDED;
  }

  private static long change(PublicKey account, Order order) {
    boolean isPayee = order instanceof TransferOrder paid && paid.recipient().equals(account);
    return (isPayee ? order.amount() : 0) - (order.payer().equals(account) ? order.amount() : 0);
  }

  private void askForEverything(Treasurer treasurer) {
    List<Runnable> people = new ArrayList<>();
    world.visitors.forEach(each -> people.add(each::askInGap));
    people.add(() -> world.site.changeInConsole(Treasurer.NAME, "settle").required());
    world.threads.runAll(people);
    world.gateway.finishWork();
    treasurer.requireNothingPayable();
  }

  /** A stall also pays its fee, and settles its deposits with the organiser. */
  private void payOut(Treasurer treasurer, Party party, PublicKey account, List<Order> saved) {
    long owedUnits =
        saved.stream()
            .filter(each -> !isVoided(each))
            .mapToLong(each -> change(account, each))
            .sum();
    for (Order each : since(saved)) {
      if (party.isStall && each instanceof TransferOrder) {
        owedUnits += change(account, each);
      }
    }
    long firstNumber = saved.stream().filter(each -> each.payer().equals(account)).count();
    long paidUnits = treasurer.releaseAndPay(account, firstNumber);
    if (paidUnits != owedUnits && !world.leftovers.crewAccounts.contains(account)) {
      throw (paidUnits > owedUnits ? Invariant.NO_OVERPAYMENT : Invariant.PAID_IN_FULL)
          .violation("%s gets %d of the backup's %d".formatted(party.name, paidUnits, owedUnits));
    }
  }
}

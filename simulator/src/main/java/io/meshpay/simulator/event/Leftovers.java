package io.meshpay.simulator.event;

import static io.meshpay.simulator.event.SiteClient.units;

import io.meshpay.gateway.ledger.KeptWithdrawal;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.event.SiteClient.Call;
import io.meshpay.simulator.event.SiteClient.Reply;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.site.accounts.key.CardCode;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import tools.jackson.databind.JsonNode;

/** The organiser's work on crew cards and on unclaimed money. */
final class Leftovers {
  private static final String ORGANISER = "organiser";

  /** Visitors have the numbers below. */
  private static final int FIRST_SPARE = 5_000;

  final LocalDate deadline;

  private final EventWorld world;
  private final SplittableRandom random;
  final Set<PublicKey> crewAccounts = new HashSet<>();
  private long bookedUnits;

  Leftovers(EventWorld world) {
    this.world = world;
    random = world.random("leftovers");
    deadline = dayOf(world.trueMillis()).plusDays(SeededRandom.oneIn(3, random) ? 1 : -1);
  }

  private static LocalDate dayOf(long millis) {
    return LocalDate.ofInstant(Instant.ofEpochMilli(millis), ZoneOffset.UTC);
  }

  CardCode crewCard(int number) {
    CardCode card = CardCode.crew(world.keys, number);
    crewAccounts.add(card.account());
    return card;
  }

  CardCode spareCard() {
    return crewCard(FIRST_SPARE + crewAccounts.size());
  }

  void fund(Party member, int number, long units) {
    Reply reply =
        world.site.changeInConsole(
            ORGANISER, "fund-crew", "first", number, "last", number, "units", units);
    if (!reply.refusal().equals("CAP_EXCEEDED")) {
      EventAudit.requireEqual("a crew card's funding", units(reply.required(), "units"), units);
      member.creditUnits += units;
      world.count.add(Posting.CREW, units);
      world.count.report("in/crew", units);
    }
  }

  /** Empties a crew card, sometimes on two consoles at once. */
  void takeBack(Party member, int number) {
    onceOrTwice(() -> {
      Reply reply =
          world.site.changeInConsole(ORGANISER, "empty-crew", "first", number, "last", number);
      member.leaveToOrganiser(units(reply.required(), "units"), Posting.CREW, "out/crewLeftovers");
    });
  }

  /** Checks that crew cards have paid only stalls, their replacements and the organiser. */
  void checkCrewOrders() {
    for (Order each : world.mesh.orders()) {
      if (crewAccounts.contains(each.payer()) && !isForCrew(each)) {
        throw Invariant.NO_OVERPAYMENT.violation("a crew card is cashed by " + each);
      }
    }
  }

  private boolean isForCrew(Order order) {
    if (order instanceof TransferOrder transfer) {
      return crewAccounts.contains(transfer.recipient())
          || world.ownerOf(transfer.recipient()).isStall;
    }
    return !(order instanceof WithdrawalOrder withdrawal)
        || KeptWithdrawal.of(withdrawal.externalRecipient()) == KeptWithdrawal.CREW_LEFTOVER;
  }

  /** Books what the console shows, although all visitors will still claim their money. */
  void bookUnclaimed() {
    long units = units(readUnclaimed(), "units");
    onceOrTwice(() -> {
      if (world.site.changeInConsole(ORGANISER, "book-unclaimed", "units", units).isDone()) {
        count(units);
      }
    });
  }

  /** Corrects the booking once everybody has been paid. */
  void bookLateClaims() {
    if (bookedUnits != 0) {
      bookUnclaimed();
      EventAudit.requireEqual("the unclaimed money", units(readUnclaimed(), "bookedUnits"), 0);
    }
  }

  private JsonNode readUnclaimed() {
    return world.site.query(Call.console(ORGANISER, "unclaimed")).required();
  }

  private void count(long units) {
    if (units != 0 && !dayOf(world.wallMillis() + world.backwardMillis()).isAfter(deadline)) {
      throw Invariant.LIMITS.violation(
          "money is booked as unclaimed before " + deadline + " is over");
    }
    world.count.add(Posting.WRITTEN_OFF, units - bookedUnits);
    world.count.add(Posting.UNCLAIMED, bookedUnits - units);
    bookedUnits = units;
  }

  private void onceOrTwice(Runnable work) {
    world.threads.runAll(Collections.nCopies(SeededRandom.oneIn(4, random) ? 2 : 1, work));
  }
}

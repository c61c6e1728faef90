package io.meshpay.simulator.event;

import io.meshpay.protocol.value.Digest;
import io.meshpay.simulator.engine.EventScheduler;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.event.SiteClient.Call;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.EventTrace;
import io.meshpay.simulator.world.Fault;
import io.meshpay.simulator.world.Scenario;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/**
 * One deterministic run of an event.
 *
 * <p>Visitors and the treasurer act at once for a day or two. Sales then end, and everybody cashes
 * out and is settled, often while the faults go on. Once they have stopped, a few more rounds must
 * pay everybody in full, and no late request or statement may pay anything more.
 */
public final class EventSimulation {
  private static final int CLOSING_ROUNDS_MAX = 5;
  private static final long EVENTS_PER_STEP_MAX = 4_000;
  private static final long HOUR_MICROS = TimeUnit.HOURS.toMicros(1);

  private final Scenario scenario;
  private final EventWorld world;
  private final SplittableRandom random;
  private final Treasurer treasurer;
  private final EventAudit audit;
  private final BackupRestore restore;

  /**
   * Prepares a run. The scenario's wallets are the most visitors, and its payments bound their
   * steps.
   */
  public EventSimulation(Scenario scenario, long seed, EventTrace trace) throws IOException {
    this.scenario = scenario;
    world = new EventWorld(scenario, seed, trace);
    random = world.random("event");
    treasurer = new Treasurer(world);
    audit = new EventAudit(world);
    restore = new BackupRestore(world);
  }

  public EventScheduler scheduler() {
    return world.scheduler;
  }

  /** Returns the number of orders that the committee has executed. */
  public int payments() {
    return world.mesh.orders().size();
  }

  /**
   * Runs the event to its end.
   *
   * @return a hash of the physical money
   * @throws Invariant.ViolationException if an invariant is violated
   */
  public Digest run() {
    long eventsMax = EVENTS_PER_STEP_MAX * scenario.wallets() * (1 + scenario.payments());
    try {
      world.gateway.start();
      CompletableFuture<?> end = world.threads.start(this::holdEvent);
      while (!end.isDone()) {
        if (!world.scheduler.next() || world.scheduler.eventCount() > eventsMax) {
          throw Invariant.PAID_IN_FULL.violation(
              "a request never gets a reply; the gateway's last failure was: "
                  + world.gateway.lastFailure());
        }
      }
    } finally {
      world.gateway.stop();
    }
    return Digest.of(
        Digest.newSha256()
            .digest((world.count.held + " " + world.count.rows).getBytes(StandardCharsets.UTF_8)));
  }

  private void holdEvent() {
    JsonNode stalls =
        world.site.query(Call.console("organiser", "stalls")).required().required("stalls");
    world.stalls.forEach(each -> each.begin(stalls));
    world.cashiers.forEach(Cashier::begin);
    restore.backUp();
    holdDay();
    if (SeededRandom.oneIn(5, random)) {
      world.threads.sleep(random.nextLong(48 * HOUR_MICROS));
      world.site.deliverCopies();
      holdDay();
    }
    if (random.nextBoolean()) {
      world.site.deliverCopies();
    }
    endSales();
    if (SeededRandom.oneIn(6, random)) {
      world.leftovers.bookUnclaimed();
    }
    if (!SeededRandom.oneIn(4, random)) {
      close();
      for (int i = 0; i < 2 && !world.bank.entries.isEmpty(); i++) {
        repeatTransfers();
      }
    }
    if (random.nextBoolean()) {
      world.cashiers.forEach(Cashier::closeShift);
    }
    var _ =
        world
            .site
            .change(Call.console("organiser", "end-returns", "key", world.site.key()))
            .required();
    world.haveReturnsEnded = true;
    world.stopFaults();
    world.stalls.forEach(Stall::reportAll);
    world.site.deliverCopies();
    for (int round = 0; ; round++) {
      treasurer.collectDeposits();
      treasurer.importStatements();
      world.gateway.finishWork();
      audit.checkJournal();
      treasurer.releaseHolds();
      world.visitors.forEach(each -> each.followWithdrawals(/* isAllBooked= */ true));
      if (round == CLOSING_ROUNDS_MAX
          || (world.parties().stream().allMatch(each -> each.owedUnits() == 0)
              && audit.areStallsEmpty())) {
        break;
      }
      close();
    }
    audit.checkParties();
    world.leftovers.bookLateClaims();
    world.cashiers.forEach(Cashier::recordBorrowedCash);
    Holdings holdings = new Holdings(world);
    holdings.closeTerminal();
    holdings.countSafe();
    audit.checkReports();
    restore.run();
    world.machineLoss.run(treasurer);
  }

  private void endSales() {
    SplittableRandom lastSale = world.random("last sale");
    if (world.strikes(Fault.LOSS, 2, lastSale)) {
      EventWorld.any(world.visitors, lastSale).buyLastTeas(EventWorld.any(world.stalls, lastSale));
    }
    var _ = world.site.changeInConsole("organiser", "end-sales").required();
    world.stalls.stream().filter(each -> !each.isPutAway()).forEach(Stall::reportAll);
  }

  private void holdDay() {
    List<Runnable> people = new ArrayList<>();
    world.visitors.forEach(each -> people.add(() -> each.spendDay(2 * scenario.payments())));
    people.add(() -> {
      for (int i = random.nextInt(scenario.payments() + 2); i > 0; i--) {
        world.threads.sleep(random.nextLong(200_000));
        treasurer.work();
        restore.backUp();
      }
    });
    world.threads.runAll(people);
  }

  /** Visitors correct their accounts while the treasurer pays and books. */
  private void repeatTransfers() {
    List<Runnable> people = new ArrayList<>();
    world.visitors.forEach(
        each -> people.add(() -> each.followWithdrawals(/* isAllBooked= */ false)));
    people.add(() -> {
      world.threads.sleep(random.nextLong(20_000));
      treasurer.followUp();
    });
    world.threads.runAll(people);
  }

  private void close() {
    List<Runnable> people = new ArrayList<>();
    world.visitors.forEach(each -> people.add(each::leave));
    if (SeededRandom.oneIn(4, random)) {
      people.add(treasurer::work);
    } else if (SeededRandom.oneIn(12, random)) {
      people.add(world.leftovers::bookUnclaimed);
    }
    world.threads.runAll(people);
    restore.backUp();
    treasurer.payEverybody();
  }
}

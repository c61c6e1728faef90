package io.meshpay.simulator.event;

import static io.meshpay.simulator.event.SiteClient.units;

import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.event.SiteClient.Call;
import io.meshpay.simulator.event.SiteClient.Reply;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.Fault;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A cashier with a drawer of real cash, who may serve several visitors at once. */
final class Cashier {
  private static final String ORGANISER = "organiser";

  final String name;
  private final EventWorld world;
  private final SplittableRandom random;
  private final SplittableRandom terminalRandom;
  private String login = "";
  private long limitUnits;
  private long shift = 1;
  private long drawerUnits;

  /** What the card terminal has taken in this shift, and the keys of all such top-ups. */
  private long terminalUnits;

  private final Set<String> terminalTopUps = new HashSet<>();

  /** A float that the organiser has forgotten to record. */
  private long unrecordedUnits;

  private int visitors;
  private CompletableFuture<?> pause = CompletableFuture.completedFuture(null);

  Cashier(EventWorld world, String name) {
    this.world = world;
    this.name = name;
    random = world.random(name);
    terminalRandom = world.random(name + " terminal");
    limitUnits = random.nextBoolean() ? 90_00 : 1000_00;
  }

  String drawer() {
    return Posting.drawer(name, shift);
  }

  /** Adds the accounts of the open shift to a count. */
  void addTo(Map<String, Long> counted) {
    counted.put(drawer(), recordedUnits());
    counted.put(Posting.terminal(name, shift), terminalUnits);
  }

  long terminalUnits() {
    return terminalUnits;
  }

  /** Returns the cash that the journal can know of. */
  long recordedUnits() {
    return drawerUnits - unrecordedUnits;
  }

  void begin() {
    addLogin();
    if (world.strikes(Fault.MISTAKES, 4, random)) {
      unrecordedUnits = 50_00;
      drawerUnits += unrecordedUnits;
    } else if (SeededRandom.oneIn(3, random)) {
      moveCash("float", 50_00);
    }
  }

  private void addLogin() {
    login =
        console("add-cashier", "name", name, "limitUnits", limitUnits, "code", world.site.key())
            .required("code")
            .asString();
  }

  private JsonNode console(String operation, @Nullable Object... fields) {
    return world.site.changeInConsole(ORGANISER, operation, fields).required();
  }

  private void moveCash(String direction, long units) {
    var _ = console("move-cash", "cashier", name, "direction", direction, "units", units);
    long signedUnits = direction.equals("toSafe") ? -units : units;
    drawerUnits += signedUnits;
    world.count.add(Channel.SAFE.account(), -signedUnits);
  }

  /** Lets a visitor use the desk once no count is under way. */
  void serve(Runnable visit) {
    while (!pause.isDone()) {
      world.threads.await(pause);
    }
    visitors++;
    visit.run();
    visitors--;
  }

  Call call(String operation, @Nullable Object... fields) {
    return Call.of(name, login, "/cashier/" + operation, fields);
  }

  /**
   * Takes cash or a bank card for a top-up, and returns what the limit counts; null if it is
   * refused.
   */
  LimitChecker.@Nullable Use topUp(Party visitor, Call request) {
    long units = units(request.body(), "units");
    boolean isOnTerminal = SeededRandom.oneIn(4, random);
    request.body().put("onTerminal", isOnTerminal);
    LimitChecker.Use use = world.limits.begin(name, units);
    Reply reply = world.site.change(request);
    world.limits.endTopUp(name, use, reply, limitUnits);
    if (!reply.isDone()) {
      return null;
    }
    if (isOnTerminal) {
      terminalTopUps.add(request.body().required("key").asString());
      terminalUnits += units;
      visitor.terminalUnits += units;
    } else {
      drawerUnits += units;
    }
    visitor.creditUnits += units;
    world.count.report(isOnTerminal ? "in/terminal" : "in/cash", units);
    return use;
  }

  /** Pays a cash-out or a correction that the gateway grants, in cash or on the card terminal. */
  void payOut(Party visitor, Call request) {
    long units = units(request.body(), "units");
    Call refund =
        !request.body().has("topUp") && visitor.terminalUnits > 0 && random.nextBoolean()
            ? onTerminal(request)
            : null;
    boolean isRefund = refund != null && world.site.change(refund).isDone();
    if (!isRefund && !world.site.change(request).isDone()) {
      return;
    }
    if (world.isGapOpen) {
      throw Invariant.NO_OVERPAYMENT.violation(name + " pays " + visitor.name + " in the gap");
    }
    world
        .claim(
            request.body().required("address").asString(), units(request.body(), "sequenceNumber"))
        .payInCash();
    boolean isTerminalCorrection =
        terminalTopUps.contains(request.body().path("topUp").asString(""));
    if ((isRefund || isTerminalCorrection)
        && world.strikes(Fault.MISTAKES, 4, terminalRandom)
        && reverse(refund == null ? request : refund)) {
      visitor.receiveAsBalance(units);
    } else if (isRefund) {
      terminalUnits -= units;
      visitor.receiveTerminalRefund(units);
    } else if (isTerminalCorrection) {
      terminalUnits -= units;
      visitor.receiveOnBankCard(units);
    } else {
      drawerUnits -= units;
      visitor.receiveCash(units, request.body().has("topUp"));
    }
  }

  private Call onTerminal(Call cashOut) {
    Call refund = call("cash-out");
    refund.body().setAll(cashOut.body());
    refund.body().put("key", world.site.key()).put("onTerminal", true);
    return refund;
  }

  /** Reverses a declined refund. If that is refused, a second try on the terminal succeeds. */
  private boolean reverse(Call refund) {
    LimitChecker.Use use =
        refund.body().has("topUp") ? world.limits.begin(name, units(refund.body(), "units")) : null;
    Reply reply = world.site.change(reversal(refund));
    if (use != null) {
      world.limits.endTopUp(name, use, reply, limitUnits);
    } else if (!refund.body().has("serial")) {
      var _ = reply.required();
    }
    if (reply.isDone()) {
      world.site.requireRefused(reversal(refund));
    }
    return reply.isDone();
  }

  private Call reversal(Call refund) {
    String refundKey = refund.body().required("key").asString();
    Call reversal = call("reverse-refund", "key", world.site.key(), "refund", refundKey);
    reversal
        .body()
        .setAll(refund.body().deepCopy().retain("address", "units", "sequenceNumber", "serial"));
    return reversal;
  }

  /** Does something that needs the drawer or the login to itself, unless a visitor is waiting. */
  void takeBreak() {
    if (visitors > 0) {
      return;
    }
    pause = new CompletableFuture<>();
    switch (random.nextInt(5)) {
      case 0 -> {
        var _ = console("revoke-cashier", "name", name);
        if (world.site.query(call("login")).isDone()) {
          throw Invariant.REPLY_STAYS_TRUE.violation(
              "the revoked login of " + name + " still works");
        }
        addLogin();
      }
      case 1 -> {
        limitUnits += 10_00;
        var _ = console("limit-cashier", "name", name, "limitUnits", limitUnits);
        for (JsonNode each :
            world.site.query(Call.console(ORGANISER, "cashiers")).required().required("cashiers")) {
          if (each.required("name").asString().equals(name)) {
            EventAudit.requireEqual("the limit of " + name, units(each, "limitUnits"), limitUnits);
          }
        }
      }
      case 2 -> {
        long expectedUnits =
            units(world.site.query(call("shift")).required().required("totals"), "expectedUnits");
        EventAudit.requireEqual("the drawer of " + name, expectedUnits, recordedUnits());
        world.site.requireRefused(
            Call.console(
                ORGANISER,
                "move-cash",
                "key",
                world.site.key(),
                "cashier",
                name,
                "direction",
                "toSafe",
                "units",
                Math.max(0, expectedUnits) + 1));
        if (recordedUnits() > 0) {
          moveCash("toSafe", 1 + random.nextLong(recordedUnits()));
        }
      }
      default -> closeShift();
    }
    pause.complete(null);
  }

  /** Records the cash without which the open drawer could not have paid out. */
  void recordBorrowedCash() {
    if (recordedUnits() < 0) {
      moveCash("fromSafe", -recordedUnits());
    }
  }

  /** Has the organiser count the drawer, whichever shift a restored ledger thinks is open. */
  void countAfterRestore() {
    for (JsonNode each :
        world.site.query(Call.console(ORGANISER, "drawers")).required().required("drawers")) {
      if (each.required("cashier").asString().equals(name)) {
        long open = units(each.required("open"), "shift");
        var _ =
            console("count-drawer", "cashier", name, "shift", open, "countedUnits", drawerUnits);
        world.count.add(Channel.SAFE.account(), drawerUnits);
        drawerUnits = 0;
        unrecordedUnits = 0;
      }
    }
  }

  /** Hands the drawer in. Cash may be missing, and the count may be wrong at first. */
  void closeShift() {
    if (drawerUnits < 0) {
      moveCash("fromSafe", -drawerUnits); // The cashier has borrowed it meanwhile.
    }
    long lostUnits = world.strikes(Fault.MISTAKES, 3, random) ? Math.min(drawerUnits, 2_00) : 0;
    drawerUnits -= lostUnits;
    boolean isMiscounted = world.strikes(Fault.MISTAKES, 4, random);
    long countedUnits = drawerUnits + (isMiscounted ? 10_00 : 0);
    long unchargedUnits =
        world.strikes(Fault.MISTAKES, 3, random) ? Math.clamp(terminalUnits, 0, 1_00) : 0;
    Long chargedUnits = terminalUnits == 0 ? null : Math.abs(terminalUnits - unchargedUnits);
    String terminalField = terminalUnits < 0 ? "terminalRefundUnits" : "terminalUnits";
    JsonNode totals =
        SeededRandom.oneIn(4, random)
            ? console(
                "count-drawer",
                "cashier",
                name,
                "shift",
                shift,
                "countedUnits",
                countedUnits,
                terminalField,
                chargedUnits)
            : world
                .site
                .change(
                    call(
                        "close-shift",
                        "key",
                        world.site.key(),
                        "countedUnits",
                        countedUnits,
                        terminalField,
                        chargedUnits))
                .required()
                .required("totals");
    if (isMiscounted) {
      totals =
          console("count-drawer", "cashier", name, "shift", shift, "countedUnits", drawerUnits);
    }
    if (unrecordedUnits > 0) {
      totals =
          console(
              "move-cash",
              "cashier",
              name,
              "direction",
              "float",
              "units",
              unrecordedUnits,
              "shift",
              shift);
    }
    EventAudit.requireEqual(
        "the difference of " + drawer(), units(totals, "differenceUnits"), -lostUnits);
    world.count.add(Channel.SAFE.account(), recordedUnits());
    world.count.add(Posting.CASH_DIFFERENCES, lostUnits);
    world.count.add(Channel.TERMINAL.account(), terminalUnits - unchargedUnits);
    world.count.add(Posting.TERMINAL_DIFFERENCES, unchargedUnits);
    terminalUnits = 0;
    drawerUnits = 0;
    unrecordedUnits = 0;
    shift++;
  }
}

package io.meshpay.simulator.event;

import static io.meshpay.simulator.event.SiteClient.units;
import static java.util.Objects.requireNonNull;

import io.meshpay.gateway.bank.BankStatement;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.event.Claim.Fate;
import io.meshpay.simulator.event.Claim.Transfer;
import io.meshpay.simulator.event.ModelAccount.Statement;
import io.meshpay.simulator.event.ModelEntry.Meaning;
import io.meshpay.simulator.event.SiteClient.Call;
import io.meshpay.simulator.event.SiteClient.Reply;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.Fault;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The treasurer's work on the bank's statements and notices. The treasurer finds out what an entry
 * really is, but may put that off, or choose wrongly first. A wrong choice that takes a transfer or
 * a recorded deposit is undone at once, and any other may stay until the faults stop.
 */
final class Bookkeeping {
  private static final List<Meaning> WRONG_CHOICES =
      List.of(
          Meaning.NOT_OURS,
          Meaning.CHARGE,
          Meaning.RECORDED,
          Meaning.OVERPAYMENT,
          Meaning.SAFE_DEPOSIT,
          Meaning.TERMINAL_DEPOSIT);

  private final EventWorld world;
  private final SplittableRandom random;
  private final ModelBank bank;
  private boolean hasEntriesToCheck;

  Bookkeeping(EventWorld world) {
    this.world = world;
    random = world.random("bookkeeping");
    bank = world.bank;
  }

  /** Without faults, the ledger afterwards knows all that the bank knows. */
  void catchUp() {

    readNotices();
    importStatements();
    if (!hasEntriesToCheck) {
      return;
    }
    checkVerdictSometimes();
    hasEntriesToCheck = false;
    Map<String, JsonNode> listed = list();
    SequencedSet<ModelEntry> unchecked = new LinkedHashSet<>(bank.entries.values());
    while (!unchecked.isEmpty()) {
      ModelEntry each = unchecked.removeFirst();
      JsonNode shown = listed.get(each.reference);
      if (shown != null) {
        Meaning before = each.bookedAs;
        decide(each, shown);
        boolean mayBeDeposit = each.meaning.isDeposit() || before == Meaning.RECORDED;
        if (mayBeDeposit && each.bookedAs != before) {
          // The gateway may now match other deposits by itself, or ask about an equal one again.
          Set<String> known = listed.keySet();
          listed = list();
          for (ModelEntry other : bank.entries.values()) {
            if (other.meaning.isDeposit()
                && listed.containsKey(other.reference)
                && !known.contains(other.reference)) {
              unchecked.add(other);
            }
          }
        }
      } else if (each.isImported && !each.isCertain) {
        throw Invariant.NO_GUESS.violation("the treasurer is not asked about " + each);
      }
    }
    if (world.strikes(Fault.MISTAKES, 6, random)) {
      markGoodTransfer();
    }
    checkVerdictSometimes();
  }

  private void checkVerdictSometimes() {
    if (SeededRandom.oneIn(12, random)) {
      new EventAudit(world).checkVerdict(!query("bank-entries").required("waiting").isEmpty());
    }
  }

  private JsonNode query(String operation) {
    return world.site.query(Call.console(Treasurer.NAME, operation)).required();
  }

  private Reply change(String operation, @Nullable Object... fields) {
    return world.site.changeInConsole(Treasurer.NAME, operation, fields);
  }

  private void readNotices() {
    for (Transfer each : List.copyOf(bank.notices)) {
      if (!world.strikes(Fault.LATE_STATEMENTS, 3, random)) {
        bank.notices.remove(each);
        Reply reply = mark(each, /* hasFailed= */ true);
        // A statement may have shown the return already.
        if (each.fate != Fate.RETURNED || !reply.refusal().equals("TRANSFER_CHANGED")) {
          var _ = reply.required();
        }
      }
    }
  }

  private Reply mark(Transfer transfer, boolean hasFailed) {
    return change("mark-transfer", "transfer", transfer.id, "failed", hasFailed);
  }

  /** Imports the new statements, unless they are late. Old ones may come again, in any order. */
  private void importStatements() {
    List<Statement> files = new ArrayList<>();
    for (Statement each : bank.download()) {
      if (each.isImported() == world.strikes(Fault.LATE_STATEMENTS, 3, random)) {
        files.add(
            world.strikes(Fault.LATE_STATEMENTS, 1, random)
                ? random.nextInt(files.size() + 1)
                : files.size(),
            each);
      }
    }
    if (random.nextBoolean()) {
      files.forEach(each -> importFiles(List.of(each)));
    } else if (!files.isEmpty()) {
      importFiles(files);
    }
  }

  private void importFiles(List<Statement> files) {
    world.log(Treasurer.NAME, "imports %s", files.stream().map(Statement::entries).toList());
    if (files.size() == 1 && random.nextBoolean()) {
      String file = Base64.getEncoder().encodeToString(files.getFirst().file());
      var _ =
          world
              .site
              .query(Call.console(Treasurer.NAME, "import-statement", "file", file))
              .required();
    } else {
      BankStatement statement =
          BankStatement.read(
              files.stream().map(Statement::file).toList(), null, world.mesh.committee());
      boolean isDryRunFirst = SeededRandom.oneIn(8, random);
      world.gateway.bookCredits(
          ledger -> {
            if (isDryRunFirst) {
              var _ = statement.reconcile(ledger, true);
            }
            return statement.reconcile(ledger, false).keyedCredits();
          },
          Channel.BANK);
    }
    files.forEach(file -> file.entries().forEach(each -> each.isImported = true));
    hasEntriesToCheck = true;
  }

  /** Returns the entries that wait or have a booking, by the bank's reference. */
  private Map<String, JsonNode> list() {
    JsonNode lists = query("bank-entries");
    Map<String, JsonNode> listed = new HashMap<>();
    for (String list : List.of("waiting", "booked")) {
      for (JsonNode each : lists.required(list)) {
        if (listed.put(each.required("reference").asString(), each) != null) {
          throw Invariant.BOOKS_BALANCE.violation("an entry is listed twice: " + each);
        }
      }
    }
    return listed;
  }

  private void decide(ModelEntry entry, JsonNode shown) {
    EventAudit.requireEqual(entry.reference, units(shown, "units"), entry.units);
    String shownAs = shown.path("booking").path("as").asString("");
    if (entry.bookedAs != null && !entry.bookedAs.text().equals(shownAs)) {
      throw Invariant.REPLY_STAYS_TRUE.violation(
          "%s was booked as %s, but is listed as %s"
              .formatted(entry, entry.bookedAs.text(), shown));
    }
    if (shownAs.equals(entry.meaning.text())) {
      return;
    }
    if (world.strikes(Fault.LATE_STATEMENTS, 4, random)) {
      hasEntriesToCheck = true;
      return;
    }
    if (!shownAs.isEmpty()) {
      undo(entry, shown);
    }
    if (entry.units > 0 && world.strikes(Fault.MISTAKES, 4, random)) {
      takeForReturn(entry, shown);
    }
    Meaning wrong = EventWorld.any(WRONG_CHOICES, random);
    if (wrong != entry.meaning
        && world.strikes(Fault.MISTAKES, 4, random)
        && book(entry, shown, wrong).isDone()) {
      if (!wrong.isDeposit()) {
        hasEntriesToCheck = true;
        return;
      }
      undo(entry);
    }
    Object[] details = {
      "address", entry.address,
      "transfer", entry.transfer == null ? null : entry.transfer.id,
      "chargeUnits", entry.chargeUnits == 0 ? null : entry.chargeUnits
    };
    var _ = book(entry, shown, entry.meaning, details).required();
    if (world.strikes(Fault.MISTAKES, 8, random)) {
      // A colleague's page still shows the entry as waiting.
      world.site.requireRefused(booking(shown, entry.meaning, /* isConfirmed= */ true, details));
    }
    if (world.strikes(Fault.MISTAKES, 8, random)) {
      undo(entry);
      var _ = book(entry, shown, entry.meaning, details).required();
    }
  }

  private Reply book(
      ModelEntry entry, JsonNode shown, Meaning meaning, @Nullable Object... details) {
    Reply reply = world.site.change(booking(shown, meaning, /* isConfirmed= */ false, details));
    if (reply.refusal().equals("NEEDS_CONFIRMATION")) {
      reply = world.site.change(booking(shown, meaning, /* isConfirmed= */ true, details));
    }
    entry.bookedAs = reply.isDone() ? meaning : null;
    return reply;
  }

  private Call booking(
      JsonNode shown, Meaning meaning, boolean isConfirmed, @Nullable Object[] details) {
    Call call = Call.console(Treasurer.NAME, "book-entries", details);
    call.body()
        .put("key", world.site.key())
        .put("as", meaning.text())
        .put("confirmed", isConfirmed);
    call.body().putArray("entries").add(shown.required("entry"));
    return call;
  }

  private void undo(ModelEntry entry) {
    undo(entry, requireNonNull(list().get(entry.reference)));
  }

  private void undo(ModelEntry entry, JsonNode shown) {
    var _ =
        change(
                "undo-booking",
                "entry",
                shown.required("entry"),
                "number",
                shown.requiredAt("/booking/number"))
            .required();
    entry.bookedAs = null;
  }

  /** Books a credit as the return of a transfer that has arrived, and undoes that. */
  private void takeForReturn(ModelEntry entry, JsonNode shown) {
    Transfer good = misjudgeTransfer(entry.units);
    if (good != null
        && book(
                entry,
                shown,
                Meaning.FAILED_PAYOUT,
                "transfer",
                good.id,
                "chargeUnits",
                good.units - entry.units)
            .isDone()) {
      undo(entry);
    }
  }

  private void markGoodTransfer() {
    Transfer good = misjudgeTransfer(0);
    if (good != null) {
      var _ = mark(good, /* hasFailed= */ true).required();
      var _ = mark(good, /* hasFailed= */ false).required();
    }
  }

  /** Picks a transfer that has arrived; null if there is none of at least this amount. */
  private @Nullable Transfer misjudgeTransfer(long unitsMin) {
    List<Transfer> good = new ArrayList<>();
    for (ModelEntry each : bank.entries.values()) {
      if (each.transfer != null
          && each.transfer.fate == Fate.EXECUTED
          && each.transfer.units >= unitsMin) {
        good.add(each.transfer);
      }
    }
    if (good.isEmpty()) {
      return null;
    }
    Transfer chosen = EventWorld.any(good, random);
    chosen.wasMisjudged = true;
    return chosen;
  }
}

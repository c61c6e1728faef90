package io.meshpay.simulator.event;

import static io.meshpay.simulator.event.SiteClient.units;
import static java.util.Objects.requireNonNull;

import io.meshpay.gateway.bank.BankStatement;
import io.meshpay.gateway.document.EncodingChoice;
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
import java.util.function.Function;
import java.util.stream.Stream;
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
  private final SplittableRandom haste;
  private final ModelBank bank;
  private boolean hasEntriesToCheck;

  Bookkeeping(EventWorld world) {
    this.world = world;
    random = world.random("bookkeeping");
    haste = world.random("bulk bookings");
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
    if (world.strikes(Fault.MISTAKES, 4, haste)) {
      bookAllAway();
    }
    Map<String, JsonNode> listed = list();
    SequencedSet<ModelEntry> unchecked = new LinkedHashSet<>(allEntries());
    while (!unchecked.isEmpty()) {
      ModelEntry each = unchecked.removeFirst();
      JsonNode shown = listed.get(each.reference);
      if (shown != null) {
        Meaning before = each.bookedAs;
        decide(each, shown);
        boolean mayBeDeposit =
            each.meaning.isDeposit()
                || before == Meaning.RECORDED
                || each.meaning == Meaning.SPLIT
                || each.whole != null;
        if (mayBeDeposit && each.bookedAs != before) {
          // Parts may have appeared. The gateway may now match other deposits by itself, or ask
          // about an equal one again.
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
      } else if (each.isImported
          && !each.isCertain
          && (each.whole == null || each.whole.bookedAs == Meaning.SPLIT)) {
        throw Invariant.NO_GUESS.violation("the treasurer is not asked about " + each);
      }
    }
    if (world.strikes(Fault.MISTAKES, 6, random)) {
      markGoodTransfer();
    }
    checkVerdictSometimes();
  }

  /** Returns the entries in the bank's order, each total before its parts. */
  private List<ModelEntry> allEntries() {
    return bank.entries.values().stream()
        .flatMap(each -> Stream.concat(Stream.ofNullable(each.whole), Stream.of(each)))
        .distinct()
        .toList();
  }

  /** Books all waiting entries as not ours without reading them, or all that the page offers. */
  private void bookAllAway() {
    Map<String, JsonNode> listed = list();
    List<ModelEntry> chosen = new ArrayList<>(allEntries());
    chosen.removeIf(each -> !listed.containsKey(each.reference) || each.bookedAs != null);
    Function<ModelEntry, JsonNode> shown = each -> requireNonNull(listed.get(each.reference));
    if (!bookAway(chosen.stream().map(shown).toList())) {
      chosen.removeIf(each -> shown.apply(each).required("needsOwnBooking").asBoolean());
      if (!bookAway(chosen.stream().map(shown).toList())) {
        throw Invariant.LIVENESS.violation("cannot book as not ours: " + chosen);
      }
    }
    for (ModelEntry each : chosen) {
      if (each.showsPayout()) {
        throw Invariant.NO_GUESS.violation(each + " is booked away without a question");
      }
      each.setBookedAs(Meaning.NOT_OURS);
    }
  }

  private boolean bookAway(List<JsonNode> shown) {
    if (shown.isEmpty()) {
      return true;
    }
    Call call =
        booking(shown.getFirst(), Meaning.NOT_OURS, /* isConfirmed= */ false, new Object[0]);
    call.body()
        .putArray("entries")
        .addAll(shown.stream().map(each -> each.required("entry")).toList());
    return world.site.change(call).isDone();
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
              files.stream().map(Statement::file).toList(),
              EncodingChoice.NONE,
              world.mesh.committee());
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
    for (Statement file : files) {
      for (ModelEntry each : file.entries()) {
        each.isImported = true;
        each.parts.forEach(part -> part.isImported = true);
      }
    }
    hasEntriesToCheck = true;
  }

  /** Returns the entries that wait or have a booking, by the bank's reference. */
  private Map<String, JsonNode> list() {
    JsonNode lists = query("bank-entries");
    Map<String, JsonNode> listed = new HashMap<>();
    for (String list : List.of("waiting", "booked")) {
      for (JsonNode each : lists.required(list)) {
        String part = each.has("part") ? "/" + each.requiredAt("/part/number").asInt() : "";
        if (listed.put(each.required("reference").asString() + part, each) != null) {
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
    if (entry.meaning == Meaning.SPLIT) {
      split(entry, shown);
      return;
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

  private void split(ModelEntry total, JsonNode shown) {
    if (world.strikes(Fault.MISTAKES, 3, random)) {
      // The first part gets its key now, and must keep it.
      ModelEntry first = total.parts.getFirst();
      splitInto(shown, List.of(first.units, total.units - first.units));
      JsonNode part = requireNonNull(list().get(first.reference));
      Reply booked =
          first.meaning == Meaning.TOP_UP
              ? book(first, part, Meaning.TOP_UP, "address", first.address)
              : book(first, part, Meaning.CHARGE);
      var _ = booked.required();
      Call tooEarly =
          Call.console(
              Treasurer.NAME,
              "undo-booking",
              "entry",
              shown.required("entry"),
              "number",
              requireNonNull(list().get(total.reference)).requiredAt("/booking/number"));
      tooEarly.body().put("key", world.site.key());
      world.site.requireRefused(tooEarly);
      undo(first);
      undo(total);
    }
    splitInto(shown, total.parts.stream().map(each -> each.units).toList());
    total.setBookedAs(Meaning.SPLIT);
  }

  private void splitInto(JsonNode shown, List<Long> parts) {
    Call call = booking(shown, Meaning.SPLIT, /* isConfirmed= */ false, new Object[0]);
    parts.forEach(
        each -> call.body().withArrayProperty("parts").add(EventWorld.EURO.format(Math.abs(each))));
    var _ = world.site.change(call).required();
  }

  private Reply book(
      ModelEntry entry, JsonNode shown, Meaning meaning, @Nullable Object... details) {
    Reply reply = world.site.change(booking(shown, meaning, /* isConfirmed= */ false, details));
    if (reply.refusal().equals("NEEDS_CONFIRMATION")) {
      reply = world.site.change(booking(shown, meaning, /* isConfirmed= */ true, details));
    }
    entry.setBookedAs(reply.isDone() ? meaning : null);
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
    entry.setBookedAs(null);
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

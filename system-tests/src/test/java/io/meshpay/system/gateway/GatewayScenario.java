package io.meshpay.system.gateway;

import static io.meshpay.system.gateway.ModelBank.decimal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.system.gateway.ModelBank.Entry;
import io.meshpay.system.gateway.ModelBank.Kind;
import io.meshpay.system.gateway.ModelBank.Report;
import io.meshpay.testing.LongRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A random sequence of operations on one gateway. The simulated operator follows the manual and
 * knows the cash desk and the bank account, but never reads the ledger.
 */
final class GatewayScenario {
  private static final int CRASH_POINTS = 12;
  private static final Pattern TAKEN_BACK =
      Pattern.compile("(\\d+\\.\\d\\d) USD.* is still with (mp1\\w+); ask");

  @FunctionalInterface
  private interface Step {
    void run() throws Exception;
  }

  private record Slip(String id, ModelVisitor visitor, long cents) {}

  /** A spreadsheet that the operator keeps editing. Only its latest version exists. */
  private static final class Sheet {
    final String batch;
    final boolean hasIds;
    final List<Slip> lines = new ArrayList<>();
    boolean wasCredited;

    Sheet(String batch, boolean hasIds) {
      this.batch = batch;
      this.hasIds = hasIds;
    }
  }

  /**
   * A backup, and the inputs since, which the operator repeats after restoring it.
   *
   * @param file null for the empty ledger
   */
  private record Backup(
      @Nullable Path file, Set<Slip> slips, Set<Sheet> sheets, Set<Report> reports) {
    Backup(@Nullable Path file) {
      this(file, new LinkedHashSet<>(), new LinkedHashSet<>(), new LinkedHashSet<>());
    }
  }

  private final RandomGenerator random;
  private final Path folder;
  private final GatewayOperator gateway;
  private final List<ModelVisitor> visitors;
  private final ModelBank bank;
  private final PayoutScenario payouts;
  private final List<Slip> slips = new ArrayList<>();
  private final List<Sheet> sheets = new ArrayList<>();
  private final List<Report> reports = new ArrayList<>();
  private final List<Backup> backups = new ArrayList<>(List.of(new Backup(null)));

  /** The inputs whose last attempt crashed. */
  private final Set<Slip> openSlips = new LinkedHashSet<>();

  private final Set<Sheet> openSheets = new LinkedHashSet<>();

  /** The bank entries of all files that were read to the end. */
  private final Set<Entry> read = new HashSet<>();

  /** The top-ups that the gateway was shown before any reversal of them. */
  private final Set<Entry> creditable = new HashSet<>();

  private int files;

  GatewayScenario(
      RandomGenerator random,
      Path folder,
      GatewayOperator gateway,
      ModelBank bank,
      List<ModelVisitor> visitors) {
    this.random = random;
    this.folder = folder;
    this.gateway = gateway;
    this.bank = bank;
    this.visitors = visitors;
    payouts = new PayoutScenario(random, folder, gateway, bank);
  }

  /** Each round has every kind of step, in random order. */
  void play(int rounds) throws Exception {
    submit(newSlip(), false);
    bank.receive(pick(visitors).address(), smallAmount());
    payouts.withdraw(pick(visitors));
    for (int round = 0; round < rounds; round++) {
      List<Step> steps = new ArrayList<>();
      steps.addAll(Collections.nCopies(LongRun.pick(3, 8), this::readBankFiles));
      steps.addAll(Collections.nCopies(LongRun.pick(2, 5), this::editAndCreditList));
      steps.addAll(Collections.nCopies(LongRun.pick(1, 3), this::creditAtDesk));
      steps.addAll(Collections.nCopies(LongRun.pick(1, 2), () -> payouts.withdraw(pick(visitors))));
      steps.addAll(Collections.nCopies(LongRun.pick(1, 3), this::payOut));
      steps.addAll(Collections.nCopies(LongRun.pick(1, 2), this::backUp));
      steps.addAll(Collections.nCopies(LongRun.pick(1, 2), this::restore));
      steps.add(this::killProcess);
      Collections.shuffle(steps, random);
      for (Step step : steps) {
        advanceBank();
        step.run();
        assertNoExcess();
      }
    }
    finish();
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  /** There are few amounts, so that equal payments are common. */
  private long smallAmount() {
    return 1_000L * random.nextInt(1, 4);
  }

  private void advanceBank() {
    for (int events = random.nextInt(4); events > 0; events--) {
      switch (random.nextInt(10)) {
        case 0 -> bank.closeDay();
        case 1 -> bank.reverse();
        case 2, 3 -> bank.executeOrders();
        case 4 -> bank.returnPayout();
        default -> bank.receive(pick(visitors).address(), smallAmount());
      }
    }
  }

  /** Runs a command that may be cut off from its ledger; returns null if it was. */
  private @Nullable JsonNode attempt(List<String> command, boolean mayCrash) {
    boolean isArmed = mayCrash && random.nextBoolean();
    return gateway.attempt(command, isArmed ? random.nextInt(CRASH_POINTS) : -1);
  }

  private static void assertCredited(JsonNode result) {
    assertEquals("credited", result.path("status").asString(), result.toString());
    assertEquals(0, result.path("problems").size(), result.toString());
  }

  private Slip takeCash(String id) {
    Slip slip = new Slip(id, pick(visitors), smallAmount());
    slip.visitor().payCash(slip.cents());
    return slip;
  }

  private Slip newSlip() {
    slips.add(takeCash("slip-" + slips.size()));
    return slips.getLast();
  }

  private static List<String> command(Slip slip) {
    return List.of(
        "credit",
        "--id=" + slip.id(),
        "--to=" + slip.visitor().address(),
        "--amount=" + decimal(slip.cents()));
  }

  private void creditAtDesk() {
    submit(random.nextInt(3) == 0 ? pick(slips) : newSlip(), true);
  }

  private void submit(Slip slip, boolean mayCrash) {
    backups.forEach(each -> each.slips().add(slip));
    openSlips.add(slip);
    JsonNode result = attempt(command(slip), mayCrash);
    if (result != null) {
      assertCredited(result);
      openSlips.remove(slip);
    }
  }

  private Sheet editList(int newLines) {
    if (sheets.isEmpty() || random.nextInt(4) == 0) {
      sheets.add(new Sheet("list-" + sheets.size() + ".csv", random.nextBoolean()));
    }
    Sheet sheet = pick(sheets);
    for (int i = 0; i < newLines || sheet.lines.isEmpty(); i++) {
      sheet.lines.add(takeCash("row-" + sheet.lines.size()));
    }
    if (random.nextBoolean()) {
      Collections.shuffle(sheet.lines, random);
    }
    return sheet;
  }

  /** Saves a list, which from then on has to be credited. */
  private Path save(Sheet sheet, String name) throws IOException {
    backups.forEach(each -> each.sheets().add(sheet));
    openSheets.add(sheet);
    String separator = pick(List.of(",", ";", "\t"));
    List<String> rows = new ArrayList<>();
    rows.add(String.join(separator, sheet.hasIds ? "id" : "note", "address", "amount"));
    for (Slip line : sheet.lines) {
      rows.add(String.join(separator, line.id(), line.visitor().address(), decimal(line.cents())));
    }
    gateway.note(String.join("\n  ", rows));
    return Files.write(folder.resolve(name), rows);
  }

  private void editAndCreditList() throws IOException {
    Sheet sheet = editList(random.nextInt(4));
    if (sheet.wasCredited && random.nextBoolean()) {
      String copy = "--file=" + save(sheet, "copy-" + ++files + ".csv");
      JsonNode refused = gateway.attempt(List.of("credit", copy));
      assertEquals("SAME_PEOPLE", refused.path("code").asString(), refused.toString());
      submit(sheet, List.of("credit", copy, "--batch=" + sheet.batch), true);
    } else {
      submit(sheet, true);
    }
  }

  private void submit(Sheet sheet, boolean mayCrash) throws IOException {
    submit(sheet, List.of("credit", "--file=" + save(sheet, sheet.batch)), mayCrash);
  }

  private void submit(Sheet sheet, List<String> command, boolean mayCrash) {
    JsonNode result = attempt(command, mayCrash);
    if (result != null && result.path("code").asString().equals("SAME_PEOPLE")) {
      // The list resembles another by chance, and the operator confirms its name.
      result = attempt(List.of("credit", command.get(1), "--batch=" + sheet.batch), mayCrash);
    }
    if (result != null && result.path("difference").has("confirm")) {
      // By chance, a new line equals a credit that a restore has found.
      for (String each : result.at("/difference/missing").findValuesAsString("recipient")) {
        assertTrue(each.contains("(recovered: "), each);
      }
      String code = "--confirm=" + result.at("/difference/confirm").asString();
      result = attempt(List.of("credit", command.get(1), "--batch=" + sheet.batch, code), mayCrash);
    }
    if (result != null) {
      assertCredited(result);
      sheet.wasCredited = true;
      openSheets.remove(sheet);
    }
  }

  /** Sends SIGKILL to a desk command once it has begun to pay a list. */
  private void killProcess() throws Exception {
    Sheet sheet = editList(8);
    ModelVisitor watched = pick(sheet.lines).visitor();
    long before = watched.creditedCents();
    String file = "--file=" + save(sheet, sheet.batch);
    Process process = gateway.spawn(List.of("credit", file, "--batch=" + sheet.batch));
    try {
      boolean hasEnded = false;
      while (!hasEnded && watched.creditedCents() == before) {
        hasEnded = process.waitFor(10, TimeUnit.MILLISECONDS);
      }
    } finally {
      gateway.note("the process ended with " + process.destroyForcibly().waitFor());
    }
  }

  private void readBankFiles() throws IOException {
    List<Report> chosen = new ArrayList<>();
    for (int i = random.nextInt(4) == 0 ? 3 : 1; i > 0; i--) {
      chosen.add(reports.isEmpty() || random.nextInt(5) > 0 ? bank.randomReport() : pick(reports));
    }
    reports.addAll(chosen);
    read(chosen, true);
  }

  /** Reads one file, or several as a ZIP file. */
  private @Nullable JsonNode read(List<Report> chosen, boolean mayCrash) throws IOException {
    backups.forEach(each -> each.reports().addAll(chosen));
    List<Entry> shown = chosen.stream().flatMap(each -> each.entries().stream()).toList();
    shown.stream()
        .filter(each -> each.kind() == Kind.TOP_UP)
        .filter(each -> !ModelBank.isReversed(each, shown) && !ModelBank.isReversed(each, read))
        .forEach(creditable::add);
    JsonNode result = attempt(List.of("credit", "--file=" + save(chosen)), mayCrash);
    if (result != null) {
      // Problems are allowed here: a single file may leave a payment in doubt.
      assertEquals("credited", result.path("status").asString(), result.toString());
      read.addAll(shown);
    }
    return result;
  }

  private Path save(List<Report> chosen) throws IOException {
    chosen.forEach(each -> gateway.note("  " + each));
    if (chosen.size() == 1) {
      return Files.writeString(folder.resolve(++files + ".xml"), chosen.getFirst().xml());
    }
    Path file = folder.resolve(++files + ".zip");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      for (int i = 0; i < chosen.size(); i++) {
        zip.putNextEntry(new ZipEntry(i + ".xml"));
        zip.write(chosen.get(i).xml().getBytes(StandardCharsets.UTF_8));
      }
    }
    return file;
  }

  private void backUp() {
    Path file = folder.resolve(++files + ".backup");
    gateway.run("backup", "--to=" + file);
    backups.add(new Backup(file));
  }

  /** Follows docs/operate/gateway-recovery.md, sometimes after an attempt to do without it. */
  private void restore() throws Exception {
    int chosen = random.nextInt(Math.max(0, backups.size() - 3), backups.size());
    Backup backup = backups.get(chosen);
    backups.subList(chosen + 1, backups.size()).clear(); // The procedure discards later backups.
    gateway.rollBack(backup.file());
    if (random.nextBoolean()) {
      continueWithoutRestore();
    }
    List<String> command = gateway.restoreCommand(backup.file());
    JsonNode restored = attempt(command, true);
    if (restored == null) {
      restored = gateway.attempt(command);
    }
    assertEquals("restored", restored.path("status").asString(), restored.toString());
    if (!restored.path("missingWithdrawals").isEmpty()) {
      List<String> search = new ArrayList<>(List.of("restore"));
      visitors.forEach(each -> search.add("--payer=" + each.address()));
      assertEquals(0, gateway.run(search.toArray(String[]::new)).path("missingWithdrawals").size());
    }
    List<Step> repeats = new ArrayList<>();
    backup.slips().forEach(each -> repeats.add(() -> submit(each, false)));
    backup.sheets().forEach(each -> repeats.add(() -> submit(each, false)));
    if (!backup.reports().isEmpty()) {
      repeats.add(() -> read(List.copyOf(backup.reports()), false));
    }
    Collections.shuffle(repeats, random);
    for (Step each : repeats) {
      each.run();
    }
  }

  private void continueWithoutRestore() throws Exception {
    for (List<String> command : List.of(command(pick(slips)), payouts.orderCommand())) {
      JsonNode refused = gateway.attempt(command);
      assertTrue(
          refused.path("code").asString().matches("LEDGER_(BEHIND|MISSING)"), refused.toString());
    }
    if (random.nextBoolean()) {
      // Now only the authorities can reveal the rollback, and the command passes if no payment was
      // lost.
      gateway.loseMarker();
      gateway.attempt(command(pick(slips)));
    }
    assertNoExcess();
  }

  /** Orders payouts before and after the bank has acted on them, with more or less knowledge. */
  private void payOut() throws Exception {
    if (random.nextBoolean()) {
      releaseHolds();
    }
    payouts.order(true);
    if (random.nextInt(3) > 0) {
      bank.executeOrders();
    }
    if (random.nextBoolean()) {
      bank.returnPayout();
    }
    if (random.nextBoolean()) {
      readBankFiles();
    }
    payouts.order(true);
  }

  private void releaseHolds() throws IOException {
    read(List.of(bank.fullStatement()), false);
    payouts.releaseHolds();
  }

  private void assertNoExcess() throws Exception {
    for (ModelVisitor visitor : visitors) {
      long limit =
          visitor.cashCents()
              + creditable.stream()
                  .filter(each -> each.text().equals(visitor.address()))
                  .mapToLong(Entry::cents)
                  .sum();
      long credited = visitor.creditedCents();
      assertTrue(
          credited <= limit,
          "%s has %d cents, but %d were received".formatted(visitor.address(), credited, limit));
    }
  }

  private void finish() throws Exception {
    for (Slip each : List.copyOf(openSlips)) {
      submit(each, false);
    }
    for (Sheet each : List.copyOf(openSheets)) {
      submit(each, false);
    }
    releaseHolds();
    payouts.order(false);
    payouts.order(false); // This one must be empty.
    bank.executeOrders();
    JsonNode last =
        gateway.attempt(List.of("credit", "--file=" + save(List.of(bank.fullStatement()))));
    assertEquals("credited", last.path("status").asString(), last.toString());
    payouts.assertEachPaidOnce();
    assertNoExcess();
    reclaimReversals(last.path("problems"));
    for (ModelVisitor each : visitors) {
      assertEquals(
          each.cashCents() + bank.receivedCents(each.address()),
          each.creditedCents(),
          "cents credited to " + each.address());
    }
    assertEquals(0, gateway.run("resume").path("paidOut").asInt());
    gateway.run("status");
  }

  /** The only problems left are credits that the bank took back later. Their holders repay them. */
  private void reclaimReversals(JsonNode problems) throws Exception {
    String address = gateway.run("status").path("address").asString();
    assertFalse(address.isEmpty());
    for (JsonNode problem : problems) {
      Matcher reversal = TAKEN_BACK.matcher(problem.asString());
      assertTrue(reversal.find(), problem.asString());
      for (ModelVisitor each : visitors) {
        if (each.address().equals(reversal.group(2))) {
          each.payBack(address, ModelBank.cents(reversal.group(1)));
        }
      }
    }
  }
}

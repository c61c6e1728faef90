package io.meshpay.gateway.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditBooking;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.SiteFileTable;
import io.meshpay.gateway.list.CreditLine;
import io.meshpay.gateway.list.CreditList;
import io.meshpay.gateway.list.DuplicateListDetector;
import io.meshpay.gateway.list.DuplicateListDetector.Resemblance;
import io.meshpay.gateway.list.ListDifference;
import io.meshpay.gateway.list.ListDifference.Kind;
import io.meshpay.gateway.list.RecipientIdentity;
import io.meshpay.gateway.list.WalletDirectory;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns an imported list into credits to book, after comparing it with earlier lists in the ledger
 * so that nothing is credited twice.
 */
final class CreditListPlanner {
  /** The batch of credits that a restore has found on the mesh and that no file has claimed yet. */
  private static final String RECOVERED = "recovered";

  /** Batches that hold unrelated credits rather than a list. */
  private static final List<String> NO_LISTS = List.of("desk: ", "bank: ");

  private static final int PAGE_CREDITS = 1_000;

  private final PrimaryLedger ledger;
  private final CreditInputOptions list;
  private final String batch;
  private final @Nullable WalletDirectory wallets;

  /** The plan may not have seen the credits after this one. */
  private final long newestCreditId;

  CreditListPlanner(PrimaryLedger ledger, CreditInputOptions list, WalletDirectory.KeySource keys)
      throws LedgerException {
    this.ledger = ledger;
    this.list = list;
    batch = list.batch();
    wallets = list.newWallets == null ? null : new WalletDirectory(list.newWallets, keys);
    String newest = "SELECT COALESCE(MAX(id), 0) FROM credit";
    newestCreditId = ledger.transactions().query(newest, row -> row.getLong(1)).getFirst();
  }

  /**
   * Plans the credits. Wallets are created only once the list is accepted, and never in a dry run.
   *
   * @param report receives the list's difference, also before a refusal
   * @throws CommandFailure if the list or a line may have been credited under another name
   */
  List<PlannedCredit> plan(CreditList credits, boolean isDryRun, Consumer<ListDifference> report)
      throws CommandFailure, IOException, WalletException, LedgerException {
    List<CreditLine> listed = credits.lines();
    if (list.file == null) {
      return PlannedCredit.of(listed, batch, wallets, isDryRun);
    }
    Map<UUID, Credit> recovered = new RecoveryRepository(ledger).unmatchedByOrderId();
    List<CreditLine> lines = wallets == null ? listed : withEarlierWallets(listed, wallets);
    DuplicateListDetector history = history(lines);
    history.addRecovered(recovered);
    List<CreditLine> aligned;
    try {
      aligned = history.aligned();
    } catch (IllegalArgumentException shifted) {
      throw CommandFailure.refused("SAME_PEOPLE", FailureText.describe(shifted));
    }
    if (!list.isBatchNamed()) {
      requireNoCopy(aligned);
      requireNoOtherSheet(String.valueOf(list.file.getFileName()));
    }
    List<String> credited = history.creditedKeys(aligned);
    List<Credit> unexplained =
        recovered.isEmpty()
            ? List.of()
            : unexplained(recovered, PlannedCredit.of(aligned, batch, wallets, true), credited);
    boolean hasOnlyGrown = new SiteFileTable(ledger.transactions()).hasList(credited);
    ListDifference difference = history.difference(aligned, hasOnlyGrown, unexplained);
    String refusal = "nothing was credited. ";
    String total = unpaidTotal(credits, difference.items(), hasOnlyGrown);
    if (total != null) {
      difference = new ListDifference(batch, difference.items(), /* isDoubtful= */ true);
      refusal +=
          "Delete %s if it is a total; it is the sum of the lines above it. ".formatted(total);
    }
    report.accept(difference);
    String question = difference.question(list.confirmation);
    if (question != null) {
      throw CommandFailure.refused("SAME_PEOPLE", refusal + question);
    }
    return PlannedCredit.of(aligned, batch, wallets, isDryRun);
  }

  /**
   * Returns the location of a new line that may be the total of paid ones. Version 1.1.0 left such
   * lines out, and recorded no lists. In a list that is known to have only grown, the first of
   * several new people counts as a person.
   *
   * @param items the difference, which begins with the list's lines
   */
  private static @Nullable String unpaidTotal(
      CreditList credits, List<ListDifference.Item> items, boolean hasOnlyGrown) {
    Set<String> totals = Set.copyOf(credits.possibleTotals());
    IntPredicate isNew = i -> i < items.size() && items.get(i).kind() == Kind.NEW;
    IntPredicate isSum = i -> totals.contains(credits.lines().get(i).location());
    for (int i = 1; i < credits.lines().size(); i++) {
      boolean beginsGrowth = hasOnlyGrown && isNew.test(i + 1) && !isSum.test(i + 1);
      if (isNew.test(i) && isSum.test(i) && !isNew.test(i - 1) && !beginsGrowth) {
        return credits.lines().get(i).location();
      }
    }
    return null;
  }

  /**
   * Books a plan, unless another import has booked credits that the plan should have been compared
   * with. Planning creates wallets, which would take too long inside the transaction.
   */
  List<CreditBooking> book(List<Credit> credits) throws CommandFailure, LedgerException {
    Path file = list.file;
    return file == null
        ? ledger.book(credits, list.channel)
        : ledger.transactions().atomically(() -> book(credits, file));
  }

  private List<CreditBooking> book(List<Credit> credits, Path file)
      throws CommandFailure, LedgerException {
    Set<String> keys = credits.stream().map(Credit::requestId).collect(Collectors.toSet());
    Set<String> recipients =
        credits.stream().flatMap(CreditListPlanner::recipients).collect(Collectors.toSet());

    for (BookedCredit each : ledger.after(newestCreditId, Integer.MAX_VALUE)) {
      String key = each.credit().requestId();
      boolean isCompared = list.isBatchNamed() ? key.startsWith(batch + ": ") : isOfList(key);
      if (isCompared
          && !keys.contains(key)
          && recipients(each.credit()).anyMatch(recipients::contains)) {
        throw CommandFailure.refused(
            "SAME_PEOPLE",
            "another import has just credited people on this list; nothing was"
                + " credited in this run. Run the command again");
      }
    }
    List<CreditBooking> bookings = ledger.book(credits, list.channel);
    String source = batch + "\n" + file.getFileName() + "\n" + list.sheet;
    new SiteFileTable(ledger.transactions()).recordList(source, bookings);
    return bookings;
  }

  private static Stream<String> recipients(Credit credit) {
    return Stream.of(credit.account(), RecipientIdentity.ofCreditName(credit.name()))
        .filter(each -> !each.isEmpty());
  }

  private boolean isOfList(String key) {
    return key.startsWith(batch + ": ")
        || (key.contains(": ") && NO_LISTS.stream().noneMatch(key::startsWith));
  }

  /** Gives lines the wallet that exists only under another spelling of their id. */
  private static List<CreditLine> withEarlierWallets(
      List<CreditLine> lines, WalletDirectory wallets) {
    Set<String> taken =
        lines.stream().map(CreditLine::id).collect(Collectors.toCollection(HashSet::new));
    List<CreditLine> result = new ArrayList<>();
    for (CreditLine line : lines) {
      // The person differs from the id if that comes from an id column.
      boolean mayBeRespelled = !line.person().equals(line.id()) && !wallets.has(line.person());
      String person = mayBeRespelled ? earlierPerson(line, wallets, taken) : line.person();
      result.add(line.withIdentity(line.id(), person));
    }
    return result;
  }

  /**
   * Returns the name of the line's wallet under another id, if exactly one exists that no other
   * line has taken.
   */
  private static String earlierPerson(CreditLine line, WalletDirectory wallets, Set<String> taken) {
    List<String> ids =
        RecipientIdentity.walletIds(line.id())
            .filter(id -> !taken.contains(id) && wallets.has(line.name() + " " + id))
            .toList();
    return ids.size() == 1 && taken.add(ids.getFirst())
        ? line.name() + " " + ids.getFirst()
        : line.person();
  }

  /**
   * Returns the recovered credits that no line repeats, and that a new line may be. The mesh shows
   * neither their batch nor their name, so only the amount is left to compare with a line that has
   * no wallet yet.
   */
  private static List<Credit> unexplained(
      Map<UUID, Credit> recovered, List<PlannedCredit> planned, List<String> creditedKeys) {
    Map<UUID, Credit> open = new LinkedHashMap<>(recovered);
    Set<String> credited = Set.copyOf(creditedKeys);
    Set<String> due = new HashSet<>();
    for (PlannedCredit each : planned) {
      Credit line = each.credit();
      UUID orderId = CreditOrderId.of(line.requestId());
      open.computeIfPresent(
          orderId, (_, paid) -> paid.account().equals(line.account()) ? null : paid);
      if (!credited.contains(line.requestId())) {
        due.add(payment(line.account(), line));
      }
    }
    return open.values().stream()
        .filter(
            each -> due.contains(payment(each.account(), each)) || due.contains(payment("", each)))
        .toList();
  }

  private static String payment(String account, Credit credit) {
    return account + " " + credit.amount() + " " + credit.token();
  }

  /**
   * A list gets another batch if its sheet is renamed, or if a second sheet makes it need a name.
   */
  private void requireNoOtherSheet(String file) throws CommandFailure, LedgerException {
    Pattern ofFile = Pattern.compile("^" + Pattern.quote(file) + "(\\[.*?])?(?=: )");
    List<String> batches =
        ledger
            .transactions()
            .query(
                "SELECT request_id FROM credit WHERE substr(request_id, 1, length(?)) = ?",
                row -> row.getString(1),
                file,
                file)
            .stream()
            .flatMap(key -> ofFile.matcher(key).results())
            .map(MatchResult::group)
            .distinct()
            .sorted()
            .toList();
    if (!batches.isEmpty() && !batches.contains(batch)) {
      throw CommandFailure.refused(
          "SAME_PEOPLE",
          "this workbook has been credited before; nothing was credited. If the sheet is the same list, continue it with --batch \"%s\". If it is new money, confirm that with --batch \"%s\""
              .formatted(String.join("\" or \"", batches), batch));
    }
  }

  private void requireNoCopy(List<CreditLine> lines)
      throws CommandFailure, IOException, WalletException, LedgerException {
    List<PlannedCredit> planned = PlannedCredit.of(lines, batch, wallets, true);
    List<CreditBooking> bookings =
        ledger.preview(planned.stream().map(PlannedCredit::credit).toList());
    List<CreditLine> addressed = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      addressed.add(lines.get(i).withAddress(planned.get(i).credit().account()));
    }
    // A recovered credit has no name, so it is recognized by the address of the line's wallet. The
    // names count too, because a refused import may have left other wallets for the same people.
    Resemblance copy = null;
    for (List<CreditLine> compared : new LinkedHashSet<>(List.of(addressed, lines))) {
      List<CreditLine> fresh =
          IntStream.range(0, lines.size())
              .filter(i -> bookings.get(i).isNew())
              .mapToObj(compared::get)
              .toList();
      if (copy == null && !fresh.isEmpty()) {
        copy = history(compared).resemblance(fresh, RECOVERED);
      }
    }
    if (copy == null) {
      return;
    }
    boolean isRecovered = copy.batch().equals(RECOVERED);
    throw CommandFailure.refused(
        "SAME_PEOPLE",
        "%d of the %d lines equal credits %s; nothing was credited. If this is the same list, continue it with --batch %s. If it is new money, confirm that with --batch \"%s\""
            .formatted(
                copy.lines(),
                lines.size(),
                isRecovered
                    ? "that were recovered from the mesh"
                    : "of the list \"" + copy.batch() + '"',
                isRecovered
                    ? "and the list's earlier batch name, keeping its original names, ids"
                        + " and columns"
                    : '"' + copy.batch() + '"',
                batch));
  }

  private DuplicateListDetector history(List<CreditLine> lines) throws LedgerException {
    DuplicateListDetector history = new DuplicateListDetector(batch, lines);
    List<BookedCredit> page = ledger.after(0, PAGE_CREDITS);
    while (!page.isEmpty()) {
      for (BookedCredit each : page) {
        if (isOfList(each.credit().requestId())) {
          history.add(each.credit());
        }
      }
      page = ledger.after(page.getLast().id(), PAGE_CREDITS);
    }
    return history;
  }
}

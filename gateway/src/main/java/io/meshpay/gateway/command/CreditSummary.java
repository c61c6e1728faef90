package io.meshpay.gateway.command;

import io.meshpay.client.command.Output;
import io.meshpay.gateway.bank.Reconciliation;
import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditBooking;
import io.meshpay.gateway.list.ListDifference;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Collects and prints the result of {@code gateway credit} or of its dry run: new credits,
 * duplicates, bank payouts and rejected lines.
 */
final class CreditSummary {
  /** The maximum number of names listed in the text output. */
  private static final int NAMES_MAX = 10;

  private final Output output;
  private final ObjectNode details;
  private final Committee committee;
  private final Token defaultToken;
  private final boolean isDryRun;
  private final boolean isStatement;
  private final List<String> problems;
  private final List<PlannedCredit> newCredits = new ArrayList<>();
  private final List<BookedWithdrawal> paid = new ArrayList<>();
  private final List<BookedWithdrawal> returned = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  /** The total of the new credits per token, in the token's smallest unit. */
  private final Map<Token, BigInteger> sums = new LinkedHashMap<>();

  private int creditedBefore;
  private int creditsPaid;
  private @Nullable BookedCredit earlierCredit;

  /**
   * @param isDryRun whether this is a dry run, which changes nothing
   * @param details the JSON fields that a refusal prints too
   */
  CreditSummary(
      Committee committee,
      CreditInput incoming,
      boolean isDryRun,
      Output output,
      ObjectNode details) {
    this.output = output;
    this.details = details;
    this.committee = committee;
    this.isDryRun = isDryRun;
    isStatement = incoming.isStatement();
    problems = new ArrayList<>(incoming.credits().problems());
    defaultToken = incoming.token();
  }

  /** Adds the results of a bank reconciliation, other than its new credits. */
  void add(Reconciliation reconciled) {
    problems.addAll(reconciled.credits().problems());
    notes.addAll(reconciled.notes());
    paid.addAll(reconciled.paid());
    returned.addAll(reconciled.returned());
    creditedBefore += reconciled.creditedBefore();
  }

  /** Adds the ledger's booking results, one per planned credit. */
  void add(List<PlannedCredit> planned, List<CreditBooking> bookings) {
    for (int i = 0; i < bookings.size(); i++) {
      CreditBooking booking = bookings.get(i);
      PlannedCredit each = planned.get(i);
      sums.putIfAbsent(tokenOf(each.credit()), BigInteger.ZERO);
      if (booking.isNew()) {
        newCredits.add(each);
        sums.merge(
            tokenOf(each.credit()), BigInteger.valueOf(each.credit().amount()), BigInteger::add);
      } else if (each.isSameAs(booking.credit())) {
        creditedBefore++;
      } else {
        problems.add(conflict(each, booking.credit()));
      }
    }
  }

  private String conflict(PlannedCredit planned, Credit booked) {
    boolean isSameWallet = booked.account().equals(planned.credit().account());
    return "%s: %s is already in the ledger with %s%s; %s"
        .formatted(
            planned.location(),
            planned.describe(),
            amount(booked),
            isSameWallet ? "" : " for " + booked.account(),
            isStatement
                ? "a credit from a list already has this payment's idempotency key;"
                    + " credit it with --to, --amount and --id"
                : listAdvice(planned.credit(), booked));
  }

  /** Another id would pay the line again if only its wallet directory differs. */
  static String listAdvice(Credit line, Credit booked) {
    return line.amount() == booked.amount()
            && line.token().equals(booked.token())
            && line.name().equals(booked.name())
        ? "it needs no second credit. Use the address or the --new-wallets directory of the first import, and discard any cards from this run"
        : "if this is new money, give the line another id. If its amount was too low, credit the difference with --to and --amount";
  }

  private Token tokenOf(Credit credit) {
    return Objects.requireNonNull(
        committee.tokenBySymbol(credit.token()), "the ledger belongs to another committee");
  }

  private String amount(Credit credit) {
    return tokenOf(credit).format(credit.amount()) + " " + credit.token();
  }

  /** Names the equal credit that the HTTP API has booked under the same id. */
  void earlierCredit(BookedCredit earlier) {
    earlierCredit = earlier;
    notes.add(
        "Credit %d from POST /credits has the same id, account and amount; see \"meshpay gateway credit-ids --help\"."
            .formatted(earlier.id()));
  }

  /** Prints the difference at once, because a refusal may follow. */
  void difference(ListDifference difference) {
    difference.print(output, defaultToken, details);
  }

  void problem(String text) {
    problems.add(text);
  }

  void creditsPaid(int credits) {
    creditsPaid = credits;
  }

  boolean hasNoProblems() {
    return problems.isEmpty();
  }

  void report() {
    if (sums.isEmpty()) {
      sums.put(defaultToken, BigInteger.ZERO);
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s %s in %s."
            .formatted(
                isDryRun ? "To be credited:" : "Credited",
                sums.entrySet().stream()
                    .map(each ->
                        each.getKey().format(each.getValue()) + " " + each.getKey().symbol())
                    .collect(Collectors.joining(" and ")),
                count(newCredits.size(), "credit")));
    if (isDryRun) {
      for (PlannedCredit each : newCredits) {
        String payment = amount(each.credit()) + each.destination();
        lines.add("  %s: %s, %s".formatted(each.location(), each.describe(), payment));
      }
    }
    addExistingWallets(lines);
    if (creditedBefore > 0) {
      lines.add(
          "Already credited, not repeated: %,d.%s"
              .formatted(
                  creditedBefore,
                  isStatement ? "" : " If this is new money, use a different --batch or id."));
    }
    if (creditsPaid > newCredits.size()) {
      lines.add(
          "Also paid: %s booked earlier."
              .formatted(count(creditsPaid - newCredits.size(), "credit")));
    }
    addWithdrawals(
        lines,
        isDryRun
            ? "Paid by the bank, to be marked as paid:"
            : "Paid by the bank, and now marked as paid:",
        paid);
    addWithdrawals(
        lines,
        "Returned by the bank and owed again; check the recipient's bank account before"
            + " the next bank order:",
        returned);
    lines.addAll(notes);
    if (!problems.isEmpty()) {
      lines.add("Skipped: " + count(problems.size(), isStatement ? "payment" : "line"));
      problems.forEach(each -> lines.add("  " + each));
    }
    output.printableResult(json().setAll(details), lines);
  }

  private static void addWithdrawals(
      List<String> lines, String heading, List<BookedWithdrawal> withdrawals) {
    if (!withdrawals.isEmpty()) {
      lines.add(heading);
      for (BookedWithdrawal each : withdrawals) {
        lines.add("  withdrawal " + each.id() + " to " + each.withdrawal().visibleRecipient());
      }
    }
  }

  /**
   * Warns about credits to existing wallets, which may belong to another person of the same name.
   */
  private void addExistingWallets(List<String> lines) {
    List<String> known =
        newCredits.stream().filter(PlannedCredit::hadWallet).map(PlannedCredit::describe).toList();
    if (!known.isEmpty()) {
      lines.add(
          ("Credits to existing wallets: %s%s. If these are different people with the"
                  + " same names, give them different ids.")
              .formatted(
                  String.join(", ", known.subList(0, Math.min(NAMES_MAX, known.size()))),
                  known.size() > NAMES_MAX ? " and " + (known.size() - NAMES_MAX) + " more" : ""));
    }
  }

  private ObjectNode json() {
    ObjectNode json = Output.object();
    json.put("status", isDryRun ? "trial" : "credited");
    json.put("credits", newCredits.size());
    if (sums.size() == 1) {
      sums.forEach((token, sum) -> put(json, token, sum));
    } else {
      ArrayNode tokens = json.putArray("tokens");
      sums.forEach((token, sum) -> put(tokens.addObject(), token, sum));
    }
    json.put("creditedBefore", creditedBefore);
    json.put("paidOut", creditsPaid);
    if (earlierCredit != null) {
      json.put("earlierCredit", Long.toString(earlierCredit.id()));
    }
    problems.forEach(json.putArray("problems")::add);
    if (isStatement) {
      ArrayNode withdrawals = json.putArray("paidWithdrawals");
      paid.forEach(each -> withdrawals.add(Long.toString(each.id())));
      ArrayNode owed = json.putArray("returnedWithdrawals");
      returned.forEach(each -> owed.add(Long.toString(each.id())));
      notes.forEach(json.putArray("notes")::add);
    }
    return json;
  }

  private static void put(ObjectNode json, Token token, BigInteger sum) {
    json.put("amount", token.format(sum)).put("token", token.symbol());
  }

  static String count(int number, String what) {
    return "%,d %s%s".formatted(number, what, number == 1 ? "" : "s");
  }
}

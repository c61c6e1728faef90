package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.list.CreditLine;
import io.meshpay.gateway.list.CreditList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The result of reconciling bank statements with the ledger: credits to book, payouts, returns and
 * problems.
 */
public final class Reconciliation {
  /** The batch name in the idempotency keys of {@link #credits}. */
  public static final String BATCH = "bank";

  private final List<CreditLine> credits = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final Map<Long, BookedWithdrawal> paid = new LinkedHashMap<>();
  private final Map<Long, BookedWithdrawal> returned = new LinkedHashMap<>();
  private final List<String> waiting = new ArrayList<>();
  private int creditedBefore;
  private final List<String> advice = new ArrayList<>();

  /** The credits to book, and the problems that need the treasurer's attention. */
  public CreditList credits() {
    return new CreditList(credits, Stream.concat(problems.stream(), waiting.stream()).toList());
  }

  /** Returns the problems other than waiting entries: unreadable entries, and double payments. */
  public List<String> warnings() {
    return List.copyOf(problems);
  }

  void waiting(String text) {
    waiting.add(text);
  }

  /** Returns the {@link #credits} with their idempotency keys. */
  public List<Credit> keyedCredits() {
    return credits.stream()
        .map(each ->
            new Credit(
                BATCH + ": " + each.id(), each.address(), each.token(), each.amount(), each.name()))
        .toList();
  }

  /** How many payments in the files were credited earlier. */
  public int creditedBefore() {
    return creditedBefore;
  }

  /** Returns informational messages about entries that need no action. */
  public List<String> notes() {
    return Stream.concat(notes.stream(), advice.stream()).toList();
  }

  /** The withdrawals that the files show as paid for the first time. */
  public List<BookedWithdrawal> paid() {
    return List.copyOf(paid.values());
  }

  /** The withdrawals that are owed again because their payouts came back. */
  public List<BookedWithdrawal> returned() {
    return List.copyOf(returned.values());
  }

  void credit(CreditLine line) {
    credits.add(line);
  }

  void countCreditedBefore(int payments) {
    creditedBefore += payments;
  }

  void problem(String text) {
    problems.add(text);
  }

  void note(String text) {
    notes.add(text);
  }

  void markPaid(BookedWithdrawal withdrawal) {
    returned.remove(withdrawal.id());
    paid.put(withdrawal.id(), withdrawal);
  }

  void markReturned(BookedWithdrawal withdrawal) {
    paid.remove(withdrawal.id());
    returned.put(withdrawal.id(), withdrawal);
  }

  /** Returns the notes without the advice for the command line. */
  public List<String> entryNotes() {
    return List.copyOf(notes);
  }

  /** Adds what has been booked. */
  void addAll(Reconciliation booked) {
    problems.addAll(booked.problems);
    notes.addAll(booked.notes);
    paid.putAll(booked.paid);
    returned.putAll(booked.returned);
  }

  void advise(String text) {
    advice.add(text);
  }
}

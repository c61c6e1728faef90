package io.meshpay.site.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.gateway.list.ListDifference;
import io.meshpay.gateway.list.ListDifference.Item;
import io.meshpay.gateway.list.ListDifference.Kind;
import io.meshpay.gateway.list.NameTrace;
import io.meshpay.gateway.list.NamedAmount;
import io.meshpay.gateway.list.RecipientIdentity;
import io.meshpay.site.contract.AidRequest.AidCredit;
import io.meshpay.site.contract.AidRequest.AidCreditList;
import io.meshpay.site.contract.AidRequest.AidHistory;
import io.meshpay.site.contract.AidRequest.AidStatus;
import io.meshpay.site.contract.AidRequest.RecoveredCredit;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compares an aid list with its own period, in which a changed id would be paid twice, and with the
 * previous one, after which it would send the money to a card that nobody holds.
 */
record AidComparison(Credits credits, String period, List<AidResult> results) {
  /** Reads the credits of a period. */
  interface Credits {
    AidCreditList of(String period) throws CommandFailure;
  }

  /**
   * @param isAdditional whether the period has several lists, so that this one lacks the others'
   *     recipients
   */
  ListDifference difference(AidHistory history, boolean isAdditional) throws CommandFailure {
    List<AidResult> due = results.stream().filter(each -> each.status() == AidStatus.DUE).toList();
    List<AidResult> newcomers = due.stream().filter(AidResult::isNewcomer).toList();
    boolean isRepeat = results.stream().anyMatch(each -> each.status().isBooked());
    Set<String> seen = new HashSet<>();
    NavigableSet<String> periods = new TreeSet<>();
    for (AidResult each : results) {
      seen.add(each.outcome().serial());
      periods.addAll(each.outcome().periods());
    }

    AidCreditList own = credits.of(period);
    List<AidCredit> missing = unseen(own, seen);
    boolean isOthers =
        isAdditional
            && !resembles(due, missing)
            && !isRetyped(due, missing)
            && !mayBeMisread(due, missing)
            && (!isRepeat || newcomers.stream().allMatch(AidResult::hasIdAndName));
    boolean isDoubtful = !due.isEmpty() && !missing.isEmpty() && !isOthers;
    boolean isNewPeriod = !isRepeat && missing.isEmpty();

    periods.remove(period);
    boolean isKnown = !periods.isEmpty();
    if (!isKnown && !isRepeat) {
      history.periods().forEach(each -> periods.add(each.period()));
      periods.remove(period);
    }
    // An extra payment may be for a few recipients, so the latest regular month counts too.
    for (String earlier : periods.reversed()) {
      boolean isRegular = earlier.matches("[0-9-]+");
      if (isRegular || earlier.equals(periods.last())) {
        List<AidCredit> gone = unseen(credits.of(earlier), seen);
        if ((!isRepeat && (isKnown || mayBeMisread(newcomers, gone)))
            || resembles(newcomers, gone)) {
          missing.addAll(gone);
          isDoubtful |= !newcomers.isEmpty() && !gone.isEmpty();
        }
      }
      if (isRegular) {
        break;
      }
    }
    List<Item> items = items(isNewPeriod ? newcomers : due, missing);
    List<Item> lost = unexplained(own.recovered(), newcomers);
    // If known recipients are unpaid and nobody is paid, the restore has not lost this list. Its
    // few newcomers must not wait in every period for top-ups that no list will ever explain.
    if (isRepeat || !isKnown || lost.size() > results.size() / 2) {
      isDoubtful |= items.addAll(lost);
    }
    return new ListDifference(period, items, isDoubtful);
  }

  /**
   * Returns the recovered credits that no line repeats, and that a newcomer may have received. The
   * mesh shows neither their period nor their recipient's id, which leaves the amount.
   */
  private List<Item> unexplained(List<RecoveredCredit> recovered, List<AidResult> newcomers) {
    Map<Long, Integer> counts = new HashMap<>();
    recovered.forEach(each -> counts.merge(each.units(), 1, Integer::sum));
    for (AidResult each : results) {
      if (each.outcome().isRecovered()) {
        counts.merge(each.outcome().units(), -1, Integer::sum);
      }
    }
    List<Item> items = new ArrayList<>();
    for (AidResult each : newcomers) {
      long units = each.recipient().units();
      if (counts.merge(units, -1, Integer::sum) >= 0) {
        items.add(new Item(Kind.MISSING, "a credit that a restore has recovered", units));
      }
    }
    return items;
  }

  private List<Item> items(List<AidResult> added, List<AidCredit> missing) {
    List<Item> items = new ArrayList<>();
    added.forEach(each -> items.add(each.as(Kind.NEW)));
    for (AidResult each : results) {
      if (each.isRenamed() || each.status() == AidStatus.OTHER_AMOUNT) {
        items.add(each.as(Kind.CHANGED));
      } else if (each.status().isBooked()) {
        items.add(each.as(Kind.PAID));
      }
    }
    for (AidCredit each : missing) {
      String label = "%s (card %s, %s)".formatted(each.name(), each.serial(), each.period());
      items.add(new Item(Kind.MISSING, label, each.units()));
    }
    return items;
  }

  /** Returns a period's credits to cards that are not in {@code seen}, and adds those cards. */
  private static List<AidCredit> unseen(AidCreditList all, Set<String> seen) {
    return new ArrayList<>(all.credits().stream().filter(each -> seen.add(each.serial())).toList());
  }

  private static boolean resembles(List<AidResult> lines, List<AidCredit> credits) {
    Set<String> names = new HashSet<>();
    Set<NameTrace> traces = new HashSet<>();
    for (AidCredit each : credits) {
      names.add(RecipientIdentity.fold(each.name()));
      traces.addAll(NameTrace.of(each.name()).origins());
    }
    return lines.stream()
        .map(each -> each.recipient().name())
        .anyMatch(name ->
            names.contains(RecipientIdentity.fold(name)) || traces.contains(NameTrace.of(name)));
  }

  /**
   * Up to version 1.3.0, a list that was not Unicode was read as Windows-1252. A name that this may
   * have produced says nothing about whose it is, except that their own is not ASCII either.
   */
  private static boolean mayBeMisread(List<AidResult> lines, List<AidCredit> credits) {
    CharsetEncoder ascii = StandardCharsets.US_ASCII.newEncoder();
    CharsetEncoder western = Charset.forName("windows-1252").newEncoder();
    return lines.stream()
            .map(AidResult::recipient)
            .anyMatch(each -> !ascii.canEncode(each.id().isEmpty() ? each.name() : each.id()))
        && credits.stream()
            .map(AidCredit::name)
            .anyMatch(
                name -> !ascii.canEncode(name) && western.canEncode(name.replace("\uFFFD", "")));
  }

  private static boolean isRetyped(List<AidResult> lines, List<AidCredit> credits) {
    return NamedAmount.anySimilar(
        lines.stream()
            .filter(each -> each.recipient().id().isEmpty())
            .map(each -> new NamedAmount(each.recipient().name(), each.recipient().units()))
            .toList(),
        credits.stream().map(each -> new NamedAmount(each.name(), each.units())).toList());
  }
}

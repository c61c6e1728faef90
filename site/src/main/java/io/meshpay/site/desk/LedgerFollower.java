package io.meshpay.site.desk;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows the gateway's credits and keeps the top-ups of the last 24 hours. A cashier's limit
 * therefore also covers top-ups that the journal lacks, because it was lost or restored or because
 * another web node booked them. Not thread-safe.
 */
final class LedgerFollower {
  static final long WINDOW_MILLIS = Duration.ofHours(24).toMillis();

  /** Beyond this, the oldest top-ups are dropped and only the journal counts them. */
  private static final int TOP_UPS_MAX = 100_000;

  /** Beyond this, a top-up that the ledger has lost goes unnoticed. */
  private static final int KEYS_MAX = 500_000;

  /** A top-up in the ledger; the amount is in smallest units. */
  record TopUp(String key, String cashier, Token token, long amount, long bookedMillis) {}

  private final GatewayClient gateway;
  private final Supplier<Committee> committee;
  private final Deque<TopUp> topUps = new ArrayDeque<>();

  /** The top-ups of any age that had not reached their wallet when last seen, oldest first. */
  private final Set<TopUp> awaited = new LinkedHashSet<>();

  /** The keys of the top-ups of any age, up to {@link #KEYS_MAX}. */
  private final Set<String> keys = new HashSet<>();

  private GatewayClient.@Nullable Credit last;

  LedgerFollower(GatewayClient gateway, Supplier<Committee> committee) {
    this.gateway = gateway;
    this.committee = committee;
  }

  /** Reads the credits booked since the last call. */
  void catchUp(long nowMillis) throws GatewayException {
    while (true) {
      // Each page overlaps the previous one. A restored ledger numbers its credits anew, so a
      // different credit at that position means starting over.
      GatewayClient.Credit overlap = last;
      List<GatewayClient.Credit> page =
          gateway.creditsAfter(overlap == null ? 0 : overlap.number() - 1);
      if (overlap != null && (page.isEmpty() || !page.getFirst().isSameBooking(overlap))) {
        forget();
        continue;
      }
      page.stream().skip(overlap == null ? 0 : 1).forEach(this::add);
      topUps.removeIf(each -> each.bookedMillis() <= nowMillis - WINDOW_MILLIS);
      if (page.size() < GatewayClient.PAGE_ENTRIES_MAX) {
        return;
      }
    }
  }

  /** Makes the next {@link #catchUp} start from the first credit. */
  void forget() {
    last = null;
    topUps.clear();
    awaited.clear();
    keys.clear();
  }

  /** Returns whether the ledger lacked this top-up at the last {@link #catchUp}. */
  boolean lacks(String key) {
    return keys.size() < KEYS_MAX && !keys.contains(key);
  }

  private void add(GatewayClient.Credit credit) {
    last = credit;
    Token token = committee.get().tokenBySymbol(credit.token());
    if (token != null
        && credit.id().startsWith(Operation.LEDGER_ID_PREFIX)
        && credit.name().startsWith(Operation.LEDGER_NAME_PREFIX)) {
      if (topUps.size() == TOP_UPS_MAX) {
        topUps.removeFirst();
      }
      TopUp topUp =
          new TopUp(
              credit.id().substring(Operation.LEDGER_ID_PREFIX.length()),
              credit.name().substring(Operation.LEDGER_NAME_PREFIX.length()),
              token,
              token.parseAmount(credit.amount()),
              credit.bookedMillis());
      topUps.add(topUp);
      if (keys.size() < KEYS_MAX) {
        keys.add(topUp.key());
      }
      if (!credit.hasArrived() && awaited.size() < TOP_UPS_MAX) {
        awaited.add(topUp);
      }
    }
  }

  /** Returns a cashier's top-ups as of the last {@link #catchUp}. */
  List<TopUp> topUpsOf(Cashier cashier) {
    return topUps.stream()
        .filter(
            each -> each.cashier().equals(cashier.name()) && each.token().equals(cashier.token()))
        .toList();
  }

  /** Returns a cashier's oldest top-ups that have still not reached their wallet. */
  List<TopUp> notArrived(Cashier cashier, int countMax) throws GatewayException {
    List<TopUp> found = new ArrayList<>();
    for (Iterator<TopUp> all = awaited.iterator(); all.hasNext() && found.size() < countMax; ) {
      TopUp each = all.next();
      if (each.cashier().equals(cashier.name()) && each.token().equals(cashier.token())) {
        if (gateway.hasArrived(Operation.LEDGER_ID_PREFIX + each.key())) {
          all.remove();
        } else {
          found.add(each);
        }
      }
    }
    return found;
  }
}

package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.net.Requests;
import io.meshpay.core.change.net.Scope;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.epoch.StateDifferences;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Fetches, by SYNC_REQUEST, the certificates that one member has executed and another has not. Each
 * pair of a source and a differing state has its own window and budget, so the claims of a
 * Byzantine member cannot delay the pairs of honest members.
 */
final class CertificateCollector {
  /** The certificates that one round fetches, shared equally between the pairs. */
  private static final int CERTIFICATES_MAX = 60_000;

  private static final int DIFFERENCES_MAX = 60_000;
  private static final int REQUESTS_PER_SOURCE_MAX = 24;
  private static final int PAGE_MAX = 64;

  /** The history index may lag behind the ledger, so a useless answer is retried. */
  private static final int TRIES_MAX = 4;

  private static final long RETRY_MICROS = 25_000;

  /** The number of accounts that a source may fail to deliver before the pair is abandoned. */
  private static final int FAILURES_MAX = 16;

  private final Requests requests;
  private final Committee base;
  private final CertificateCheck check;
  private final CertificatePool pool;
  private final Scope scope;
  private int activeWorkers;

  CertificateCollector(BallotSession session, CertificatePool pool) {
    this.pool = pool;
    requests = session.requests();
    base = session.signatures().committee();
    check = new CertificateCheck(base, session.signatures().verifier());
    scope = session.scope().child();
  }

  /**
   * Compares the states and starts to fetch.
   *
   * @param states by member index
   * @param onReceipts receives the withdrawals in which a member's state differs from another
   */
  void start(
      Map<Integer, EpochState> states,
      BiConsumer<Integer, List<StateDifferences.ReceiptDifference>> onReceipts) {
    Map<Digest, EpochState> distinct = new LinkedHashMap<>();
    states.values().forEach(state -> distinct.putIfAbsent(state.hash(), state));
    int targets = Math.max(1, distinct.size() - 1);
    int budget = Math.max(PAGE_MAX, CERTIFICATES_MAX / targets / Math.max(1, states.size()));
    for (EpochState own : distinct.values()) {
      for (EpochState other : distinct.values()) {
        if (own.hash().equals(other.hash())) {
          continue;
        }
        StateDifferences differences = own.differences(other, DIFFERENCES_MAX);
        List<StateDifferences.SequenceGap> gaps =
            differences.gaps().stream().filter(gap -> gap.own() > gap.other()).toList();
        states.forEach((index, state) -> {
          if (state.hash().equals(own.hash())) {
            onReceipts.accept(index, differences.receipts());
            new Pair(base.members().get(index), gaps, budget)
                .start(Math.max(1, REQUESTS_PER_SOURCE_MAX / targets));
          }
        });
      }
    }
  }

  boolean isFinished() {
    return activeWorkers == 0;
  }

  void cancel() {
    scope.cancel();
  }

  private final class Pair {
    private final AuthorityMember source;
    private final Iterator<StateDifferences.SequenceGap> gaps;
    private int budget;
    private int failures;

    Pair(AuthorityMember source, List<StateDifferences.SequenceGap> gaps, int budget) {
      this.source = source;
      this.gaps = gaps.iterator();
      this.budget = budget;
    }

    void start(int workers) {
      activeWorkers += workers;
      for (int worker = 0; worker < workers; worker++) {
        nextGap();
      }
    }

    private void nextGap() {
      while (gaps.hasNext() && budget > 0 && failures < FAILURES_MAX) {
        StateDifferences.SequenceGap gap = gaps.next();
        if (pool.reach(gap.account(), gap.other()) < gap.own()) {
          fetch(gap, gap.other(), 1);
          return;
        }
      }
      activeWorkers--;
    }

    private void fetch(StateDifferences.SequenceGap gap, long reached, int tries) {
      long from = pool.reach(gap.account(), reached);
      if (from >= gap.own() || budget <= 0 || failures >= FAILURES_MAX) {
        nextGap();
        return;
      }
      requests.call(
          scope,
          source,
          id -> new SyncRequest(id, gap.account(), from, PAGE_MAX),
          response -> {
            if (response instanceof SyncResponse page) {
              addValid(gap.account(), from, page.certificates());
            }
            if (pool.reach(gap.account(), from) > from) {
              fetch(gap, from, 1);
            } else if (tries < TRIES_MAX) {
              requests.after(scope, RETRY_MICROS * tries, () -> fetch(gap, from, tries + 1));
            } else {
              failures++;
              nextGap();
            }
            return true;
          });
    }

    private void addValid(PublicKey account, long from, List<Certificate> page) {
      for (Certificate certificate : page.subList(0, Math.min(page.size(), PAGE_MAX))) {
        Order order = certificate.order();
        if (!order.payer().equals(account)
            || order.sequenceNumber() < from
            || pool.has(account, order.sequenceNumber())) {
          continue;
        }
        if (!check.check(certificate).isValid()) {
          failures = FAILURES_MAX;
          return;
        }
        pool.add(certificate);
        budget--;
      }
    }
  }
}

package io.meshpay.authority.peer.equivocation;

import io.meshpay.protocol.delivery.Backoff;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A bounded in-memory store of equivocation proofs, one per account, with their gossip schedule.
 * Gossip is not acknowledged, so each proof is resent with exponential backoff.
 */
final class EquivocationProofStore {
  /** The maximum number of accounts, and so of lines in the proof file. */
  static final int ACCOUNTS_MAX = 128;

  private static final long GOSSIP_BACKOFF_MICROS_MAX = TimeUnit.HOURS.toMicros(1);

  private static final class Entry {
    final Equivocation proof;
    long gossipAtMicros;
    int attempts;

    Entry(Equivocation proof, long nowMicros) {
      this.proof = proof;
      gossipAtMicros = nowMicros;
    }
  }

  /** In order of detection. */
  private final Map<PublicKey, Entry> accounts = new LinkedHashMap<>();

  /**
   * Returns whether a proof would be redundant. Only the highest sequence number of each account is
   * kept.
   */
  boolean has(PublicKey payer, long sequenceNumber) {
    Entry entry = accounts.get(payer);
    return entry != null && entry.proof.sequenceNumber() >= sequenceNumber;
  }

  /** Returns whether the account's proof can be added without evicting another. */
  boolean hasCapacityFor(PublicKey payer) {
    return accounts.size() < ACCOUNTS_MAX || accounts.containsKey(payer);
  }

  void add(Equivocation proof, long nowMicros) {
    if (accounts.remove(proof.payer()) == null && accounts.size() >= ACCOUNTS_MAX) {
      Iterator<Entry> oldest = accounts.values().iterator();
      oldest.next();
      oldest.remove();
    }
    accounts.put(proof.payer(), new Entry(proof, nowMicros));
  }

  /** Removes the proof of this conflict, unless a later one has replaced it. */
  void remove(Equivocation.Pair conflict) {
    Entry entry = accounts.get(conflict.first().payer());
    if (entry != null && entry.proof.orders().equals(conflict)) {
      accounts.remove(conflict.first().payer());
    }
  }

  /** Schedules all proofs for immediate gossip, because a peer may have missed them. */
  void resetBackoff(long nowMicros) {
    for (Entry entry : accounts.values()) {
      entry.gossipAtMicros = nowMicros;
      entry.attempts = 0;
    }
  }

  /**
   * Returns the proofs that are due for gossip, and reschedules them.
   *
   * @param retryMicros the initial backoff
   */
  List<Equivocation> due(long nowMicros, long retryMicros, int proofsMax) {
    List<Equivocation> due = new ArrayList<>();
    for (Entry entry : accounts.values()) {
      if (entry.gossipAtMicros <= nowMicros && due.size() < proofsMax) {
        due.add(entry.proof);
        entry.gossipAtMicros =
            nowMicros + Backoff.doubled(retryMicros, GOSSIP_BACKOFF_MICROS_MAX, entry.attempts++);
      }
    }
    return due;
  }

  /** Returns the proofs in order of detection. */
  List<Equivocation> proofs() {
    return accounts.values().stream().map(entry -> entry.proof).toList();
  }
}

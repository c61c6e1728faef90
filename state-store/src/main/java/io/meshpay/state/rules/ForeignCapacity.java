package io.meshpay.state.rules;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.CapacityMessage.Pair;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.store.EntryReservations;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.agrona.DirectBuffer;

/**
 * Decides whether a vote may create an entry in another shard; {@link EntryReservations} has the
 * rule and its proof.
 *
 * <p>If a vote may not, its payee may still exist. The vote is then refused with OVERLOADED, and
 * the next query asks the destination about the pair, so that the client's retry gets a vote or
 * ACCOUNTS_FULL.
 */
final class ForeignCapacity {
  /** The number of pairs per destination that are remembered as absent. */
  private static final int ABSENT_MAX = 4 * CapacityMessage.PAIRS_MAX;

  private final Shard shard;
  private final ShardEntries entries;
  private final EntryReservations reservations;
  private final Destination[] destinations;

  /** For each shard, the number of its payees in pending transfers and thaws. */
  private final long[] voted;

  ForeignCapacity(Shard shard, ShardEntries entries, EntryReservations reservations) {
    this.shard = shard;
    this.entries = entries;
    this.reservations = reservations;
    voted = new long[shard.count()];
    destinations = new Destination[shard.count()];
    Arrays.setAll(destinations, Destination::new);
  }

  /** Adjusts the number of pending votes for a shard's payees; ignores {@link Shard#OWN}. */
  void countVotes(int destination, int votes) {
    if (destination != Shard.OWN) {
      voted[destination] += votes;
    }
  }

  /**
   * Refuses a vote for a foreign pair that is not known to exist, unless there is room; returns
   * whether it did.
   *
   * @param payees at least the number of payees that the vote has in the destination
   */
  boolean refuses(
      int destination,
      DirectBuffer account,
      int offset,
      int token,
      int payees,
      boolean isFromGateway,
      LedgerVerdict verdict) {
    Destination other = destinations[destination];
    CapacityMessage report = other.report;

    boolean hasRoom = reservations.hasRoomInOtherShard(report.growth(), isFromGateway);
    if (hasRoom && unreported(destination, report) + payees <= reservations.window(isFromGateway)) {
      return false;
    }
    boolean isAbsent = other.ask(new Pair(PublicKey.read(account, offset), token, false));
    verdict.refuse(isAbsent && !hasRoom ? ErrorCode.ACCOUNTS_FULL : ErrorCode.OVERLOADED, 0);
    return true;
  }

  /** Returns the number of payees in a shard that take up its window. */
  long unreported(int destination) {
    return unreported(destination, destinations[destination].report);
  }

  private long unreported(int destination, CapacityMessage report) {
    return voted[destination] + entries.sent(destination) - report.received();
  }

  boolean wantsReport(int destination) {
    return destinations[destination].wantsReport;
  }

  CapacityMessage query(int destination) {
    return new CapacityMessage(
        shard.index(), destination, 0, 0, 0, destinations[destination].questions());
  }

  void accept(CapacityMessage report) {
    destinations[report.sender()].accept(report);
  }

  /** What is known about another shard. Shared by the ledger's thread and the relay. */
  private final class Destination {
    private final SequencedSet<Pair> questions = new LinkedHashSet<>();
    private final SequencedSet<Pair> absent = new LinkedHashSet<>();

    /** Initially what the shard would have reported at genesis. */
    volatile CapacityMessage report;

    volatile boolean wantsReport;

    Destination(int index) {
      report = new CapacityMessage(index, shard.index(), 0, 0, 0, List.of());
    }

    /** Queues a question, and returns whether the pair was absent in the last answer to it. */
    synchronized boolean ask(Pair pair) {
      if (questions.size() < CapacityMessage.PAIRS_MAX) {
        questions.add(pair);
      }
      wantsReport = true;
      return absent.contains(pair);
    }

    synchronized List<Pair> questions() {
      return List.copyOf(questions);
    }

    synchronized void accept(CapacityMessage next) {
      if (next.position() >= report.position()) {
        report = next;
      }
      for (Pair answer : next.pairs()) {
        Pair question = new Pair(answer.account(), answer.token(), false);
        questions.remove(question);
        absent.remove(question);
        if (answer.exists()) {
          shard.payees().add(ThawRules.key(answer.account()), 0, answer.token());
        } else if (absent.add(question) && absent.size() > ABSENT_MAX) {
          absent.removeFirst();
        }
      }
      wantsReport = !questions.isEmpty();
    }
  }
}

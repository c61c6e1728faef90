package io.meshpay.state.rules;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.state.rules.CapacityMessage.Pair;
import io.meshpay.state.rules.CapacityMessage.Question;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.store.EntryReservations;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/**
 * Decides whether a vote may create an entry in another shard; {@link EntryReservations} has the
 * rule and its proof.
 *
 * <p>If a vote may not, it is refused with OVERLOADED, and the next query asks the destination to
 * find or reserve the payee's entry, so that the client's retry gets a vote or ACCOUNTS_FULL.
 */
final class ForeignCapacity {
  /** The number of pairs per destination that are remembered as absent. */
  private static final int ABSENT_MAX = 4 * CapacityMessage.QUESTIONS_MAX;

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
   * Returns whether a vote may pay a foreign pair that is not known to have an entry.
   *
   * @param payees at least the number of payees that the vote has in the destination
   */
  boolean allows(int destination, int payees, boolean isFromGateway) {
    CapacityMessage report = destinations[destination].report;
    return reservations.hasRoomInOtherShard(report.growth(), isFromGateway)
        && unreported(destination, report) + payees <= reservations.window(isFromGateway);
  }

  /** Refuses a transfer that {@link #allows} does not, and asks the payee's shard for an entry. */
  void refuse(int destination, TransferOrder order, boolean isFromGateway, LedgerVerdict verdict) {
    Destination other = destinations[destination];
    long claimant =
        shard.payees().fingerprint(ThawRules.key(order.sender()), 0, order.sequenceNumber());
    Pair pair = new Pair(order.recipient(), order.token());
    boolean isAbsent = other.ask(new Question(pair, claimant, isFromGateway, false));
    boolean hasRoom = reservations.hasRoomInOtherShard(other.report.growth() + 1, isFromGateway);
    verdict.refuse(isAbsent && !hasRoom ? ErrorCode.ACCOUNTS_FULL : ErrorCode.OVERLOADED, 0);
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
    /** One for each claimant, so that a single payer cannot crowd out the others. */
    private final Map<Long, Question> questions = new LinkedHashMap<>();

    private final SequencedSet<Pair> absent = new LinkedHashSet<>();

    /** Initially what the shard would have reported at genesis. */
    volatile CapacityMessage report;

    volatile boolean wantsReport;

    Destination(int index) {
      report = new CapacityMessage(index, shard.index(), 0, 0, 0, List.of());
    }

    /** Queues a question, and returns whether the pair was absent in the last answer to it. */
    synchronized boolean ask(Question question) {
      if (questions.size() < CapacityMessage.QUESTIONS_MAX) {
        questions.putIfAbsent(question.claimant(), question);
      }
      wantsReport = true;
      return absent.contains(question.pair());
    }

    synchronized List<Question> questions() {
      return List.copyOf(questions.values());
    }

    synchronized void accept(CapacityMessage next) {
      if (next.position() >= report.position()) {
        report = next;
      }
      for (Question answer : next.questions()) {
        Pair pair = answer.pair();
        questions.remove(answer.claimant(), answer.answer(false));
        absent.remove(pair);
        if (answer.isCovered()) {
          shard.payees().add(ThawRules.key(pair.account()), 0, pair.token());
        } else if (absent.add(pair) && absent.size() > ABSENT_MAX) {
          absent.removeFirst();
        }
      }
      wantsReport = !questions.isEmpty();
    }
  }
}

package io.meshpay.authority.maintenance;

import io.meshpay.authority.config.SegmentPolicy;
import io.meshpay.authority.peer.sync.ReplicationTracker;
import io.meshpay.authority.peer.sync.ReplicationTracker.Requirement;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.read.JournalRecord;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Allows a journal segment to be deleted only after every committee member has applied it, so that
 * a member can catch up no matter how long it was offline. Not thread-safe.
 */
public final class PruneGuard implements RemovalGuard {
  private static final Logger LOG = LoggerFactory.getLogger(PruneGuard.class);

  /** Bounds the memory of one round of confirmations. */
  private static final int REQUIREMENTS_MAX = 1 << 16;

  /** Receipts are larger than other requirements, and a cluster sends a round in one message. */
  private static final int RECEIPTS_MAX = 1 << 13;

  private static final int POSITIONS_AT_ONCE = 4096;

  /** The most requirements in one round, whose last read may exceed the limit. */
  public static final int ROUND_REQUIREMENTS_MAX = REQUIREMENTS_MAX + POSITIONS_AT_ONCE;

  /** A member that takes longer than this for one round is reported. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** The members' confirmations of this journal; see {@link ReplicationTracker}. */
  public interface Members {
    long confirmedPosition(int member);

    /** Starts a round for a range of positions, in place of the previous round. */
    void requestConfirmation(long firstPosition, long lastPosition, List<Requirement> required);
  }

  private record LocalMembers(ReplicationTracker tracker) implements Members {
    @Override
    public long confirmedPosition(int member) {
      return tracker.confirmedPosition(member);
    }

    @Override
    public void requestConfirmation(
        long firstPosition, long lastPosition, List<Requirement> required) {
      tracker.requestConfirmation(firstPosition, lastPosition, required);
    }
  }

  private final Committee committee;
  private final List<Integer> awaited;
  private final Members replicas;
  private final ReadableDisk journal;
  private final JournalIdentity identity;
  private final LongSupplier nanoClock;
  private long requestedFromPosition;
  private long requestedToPosition;
  private long requestedAtNanos;
  private List<String> heldBy = List.of();

  /**
   * @param excluded the names of members that are not waited for
   */
  public PruneGuard(
      Committee committee,
      int self,
      List<String> excluded,
      ReplicationTracker replicas,
      ReadableDisk journal,
      JournalIdentity identity,
      LongSupplier nanoClock) {
    this(committee, self, excluded, new LocalMembers(replicas), journal, identity, nanoClock);
  }

  /** Creates a guard whose members are tracked elsewhere. */
  public PruneGuard(
      Committee committee,
      int self,
      List<String> excluded,
      Members replicas,
      ReadableDisk journal,
      JournalIdentity identity,
      LongSupplier nanoClock) {
    this.committee = committee;
    this.replicas = replicas;
    this.journal = journal;
    this.identity = identity;
    this.nanoClock = nanoClock;
    awaited =
        IntStream.range(0, committee.members().size())
            .filter(member -> member != self && !excluded.contains(name(member)))
            .boxed()
            .toList();
  }

  /** A single machine still serves its archived segments, so they need no confirmation. */
  @Override
  public boolean appliesTo(SegmentPolicy policy) {
    return policy.deletes();
  }

  /**
   * Adopts the current round, which another replica may have started or a failover may have ended.
   * Both positions are 0 if there is none.
   */
  public void followRound(long firstPosition, long lastPosition) {
    if (firstPosition != requestedFromPosition || lastPosition != requestedToPosition) {
      requestedFromPosition = firstPosition;
      requestedToPosition = lastPosition;
      requestedAtNanos = nanoClock.getAsLong();
    }
  }

  @Override
  public List<String> heldBy() {
    return heldBy;
  }

  /**
   * Returns the position, at most {@code wantedPosition}, up to which the journal may be deleted
   * now, and asks the members to confirm the rest. Does not wait for them.
   */
  @Override
  public long deletablePosition(long wantedPosition) throws IOException {
    long confirmed = wantedPosition;
    for (int member : awaited) {
      confirmed = Math.min(confirmed, replicas.confirmedPosition(member));
    }
    if (confirmed == wantedPosition) {
      report(List.of());
    } else if (confirmed >= requestedToPosition || confirmed + 1 < requestedFromPosition) {
      requestConfirmation(confirmed + 1, wantedPosition);
    } else if (nanoClock.getAsLong() - requestedAtNanos >= GRACE_NANOS) {
      report(
          awaited.stream()
              .filter(member -> replicas.confirmedPosition(member) < requestedToPosition)
              .map(this::name)
              .toList());
    }
    return confirmed;
  }

  private void requestConfirmation(long firstPosition, long lastPosition) throws IOException {
    Map<ReplicationTracker.Subject, Requirement> required = new LinkedHashMap<>();
    int[] receipts = {0};
    long read;
    try (JournalReader reader = JournalReader.open(journal, identity)) {
      read = Math.max(firstPosition, reader.firstPosition()) - 1;
      while (read < lastPosition
          && required.size() < REQUIREMENTS_MAX
          && receipts[0] < RECEIPTS_MAX) {
        long to = Math.min(lastPosition, read + POSITIONS_AT_ONCE);
        reader.forEach(
            read + 1,
            to,
            record -> {
              receipts[0] += record.kind() == ChangeKind.SETTLEMENT ? 1 : 0;
              collect(record, required);
            });
        read = to;
      }
    }
    replicas.requestConfirmation(firstPosition, read, List.copyOf(required.values()));
    requestedFromPosition = firstPosition;
    requestedToPosition = read;
    requestedAtNanos = nanoClock.getAsLong();
  }

  private static void collect(
      JournalRecord record, Map<ReplicationTracker.Subject, Requirement> required) {
    Requirement found =
        switch (record.kind()) {
          case VOTE, CREDIT -> null;
          case EXECUTION -> {
            Order order = Order.read(record.orderKind(), record.order(), 0);
            yield new Requirement(order.payer(), order.sequenceNumber(), null);
          }
          case SETTLEMENT -> {
            Settlement receipt = Settlement.readBlock(record.settlement(), 0);
            yield new Requirement(receipt.account(), receipt.sequenceNumber(), receipt);
          }
        };
    if (found != null) {
      required.merge(found.subject(), found, Requirement::and);
    }
  }

  private void report(List<String> members) {
    if (members.equals(heldBy)) {
      return;
    }
    heldBy = members;
    if (members.isEmpty()) {
      LOG.info("all members have confirmed the old journal segments; deletion resumes");
    } else {
      LOG.warn(
          "old journal segments cannot be deleted, so the journal grows: waiting for"
              + " confirmation from {}. Bring each of these members back online, or list it"
              + " in journal.deleteWithout if it is permanently gone",
          String.join(", ", members));
    }
  }

  private String name(int member) {
    return committee.members().get(member).name();
  }
}

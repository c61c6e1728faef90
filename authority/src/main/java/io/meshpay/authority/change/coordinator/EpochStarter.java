package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.VotingPower;
import io.meshpay.core.change.message.Command;
import io.meshpay.core.change.message.CommandChunk;
import io.meshpay.core.change.message.MemberStatus;
import io.meshpay.core.change.message.Query;
import io.meshpay.core.change.net.BlobDownload;
import io.meshpay.core.change.net.Scope;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.change.opening.OpeningHeader;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeLink;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Tells the old and new members about the link, and waits until the next committee votes. */
final class EpochStarter {
  private static final long POLL_MICROS_MIN = 10_000;
  private static final long POLL_MICROS_MAX = 250_000;

  /** How long to wait for further responsive members once a quorum votes. */
  private static final long GRACE_MICROS = 3_000_000;

  private final EventLoop loop;
  private final Committee next;
  private final List<AuthorityMember> peers = new ArrayList<>();
  private final Scope scope = new Scope();
  private final Map<Integer, MemberStatus> statuses = new HashMap<>();
  private final BitSet informed = new BitSet();
  private @Nullable Opening opening;

  /**
   * @param derived the opening that the coordinator has derived, which may not be the sealed one
   */
  EpochStarter(EventLoop loop, Committee base, Committee next, @Nullable Opening derived) {
    this.loop = loop;
    this.next = next;
    peers.addAll(next.members());
    // The old entry of a continuing member is kept, because the plan may have changed its address.
    peers.addAll(base.members());
    opening = derived != null && derived.digest().equals(next.genesisDigest()) ? derived : null;
  }

  /**
   * Runs until a quorum of the next committee votes.
   *
   * @param senders one for each old member, or none if the coordinator has no mandate
   */
  ChangeOutcome run(ChangePlan plan, List<CommandSender> senders, long deadlineMicros)
      throws ChangeFailedException, InterruptedException {
    CommitteeLink link = Objects.requireNonNull(next.chain().linkFrom(plan.epoch()));
    byte[] command = new Command.Start(link).toBytes();
    senders.forEach(sender -> sender.sendFixed(scope, CommandChunk.START, command, _ -> {}));
    for (int each = 0; each < peers.size(); each++) {
      int index = each;
      // The delay lets the link arrive first, so that the first poll of a new member finds it.
      loop.requests().after(scope, POLL_MICROS_MIN, () -> wake(index, POLL_MICROS_MIN));
    }
    if (opening == null) {
      download(OpeningHeader.idOf(next), this::onHeader);
    }
    try {
      if (loop.awaitUntil(
          () -> opening != null && VotingPower.isQuorum(next, this::hasStarted), deadlineMicros)) {
        var _ = loop.await(() -> statuses.size() == next.members().size(), POLL_MICROS_MAX);
        var _ =
            loop.await(() -> statuses.keySet().stream().allMatch(this::hasStarted), GRACE_MICROS);
        return new ChangeOutcome(
            next, Objects.requireNonNull(opening), plan.isFulfilledBy(next), notStarted());
      }
    } finally {
      scope.cancel();
    }
    throw new ChangeFailedException(
        ChangeFailedException.Reason.TIMED_OUT,
        ("the committee of epoch %d is sealed, but too few of its members vote yet (not started: %s)."
                + " Start them or see their logs, and then repeat this command")
            .formatted(next.epoch(), String.join(", ", notStarted())));
  }

  /** Polls without waiting for answers, because a member drops its connections as it switches. */
  private void wake(int index, long delayMicros) {
    if (index < next.members().size() ? hasStarted(index) : informed.get(index)) {
      return;
    }
    long nextDelayMicros = Math.min(delayMicros + delayMicros / 4, POLL_MICROS_MAX);
    loop.requests().after(scope, delayMicros, () -> wake(index, nextDelayMicros));
    loop.requests()
        .queryOnce(
            peers.get(index),
            new Query.Wake(next.epoch()),
            answer -> {
              if (answer instanceof MemberStatus status) {
                onStatus(index, status);
              }
            });
  }

  private void onStatus(int index, MemberStatus status) {
    informed.set(index, status.newestEpoch() >= next.epoch());
    if (index < next.members().size() && !hasStarted(index)) {
      statuses.put(index, status);
    }
  }

  private boolean hasStarted(int index) {
    MemberStatus status = statuses.get(index);
    return status != null
        && (status.epoch() > next.epoch()
            || (status.epoch() == next.epoch()
                && next.members().get(index).key().equals(status.key())
                && (status.health().canVote() || status.promise() != null)));
  }

  private List<String> notStarted() {
    return IntStream.range(0, next.members().size())
        .filter(index -> !hasStarted(index))
        .mapToObj(index -> next.members().get(index).name())
        .toList();
  }

  private void download(BlobId id, Consumer<byte[]> done) {
    new BlobDownload(loop.requests(), scope, id, done).addPeers(peers);
  }

  private void onHeader(byte[] bytes) {
    try {
      OpeningHeader header = OpeningHeader.parse(bytes);
      download(header.body(), body -> onBody(header, body));
    } catch (InvalidChangeException e) {
      throw new IllegalStateException("a quorum has sealed a malformed opening", e);
    }
  }

  private void onBody(OpeningHeader header, byte[] body) {
    try {
      opening = Opening.parse(header, body);
    } catch (InvalidChangeException e) {
      throw new IllegalStateException("a quorum has sealed a malformed opening", e);
    }
  }
}

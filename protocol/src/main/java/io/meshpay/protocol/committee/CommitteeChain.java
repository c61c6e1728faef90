package io.meshpay.protocol.committee;

import io.meshpay.protocol.committee.InvalidLinkException.Reason;
import io.meshpay.protocol.crypto.SignatureVerifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The committees of a ledger from genesis to the current epoch, each sealed by a quorum of its
 * predecessor. A chain grows only by verified links, so a client that trusts one of its committees
 * can trust all later ones. Instances are immutable; get one from {@link Committee#chain}.
 */
public final class CommitteeChain {
  /** The maximum total length of the links: about 3,000 epochs of a committee of four. */
  public static final int LINK_BYTES_MAX = 2 * 1024 * 1024;

  private final Committee current;

  CommitteeChain(Committee current) {
    this.current = current;
  }

  /** Returns the newest committee. */
  public Committee current() {
    return current;
  }

  /** Returns the first committee. */
  public Committee genesis() {
    return current.genesis();
  }

  /**
   * Returns the committee of an epoch, or null if the chain has none. The epoch may be untrusted.
   */
  public @Nullable Committee of(long epoch) {
    if (epoch > current.epoch() || epoch < current.genesisEpoch()) {
      return null;
    }
    Committee committee = current;
    while (committee != null && committee.epoch() != epoch) {
      committee = committee.lineage().previous();
    }
    return committee;
  }

  /** Returns all committees, oldest first. */
  public List<Committee> committees() {
    List<Committee> newestFirst = new ArrayList<>();
    for (Committee each = current; each != null; each = each.lineage().previous()) {
      newestFirst.add(each);
    }
    return List.copyOf(newestFirst.reversed());
  }

  /**
   * Returns the link that ends an epoch, or null if the chain has none. The epoch may be untrusted.
   */
  public @Nullable CommitteeLink linkFrom(long epoch) {
    Committee next = epoch < current.epoch() ? of(epoch + 1) : null;
    return next == null ? null : next.lineage().link();
  }

  /** Returns all links, oldest first. */
  public List<CommitteeLink> links() {
    return committees().stream()
        .map(each -> each.lineage().link())
        .filter(Objects::nonNull)
        .toList();
  }

  long linkBytes() {
    return links().stream().mapToLong(CommitteeLink::encodedLength).sum();
  }

  /**
   * Verifies an untrusted link, and returns the chain with the committee that it adds.
   *
   * @throws InvalidLinkException if the link is invalid, or does not start from the current epoch
   */
  public CommitteeChain extend(CommitteeLink link, SignatureVerifier verifier)
      throws InvalidLinkException {
    if (link.epoch() <= current.genesisEpoch()) {
      throw link.refusal(Reason.MALFORMED, "the ledger started in epoch " + current.genesisEpoch());
    }
    Committee previous = of(link.epoch() - 1);
    if (previous == null) {
      throw link.refusal(Reason.GAP, "the links after epoch " + current.epoch() + " are missing");
    }
    Committee next = link.verify(previous, verifier);
    Committee known = of(link.epoch());
    if (known == null) {
      return next.chain();
    }
    throw known.id().equals(next.id())
        ? link.refusal(Reason.REPLAYED, "it is already part of the chain")
        : fork(known, next);
  }

  /**
   * Returns the longer of two chains, or this one if they are equally long.
   *
   * @throws InvalidLinkException with the reason OTHER_LEDGER or FORKED, if neither chain extends
   *     the other
   */
  public CommitteeChain merge(CommitteeChain other) throws InvalidLinkException {
    if (!current.genesisId().equals(other.current.genesisId())) {
      throw new InvalidLinkException(
          Reason.OTHER_LEDGER,
          "the committees belong to different ledgers: one started with committee %s, the other with %s"
              .formatted(current.genesisId(), other.current.genesisId()));
    }
    List<Committee> own = committees();
    List<Committee> theirs = other.committees();
    for (int index = 1; index < Math.min(own.size(), theirs.size()); index++) {
      if (!own.get(index).id().equals(theirs.get(index).id())) {
        throw fork(own.get(index), theirs.get(index));
      }
    }
    return theirs.size() > own.size() ? other : this;
  }

  private static InvalidLinkException fork(Committee one, Committee other) {
    return new InvalidLinkException(
        Reason.FORKED,
        ("the chain of committees has forked: both %s and %s were sealed for epoch %d, so keys of"
                + " epoch %d were misused. Get the committee file from a source that you trust")
            .formatted(one.id(), other.id(), one.epoch(), one.epoch() - 1));
  }
}

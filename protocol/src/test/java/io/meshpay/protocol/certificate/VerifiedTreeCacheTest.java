package io.meshpay.protocol.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.VerifiedSignatures;
import io.meshpay.protocol.merkle.MerkleTree;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VerifiedTreeCacheTest {
  private static final int CASES = 3_000;

  private final TestCommittee committee = TestCommittee.of(1, 1, 1, 1);
  private final CertificateCheck forgetful = committee.certificateCheck();
  private final CertificateCheck remembering =
      new CertificateCheck(
          committee.committee(), SignatureVerifiers.best(), new VerifiedSignatures(64));
  private final SplittableRandom random = Seed.splittable();

  private record Vote(Digest order, SignedLeaf signed) {}

  /** Most cases have one invalid field, which a cached tree must not mask. */
  @Test
  @Tag("slow")
  void cacheDoesNotChangeVerdicts() {
    List<Vote> votes = new ArrayList<>();
    for (int leaves : new int[] {1, 2, 5, 64, 65}) {
      for (int authority = 0; authority < 2; authority++) {
        votes.addAll(votes(authority, leaves));
      }
    }
    int valid = 0;
    for (int i = 0; i < CASES; i++) {
      Vote vote = votes.get(random.nextInt(votes.size()));
      Vote other = votes.get(random.nextInt(votes.size()));
      Digest order = random.nextInt(8) == 0 ? other.order() : vote.order();
      SignedLeaf signed = mixed(vote.signed(), other.signed());
      Verdict expected = forgetful.checkVote(order, signed);
      assertEquals(expected, remembering.checkVote(order, signed), () -> order + " " + signed);
      assertEquals(
          forgetful.checkAcknowledgement(order, signed),
          remembering.checkAcknowledgement(order, signed),
          "a vote is no acknowledgement");
      valid += expected.isValid() ? 1 : 0;
    }
    assertTrue(valid > CASES / 10 && valid < CASES, valid + " are valid");
  }

  @Test
  void cachedTreeVouchesOnlyForItsOwnDomainAuthoritySizeAndSignature() {
    List<Vote> votes = votes(0, 4);
    VerifiedTreeCache cache = caching(votes);
    Digest order = votes.get(1).order();
    SignedLeaf leaf = votes.get(1).signed();
    Signature signature = leaf.rootSignature();
    assertTrue(has(cache, Domain.VOTE_ROOT, order, leaf));
    assertFalse(has(cache, Domain.ACKNOWLEDGEMENT_ROOT, order, leaf));
    assertFalse(has(cache, Domain.VOTE_ROOT, votes.get(2).order(), leaf));
    assertFalse(
        has(cache, Domain.VOTE_ROOT, order, new SignedLeaf(1, 1, 4, signature, leaf.path())));
    assertFalse(
        has(cache, Domain.VOTE_ROOT, order, new SignedLeaf(0, 1, 3, signature, leaf.path())));
    // Some of so many signatures share the slot of the cached one.
    byte[] other = new byte[Signature.BYTES];
    for (int i = 0; i < 20_000; i++) {
      random.nextBytes(other);
      SignedLeaf forged = new SignedLeaf(0, 1, 4, Signature.of(other), leaf.path());
      assertFalse(has(cache, Domain.VOTE_ROOT, order, forged));
    }
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, true", "64, true", "65, false"})
  void cachesTreesOfTwoToSixtyFourLeaves(int leaves, boolean isCached) {
    List<Vote> votes = votes(0, leaves);
    Vote last = votes.getLast();
    assertEquals(isCached, has(caching(votes), Domain.VOTE_ROOT, last.order(), last.signed()));
  }

  /** Returns a cache that has seen the first of a tree's votes. */
  private static VerifiedTreeCache caching(List<Vote> votes) {
    MerkleTree tree = new MerkleTree(votes.size());
    votes.forEach(vote -> tree.addLeaf(Buffers.of(vote.order().toBytes()), 0));
    tree.build();
    Vote first = votes.getFirst();
    VerifiedTreeCache cache = new VerifiedTreeCache();
    cache.add(
        Domain.VOTE_ROOT,
        Buffers.of(first.order().toBytes()),
        first.signed(),
        path(first.signed()),
        Buffers.of(RootBody.of(votes.size(), tree.root())));
    return cache;
  }

  private static boolean has(
      VerifiedTreeCache cache, Domain domain, Digest order, SignedLeaf signed) {
    return cache.has(domain, Buffers.of(order.toBytes()), signed, path(signed));
  }

  private static DirectBuffer path(SignedLeaf signed) {
    MutableDirectBuffer path = Buffers.of(new byte[signed.path().length()]);
    signed.path().copyTo(path, 0);
    return path;
  }

  private List<Vote> votes(int authority, int leaves) {
    List<Digest> orders = new ArrayList<>();
    for (int i = 0; i < leaves; i++) {
      byte[] digest = new byte[Digest.BYTES];
      random.nextBytes(digest);
      orders.add(Digest.of(digest));
    }
    List<SignedLeaf> signed =
        SignedLeaf.sign(
            committee.memberKey(authority),
            committee.context(),
            Domain.VOTE_ROOT,
            authority,
            orders);
    List<Vote> votes = new ArrayList<>();
    for (int i = 0; i < leaves; i++) {
      votes.add(new Vote(orders.get(i), signed.get(i)));
    }
    return votes;
  }

  /** Returns the first leaf, usually with one field taken from the other. */
  private SignedLeaf mixed(SignedLeaf leaf, SignedLeaf other) {
    int part = random.nextInt(8);
    return new SignedLeaf(
        part == 0 ? other.authority() : leaf.authority(),
        part == 1 ? other.leafIndex() : leaf.leafIndex(),
        part == 2 ? other.leafCount() : leaf.leafCount(),
        part == 3 ? other.rootSignature() : leaf.rootSignature(),
        part == 4 ? other.path() : leaf.path());
  }
}

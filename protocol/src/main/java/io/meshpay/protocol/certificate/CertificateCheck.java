package io.meshpay.protocol.certificate;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.Verdict.Refused;
import io.meshpay.protocol.certificate.Verdict.Valid;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.crypto.SignatureIdentity;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.VerifiedSignatures;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.merkle.MerklePath;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.OrderRules;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies certificates, orders, votes and acknowledgements against one committee. It is used by
 * clients, receipt checks and audits. Authorities apply the same rules, in the same sequence, in
 * their allocation-free pipeline.
 *
 * <p>Not thread-safe, because the underlying signature verifier is not.
 */
public final class CertificateCheck {
  private static final Verdict VALID = new Valid();

  /** Sentinels in place of a batch index: already verified, and certainly invalid. */
  private static final int KNOWN = -1;

  private static final int BAD = -2;

  private final Committee committee;
  private final SignatureVerifier verifier;
  private final SignatureBatch batch;
  private final SignatureIdentity signatureIdentity = new SignatureIdentity();
  private final LeafHash leafHash = new LeafHash();
  private final MerklePath merklePath = new MerklePath();
  private final MutableDirectBuffer leafBuffer = Buffers.of(new byte[Digest.BYTES]);
  private final MutableDirectBuffer pathBuffer = Buffers.of(new byte[MerklePath.BYTES_MAX]);

  /** The signed body for the current leaf. */
  private final byte[] rootBody = new byte[RootBody.BYTES];

  private final MutableDirectBuffer rootBodyBuffer = Buffers.of(rootBody);
  private final @Nullable VerifiedSignatures signatureCache;

  /**
   * Merkle trees whose root signature is in {@link #signatureCache} and from which more than one
   * leaf has been seen.
   */
  private final @Nullable VerifiedTreeCache trees;

  /** The batch index of each signature, by its key in {@link #signatureCache}. */
  private final Map<Digest, Integer> entries = new HashMap<>();

  /** The checker of the earlier epoch that was used last; histories are sorted by epoch. */
  private @Nullable CertificateCheck earlier;

  public CertificateCheck(Committee committee, SignatureVerifier verifier) {
    this(committee, verifier, null);
  }

  /**
   * Creates a checker with an optional signature cache.
   *
   * @param signatureCache the cache of signatures that need not be verified again, or null to
   *     verify every signature
   */
  public CertificateCheck(
      Committee committee,
      SignatureVerifier verifier,
      @Nullable VerifiedSignatures signatureCache) {
    this(committee, verifier, signatureCache, 0);
  }

  /**
   * Creates a checker that can verify signatures ahead of time in batches.
   *
   * @param signatureCache the signature cache; {@link #readAhead} has no benefit without one
   * @param signaturesAhead the number of signatures that {@link #readAhead} verifies per batch
   */
  public CertificateCheck(
      Committee committee,
      SignatureVerifier verifier,
      @Nullable VerifiedSignatures signatureCache,
      int signaturesAhead) {
    this.committee = committee;
    this.verifier = verifier;
    this.signatureCache = signatureCache;
    trees = signatureCache != null && Buffers.hasUnsafe() ? new VerifiedTreeCache() : null;
    batch = new SignatureBatch(Math.max(signaturesAhead, committee.members().size() + 1));
  }

  /** Returns the committee that signatures are verified against. */
  public Committee committee() {
    return committee;
  }

  /** Returns the underlying signature verifier. */
  public SignatureVerifier verifier() {
    return verifier;
  }

  /**
   * Verifies a certificate. A single invalid vote rejects it, regardless of how many valid votes it
   * has. The rules are applied in this order, each with its error code:
   *
   * <ol>
   *   <li>The certificate belongs to this epoch: WRONG_EPOCH.
   *   <li>Each vote is from a member (UNKNOWN_AUTHORITY) whose index is greater than that of the
   *       previous vote (VOTES_OUT_OF_ORDER).
   *   <li>The voting power reaches the quorum: TOO_FEW_VOTES.
   *   <li>A withdrawal's quorum proof and expiry are correct: MALFORMED.
   *   <li>Each vote's Merkle path and root signature verify: BAD_VOTE.
   *   <li>The payer's signature verifies: BAD_SIGNATURE.
   *   <li>The order satisfies {@link OrderRules}: the code of the violated rule.
   * </ol>
   */
  public Verdict check(Certificate certificate) {
    Verdict wellMade = checkVoters(certificate);
    if (!wellMade.isValid()) {
      return wellMade;
    }
    if (certificate instanceof WithdrawalCertificate withdrawal
        && !hasConsistentMetadata(withdrawal)) {
      return refused(ErrorCode.MALFORMED, 0);
    }
    Verdict signed = checkSignatures(certificate);
    return signed.isValid() ? checkRules(certificate.order()) : signed;
  }

  /**
   * Verifies a certificate of this or an earlier epoch, with the committee of its own epoch. Use it
   * for history and for your own records. A certificate of an earlier epoch does not prove a new
   * payment, because that epoch's keys may have leaked since.
   */
  public Verdict checkAnyEpoch(Certificate certificate) {
    Committee signers = committee.chain().of(certificate.epoch());
    if (signers == null || signers.epoch() == committee.epoch()) {
      return check(certificate);
    }
    CertificateCheck check = earlier;
    if (check == null || check.committee.epoch() != signers.epoch()) {
      check = new CertificateCheck(signers, verifier, signatureCache);
      earlier = check;
    }
    return check.check(certificate);
  }

  private Verdict checkRules(Order order) {
    ErrorCode refusal = OrderRules.refusalOfCertificate(committee, order);
    if (refusal == null) {
      return VALID;
    }
    boolean isOfToken = refusal == ErrorCode.UNKNOWN_TOKEN;
    return refused(refusal, isOfToken ? Integer.toUnsignedLong(order.token()) : 0);
  }

  /**
   * Queues the signature of an order that will be checked soon. Queued signatures are verified as a
   * batch and cached if valid, so the later check, which reports any error, does not verify them
   * again. This helps with verifiers that are faster in batches.
   */
  public void readAhead(Order order) {
    verifyAheadUnlessRoomFor(1);
    addOrder(order);
  }

  /** Queues all signatures of a certificate, as {@link #readAhead(Order)} does for an order. */
  public void readAhead(Certificate certificate) {
    List<SignedLeaf> votes = certificate.votes();
    if (votes.size() > committee.members().size() || certificate.epoch() != committee.epoch()) {
      return;
    }
    verifyAheadUnlessRoomFor(votes.size() + 1);
    Digest orderDigest = certificate.order().digest();
    for (SignedLeaf vote : votes) {
      addLeaf(Domain.VOTE_ROOT, orderDigest, vote);
    }
    addOrder(certificate.order());
  }

  private void verifyAheadUnlessRoomFor(int signatures) {
    if (batch.size() + signatures > batch.capacity()) {
      verifyAhead();
    }
  }

  /** Verifies the signatures queued by {@link #readAhead}. Call this before the next check. */
  public void verifyAhead() {
    verify();
    clear();
  }

  /** Verifies the payer's signature of an order. */
  public Verdict checkOrder(Order order) {
    clear();
    int entry = addOrder(order);
    verify();
    return isValid(entry) ? VALID : refused(ErrorCode.BAD_SIGNATURE, 0);
  }

  /** Verifies one authority's vote for the order with this digest. */
  public Verdict checkVote(Digest orderDigest, SignedLeaf vote) {
    return checkLeaf(Domain.VOTE_ROOT, orderDigest, vote);
  }

  /** Verifies one authority's acknowledgement of the order with this digest. */
  public Verdict checkAcknowledgement(Digest orderDigest, SignedLeaf acknowledgement) {
    Digest leaf = leafHash.acknowledgement(orderDigest);
    return checkLeaf(Domain.ACKNOWLEDGEMENT_ROOT, leaf, acknowledgement);
  }

  /** Verifies one authority's signature over a complete encoded AccountInfo document. */
  public Verdict checkAccountInfo(byte[] document, SignedLeaf seal) {
    return checkLeaf(Domain.ACCOUNT_INFO_ROOT, leafHash.accountInfo(document), seal);
  }

  private Verdict checkVoters(Certificate certificate) {
    if (certificate.epoch() != committee.epoch()) {
      return refused(ErrorCode.WRONG_EPOCH, committee.epoch());
    }
    List<SignedLeaf> votes = certificate.votes();
    int before = -1;
    for (SignedLeaf vote : votes) {
      int authority = vote.authority();
      if (committee.member(authority) == null) {
        return refused(ErrorCode.UNKNOWN_AUTHORITY, authority);
      }
      if (authority <= before) {
        return refused(ErrorCode.VOTES_OUT_OF_ORDER, authority);
      }
      before = authority;
    }
    long power = CertificateAssembler.power(committee, votes);
    return power >= committee.quorum()
        ? VALID
        : refused(ErrorCode.TOO_FEW_VOTES, committee.quorum() - power);
  }

  private boolean hasConsistentMetadata(WithdrawalCertificate certificate) {
    QuorumProof proof = certificate.quorumProof();
    return proof.votingPower() == CertificateAssembler.power(committee, certificate.votes())
        && proof.quorum() == committee.quorum()
        && certificate.expiresAtMicros() == certificate.order().expiryMicros();
  }

  private Verdict checkSignatures(Certificate certificate) {
    Digest orderDigest = certificate.order().digest();
    List<SignedLeaf> votes = certificate.votes();
    int[] entries = new int[votes.size()];
    clear();
    for (int i = 0; i < entries.length; i++) {
      entries[i] = addLeaf(Domain.VOTE_ROOT, orderDigest, votes.get(i));
      if (entries[i] == BAD) {
        return refused(ErrorCode.BAD_VOTE, votes.get(i).authority());
      }
    }
    int order = addOrder(certificate.order());
    verify();
    for (int i = 0; i < entries.length; i++) {
      if (!isValid(entries[i])) {
        return refused(ErrorCode.BAD_VOTE, votes.get(i).authority());
      }
    }
    return isValid(order) ? VALID : refused(ErrorCode.BAD_SIGNATURE, 0);
  }

  private Verdict checkLeaf(Domain domain, Digest leaf, SignedLeaf signed) {
    if (committee.member(signed.authority()) == null) {
      return refused(ErrorCode.UNKNOWN_AUTHORITY, signed.authority());
    }
    clear();
    int entry = addLeaf(domain, leaf, signed);
    verify();
    return isValid(entry) ? VALID : refused(ErrorCode.BAD_VOTE, signed.authority());
  }

  private void clear() {
    batch.clear();
    entries.clear();
  }

  private void verify() {
    if (batch.size() == 0) {
      return;
    }
    verifier.verify(batch);
    if (signatureCache != null) {
      entries.forEach(this::remember);
    }
  }

  private void remember(Digest identity, int entry) {
    if (signatureCache != null && batch.isValid(entry)) {
      signatureCache.add(identity);
    }
  }

  private boolean isValid(int entry) {
    return entry == KNOWN || (entry != BAD && batch.isValid(entry));
  }

  /**
   * Adds the leaf's root signature to the batch and returns its index. Returns {@link #KNOWN} if
   * the leaf is under an already verified root, and {@link #BAD} if the path is invalid or the
   * signer is not a member.
   */
  private int addLeaf(Domain domain, Digest leaf, SignedLeaf signed) {
    @Nullable AuthorityMember member = committee.member(signed.authority());
    if (member == null) {
      return BAD;
    }
    leaf.copyTo(leafBuffer, 0);
    signed.path().copyTo(pathBuffer, 0);
    if (trees != null && trees.has(domain, leafBuffer, signed, pathBuffer)) {
      return KNOWN;
    }
    if (!computeRoot(signed)) {
      return BAD;
    }
    int entry = add(member.key(), signed.rootSignature(), domain, rootBody, RootBody.BYTES);
    if (entry == KNOWN && trees != null) {
      trees.add(domain, leafBuffer, signed, pathBuffer, rootBodyBuffer);
    }
    return entry;
  }

  /** Computes the Merkle root from the leaf and path in the scratch buffers. */
  private boolean computeRoot(SignedLeaf signed) {
    RootBody.putLeafCount(rootBodyBuffer, 0, signed.leafCount());
    return merklePath.computeRoot(
        leafBuffer,
        0,
        signed.leafIndex(),
        signed.leafCount(),
        pathBuffer,
        0,
        signed.path().length(),
        rootBodyBuffer,
        RootBody.ROOT_OFFSET);
  }

  private int addOrder(Order order) {
    byte[] body = order.signedBody();
    return add(order.payer(), order.signature(), Order.domain(order.kind()), body, body.length);
  }

  /** Adds a signature to the batch and returns its index, or {@link #KNOWN} if it is cached. */
  private int add(PublicKey key, Signature signature, Domain domain, byte[] body, int bodyBytes) {
    byte[] prefix = committee.signingContext().prefix(domain);
    if (signatureCache != null) {
      Digest identity = signatureIdentity.of(key, signature, prefix, body, bodyBytes);
      if (signatureCache.contains(identity)) {
        return KNOWN;
      }
      Integer before = entries.putIfAbsent(identity, batch.size());
      if (before != null) {
        return before;
      }
    }
    return batch.add(
        Buffers.of(key.toBytes()),
        0,
        Buffers.of(signature.toBytes()),
        0,
        prefix,
        Buffers.of(body),
        0,
        bodyBytes);
  }

  private static Verdict refused(ErrorCode code, long detail) {
    return new Refused(code, detail);
  }
}

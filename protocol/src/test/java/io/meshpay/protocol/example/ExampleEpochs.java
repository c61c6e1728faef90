package io.meshpay.protocol.example;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.LeafHash;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Continues {@link Example} through two committee changes and a thaw. */
public final class ExampleEpochs {
  public static final Digest BALLOT = digest(0xba);

  /** The same four members with fresh keys. */
  public static final Committee SECOND = sealed(draft(Example.COMMITTEE, 0x02), 0, 1, 2);

  /** Five members with voting powers 2, 1, 1, 1, 1; a revoked and a new gateway; a new token. */
  public static final Committee THIRD = sealed(thirdDraft(), 1, 2, 3);

  /** Alice pays Bob 12.51 USD under the number of {@link Example#TRANSFER}. */
  public static final TransferOrder CONFLICTING = Example.transfer(0, 1_251);

  public static final ThawOrder THAW =
      ThawOrder.sign(ExampleKeys.ALICE, Example.CONTEXT, List.of(CONFLICTING, Example.TRANSFER));

  private ExampleEpochs() {}

  /** Returns an authority's key. Its seed is 01, 02 ... in epoch 1, 11, 12 ... in epoch 2. */
  public static SigningKey key(long epoch, int authority) {
    return ExampleKeys.key(0x10 * Math.toIntExact(epoch - 1) + authority + 1);
  }

  /** Returns an unsealed successor with fresh keys, whose opening digest repeats one byte. */
  public static Committee draft(Committee previous, int opening) {
    return previous.successor(
        digest(opening),
        members(previous.epoch() + 1, 1, 1, 1, 1),
        previous.gateways(),
        previous.retiredGateways(),
        previous.tokens());
  }

  private static Committee thirdDraft() {
    List<GatewayMember> gateways = new ArrayList<>(SECOND.gateways());
    gateways.add(
        new GatewayMember(
            "gateway-2", ExampleKeys.key(0xf2).publicKey(), new Endpoint("127.0.0.1", 7101)));
    List<Token> tokens = new ArrayList<>(Example.TOKENS);
    tokens.add(new Token(3, "EUR", 2));
    return SECOND.successor(digest(0x03), members(3, 2, 1, 1, 1, 1), gateways, Set.of(0), tokens);
  }

  private static List<AuthorityMember> members(long epoch, long... powers) {
    return IntStream.range(0, powers.length)
        .mapToObj(i ->
            new AuthorityMember(
                "authority-" + (i + 1),
                key(epoch, i).publicKey(),
                new Endpoint("127.0.0.1", 7001 + 10 * i),
                powers[i]))
        .toList();
  }

  /** Returns the link to a draft, with the seals of these authorities of the previous epoch. */
  public static CommitteeLink link(Committee draft, int... authorities) {
    byte[] message = CommitteeLink.sealMessage(draft, BALLOT);
    return CommitteeLink.of(
        draft,
        BALLOT,
        IntStream.of(authorities)
            .mapToObj(
                each -> new CommitteeLink.Seal(each, key(draft.epoch() - 1, each).sign(message)))
            .toList());
  }

  private static Committee sealed(Committee draft, int... authorities) {
    Committee previous = draft.epoch() == 2 ? Example.COMMITTEE : SECOND;
    try {
      return previous.chain().extend(link(draft, authorities), SignatureVerifiers.best()).current();
    } catch (InvalidLinkException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns a certificate with individually signed votes. */
  public static Certificate certificate(Committee committee, Order order, int... authorities) {
    return Certificate.of(
        committee,
        order,
        leaves(committee, Domain.VOTE_ROOT, order.digest(), authorities),
        Example.NOW_MICROS);
  }

  /** Returns the proof that {@link #THAW} is final in epoch 2. */
  public static ThawCertificate acknowledgedThaw() {
    Digest leaf = new LeafHash().acknowledgement(THAW.digest());
    return new ThawCertificate(
        SECOND.epoch(), THAW, leaves(SECOND, Domain.ACKNOWLEDGEMENT_ROOT, leaf, 0, 1, 2));
  }

  private static List<SignedLeaf> leaves(
      Committee committee, Domain domain, Digest leaf, int... authorities) {
    return IntStream.of(authorities)
        .mapToObj(each ->
            SignedLeaf.sign(
                    key(committee.epoch(), each),
                    committee.signingContext(),
                    domain,
                    each,
                    List.of(leaf))
                .getFirst())
        .toList();
  }

  private static Digest digest(int repeated) {
    byte[] bytes = new byte[Digest.BYTES];
    Arrays.fill(bytes, (byte) repeated);
    return Digest.of(bytes);
  }
}

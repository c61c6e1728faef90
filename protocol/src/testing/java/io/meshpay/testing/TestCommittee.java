package io.meshpay.testing;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.certificate.LeafHash;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Test fixture: a committee with all its private keys, and factories for signed orders, votes and
 * certificates. Its endpoints are placeholders unless the test supplies the ports of running
 * authorities.
 */
public final class TestCommittee {
  /** The id of the first token, which has two decimals. */
  public static final int USD = 1;

  /** The id of the second token. */
  public static final int BEANS = 2;

  /** The default timestamp of orders. */
  public static final long NOW_MICROS = 1_800_000_000_000_000L;

  private static final int UNUSED_PORT = 1;

  /** Deriving a key pair takes many times as long as signing with it. */
  private static final Map<Integer, SigningKey> DERIVED_KEYS = new ConcurrentHashMap<>();

  private final List<SigningKey> keys;
  private final Committee committee;

  /** Wraps a committee and the keys of its first members. */
  public TestCommittee(List<SigningKey> keys, Committee committee) {
    this.keys = keys;
    this.committee = committee;
  }

  /** Returns a committee with these voting powers, in epoch 1, without opening balances. */
  public static TestCommittee of(long... powers) {
    List<SigningKey> keys = new ArrayList<>();
    List<AuthorityMember> members = new ArrayList<>();
    for (int i = 0; i < powers.length; i++) {
      SigningKey key = key(100 + i);
      keys.add(key);
      members.add(
          new AuthorityMember(
              "authority-" + (i + 1), key.publicKey(), endpoint(UNUSED_PORT), powers[i]));
    }
    Digest genesis = Digest.of(new byte[Digest.BYTES]);
    List<Token> tokens = List.of(new Token(USD, "USD", 2), new Token(BEANS, "BEANS", 0));
    return new TestCommittee(keys, new Committee(1, genesis, members, List.of(), tokens));
  }

  /** Returns a committee whose members have voting power 1 and these loopback ports. */
  public static TestCommittee atPorts(int... ports) {
    return of(LongStream.generate(() -> 1).limit(ports.length).toArray()).movedTo(ports);
  }

  private static Endpoint endpoint(int port) {
    return new Endpoint("127.0.0.1", port);
  }

  /** Returns the same committee with other ports. */
  public TestCommittee movedTo(int... ports) {
    List<AuthorityMember> members = new ArrayList<>();
    for (AuthorityMember member : committee.members()) {
      members.add(
          new AuthorityMember(
              member.name(), member.key(), endpoint(ports[members.size()]), member.votingPower()));
    }
    return with(committee.epoch(), committee.genesisDigest(), members);
  }

  /** Returns the same committee with these gateways. */
  public TestCommittee withGateways(PublicKey... accounts) {
    List<GatewayMember> gateways = new ArrayList<>();
    for (PublicKey account : accounts) {
      gateways.add(new GatewayMember("gateway-" + (gateways.size() + 1), account));
    }
    return new TestCommittee(
        keys,
        new Committee(
            committee.epoch(),
            committee.genesisDigest(),
            committee.members(),
            gateways,
            committee.tokens()));
  }

  /** Returns the same genesis committee with unfreezing enabled. */
  public TestCommittee withEpochs() {
    return new TestCommittee(keys, committee.withEpochs());
  }

  /** Returns the next committee of the chain: the same members with fresh keys. */
  public TestCommittee next() {
    return next(committee.gateways(), committee.retiredGateways(), committee.tokens());
  }

  /** Returns the next committee of the chain, with fresh keys and these gateways and tokens. */
  public TestCommittee next(
      List<GatewayMember> gateways, Set<Integer> retired, List<Token> tokens) {
    List<SigningKey> nextKeys = new ArrayList<>();
    List<AuthorityMember> members = new ArrayList<>();
    for (AuthorityMember member : committee.members()) {
      SigningKey key = key(100 + Math.toIntExact(committee.epoch() * size()) + members.size());
      nextKeys.add(key);
      members.add(
          new AuthorityMember(
              member.name(), key.publicKey(), member.endpoint(), member.votingPower()));
    }
    Committee draft = committee.successor(committee.id(), members, gateways, retired, tokens);
    try {
      CommitteeLink link = link(draft, IntStream.range(0, size()).toArray());
      return new TestCommittee(
          nextKeys, committee.chain().extend(link, SignatureVerifiers.ready()).current());
    } catch (InvalidLinkException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns a link to a draft of the next committee, with the seals of these authorities. */
  public CommitteeLink link(Committee draft, int... authorities) {
    byte[] message = CommitteeLink.sealMessage(draft, committee.id());
    return CommitteeLink.of(
        draft,
        committee.id(),
        IntStream.of(authorities)
            .mapToObj(each -> new CommitteeLink.Seal(each, memberKey(each).sign(message)))
            .toList());
  }

  /** Returns an unrelated genesis committee with the same members in another epoch. */
  public TestCommittee inEpoch(long epoch) {
    return with(epoch, committee.genesisDigest(), committee.members());
  }

  /** Returns the same committee with these opening balances. */
  public TestCommittee openedWith(Genesis genesis) {
    return with(committee.epoch(), genesis.digest(), committee.members());
  }

  private TestCommittee with(long epoch, Digest genesis, List<AuthorityMember> members) {
    return new TestCommittee(
        keys, new Committee(epoch, genesis, members, committee.gateways(), committee.tokens()));
  }

  /** Returns the deterministic key with this number. Numbers from 100 up are the members' keys. */
  public static SigningKey key(int number) {
    return DERIVED_KEYS.computeIfAbsent(number, TestCommittee::deriveKey);
  }

  private static SigningKey deriveKey(int number) {
    byte[] seed = new byte[SigningKey.SEED_BYTES];
    seed[0] = (byte) number;
    seed[1] = (byte) (number >> 8);
    return SigningKey.fromSeed(seed);
  }

  public Committee committee() {
    return committee;
  }

  public SigningContext context() {
    return committee.signingContext();
  }

  /** Returns the number of members. */
  public int size() {
    return keys.size();
  }

  /** Returns a member's signing key. */
  public SigningKey memberKey(int authority) {
    return keys.get(authority);
  }

  /** Returns a new certificate verifier for this committee. */
  public CertificateCheck certificateCheck() {
    return new CertificateCheck(committee, SignatureVerifiers.best());
  }

  /** Returns a signed transfer in the first token. */
  public TransferOrder order(Signer sender, PublicKey recipient, long amount, long number) {
    return order(sender, recipient, USD, amount, number, NOW_MICROS);
  }

  /** Returns a signed transfer with the given token and timestamp. */
  public TransferOrder order(
      Signer sender,
      PublicKey recipient,
      int token,
      long amount,
      long number,
      long timestampMicros) {
    return TransferOrder.sign(
        sender,
        context(),
        new UUID(number, amount),
        recipient,
        token,
        amount,
        number,
        timestampMicros);
  }

  /** Returns a member's vote. */
  public SignedLeaf vote(int authority, Digest orderDigest) {
    return sign(authority, Domain.VOTE_ROOT, orderDigest);
  }

  /** Returns a vote signed as a batch of one, with any key. */
  public static SignedLeaf vote(
      Signer signer, SigningContext context, int authority, Digest orderDigest) {
    return SignedLeaf.sign(signer, context, Domain.VOTE_ROOT, authority, List.of(orderDigest))
        .getFirst();
  }

  /** Returns a member's acknowledgement. */
  public SignedLeaf acknowledgement(int authority, Digest orderDigest) {
    return sign(
        authority, Domain.ACKNOWLEDGEMENT_ROOT, new LeafHash().acknowledgement(orderDigest));
  }

  /** Returns a member's signature of an AccountInfo document. */
  public SignedLeaf seal(int authority, AccountInfo info) {
    return sign(authority, Domain.ACCOUNT_INFO_ROOT, new LeafHash().accountInfo(info.toBytes()));
  }

  private SignedLeaf sign(int authority, Domain domain, Digest leaf) {
    // Sign in a batch of two, so that the Merkle path is not empty.
    Digest other = Digest.of(new byte[Digest.BYTES]);
    return SignedLeaf.sign(keys.get(authority), context(), domain, authority, List.of(other, leaf))
        .get(1);
  }

  /** Returns a signed withdrawal in the first token that expires after an hour. */
  public WithdrawalOrder withdrawal(Signer sender, long amount, long number) {
    return WithdrawalOrder.sign(
        sender,
        context(),
        new UUID(number, amount),
        USD,
        amount,
        number,
        NOW_MICROS,
        NOW_MICROS + TimeUnit.HOURS.toMicros(1),
        "IBAN DE02 1203 0000 0000 2020 51");
  }

  /** Returns a withdrawal certificate with the votes of these members. */
  public WithdrawalCertificate certificate(WithdrawalOrder order, int... authorities) {
    Digest digest = order.digest();
    List<SignedLeaf> votes = Arrays.stream(authorities).mapToObj(i -> vote(i, digest)).toList();
    return (WithdrawalCertificate) Certificate.of(committee, order, votes, NOW_MICROS);
  }

  /** Returns a transfer certificate with the votes of these members, in the given order. */
  public TransferCertificate certificate(TransferOrder order, int... authorities) {
    Digest digest = order.digest();
    List<SignedLeaf> votes = Arrays.stream(authorities).mapToObj(i -> vote(i, digest)).toList();
    return new TransferCertificate(committee.epoch(), order, votes);
  }
}

package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.meshpay.client.MeshPay;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ChainRequest;
import io.meshpay.protocol.message.ChainResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.message.WithdrawalRequest;
import io.meshpay.protocol.message.WithdrawalResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.TestCommittee;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Payers that talk only to the members that a test names, so that any other member must learn of a
 * payment from its peers.
 */
final class SelectivePayers {
  private static final int TOKEN = 1;

  private final TestSite site;
  private final Committee committee;

  /** Payer k is in shard k mod S for S = 2, 3 and 6. */
  private final List<SigningKey> payers = new ArrayList<>();

  private final long[] numbers = new long[6];

  /** Funds the payers from the site's first wallet. */
  SelectivePayers(TestSite site) throws Exception {
    this.site = site;
    committee = site.committee();
    ShardMap map = ShardMap.of(committee, numbers.length);
    for (int number = 10; payers.size() < numbers.length; number++) {
      if (map.shardOf(TestCommittee.key(number).publicKey()) == payers.size()) {
        payers.add(TestCommittee.key(number));
      }
    }
    try (MeshPay wallet = site.open(1)) {
      for (SigningKey payer : payers) {
        var _ = wallet.pay(Address.format(payer.publicKey()), "100 USD");
      }
    }
    site.awaitEqualDigests();
  }

  /** Returns a payer's next order, which pays the following payer. */
  TransferOrder order(int payer, long amount) {
    return TransferOrder.sign(
        payers.get(payer),
        committee.signingContext(),
        UUID.randomUUID(),
        payers.get((payer + 1) % payers.size()).publicKey(),
        TOKEN,
        amount,
        numbers[payer],
        InstantSource.system().millis() * 1_000);
  }

  /** Pays once from each payer, through these members only. */
  void payRound(int... quorum) {
    for (int payer = 0; payer < payers.size(); payer++) {
      TransferOrder order = order(payer, payer + 1);
      List<SignedLeaf> votes = new ArrayList<>();
      for (int member : quorum) {
        votes.add(
            await(member, new TransferRequest(1, committee.epoch(), order), TransferResponse.class)
                .vote());
      }
      confirm(new ConfirmationRequest(2, Certificate.of(committee, order, votes, 0)), quorum);
      numbers[payer]++;
    }
  }

  /** Withdraws from payers 1 and 2. The gateway settles the first and voids the second. */
  void withdrawRound(int... quorum) throws Exception {
    SigningKey gateway = TestSite.key(site.files().gatewayWallet(1));
    for (int payer = 1; payer <= 2; payer++) {
      WithdrawalRequest request = withdrawal(payer, 50);
      List<SignedLeaf> votes = new ArrayList<>();
      for (int member : quorum) {
        votes.add(await(member, request, WithdrawalResponse.class).vote());
      }
      WithdrawalCertificate certificate =
          (WithdrawalCertificate) Certificate.of(committee, request.order(), votes, 0);
      confirm(new ConfirmationRequest(2, certificate), quorum);
      Outcome outcome = payer == 1 ? Outcome.SETTLED : Outcome.VOIDED;
      confirm(
          Settlement.sign(gateway, committee.signingContext(), 0, outcome, certificate, 1), quorum);
      numbers[payer]++;
    }
  }

  private void confirm(Message.Request request, int... quorum) {
    for (int member : quorum) {
      var _ = await(member, request, ConfirmationResponse.class);
    }
  }

  /** Pays once from each payer, by a chain that starts at a member. */
  void payRoundByChain(int member) {
    for (int payer = 0; payer < payers.size(); payer++) {
      ChainRequest request = new ChainRequest(3, committee.epoch(), order(payer, 1), List.of());
      assertEquals(3, await(member, request, ChainResponse.class).acknowledgements().size());
      numbers[payer]++;
    }
  }

  /** Waits until a member refuses a payer's withdrawal, which is too large to get a vote. */
  void awaitWithdrawalRefusal(int member, int payer, ErrorCode code) {
    awaitRefusal(member, withdrawal(payer, 1_000_000), code);
  }

  private WithdrawalRequest withdrawal(int payer, long amount) {
    long nowMicros = InstantSource.system().millis() * 1_000;
    WithdrawalOrder order =
        WithdrawalOrder.sign(
            payers.get(payer),
            committee.signingContext(),
            UUID.randomUUID(),
            TOKEN,
            amount,
            numbers[payer],
            nowMicros,
            nowMicros + TimeUnit.HOURS.toMicros(1),
            "DE00");
    return new WithdrawalRequest(4, committee.epoch(), order);
  }

  void awaitRefusal(int member, Message.Request request, ErrorCode code) {
    Poll.until(
        () -> assertInstanceOf(ErrorMessage.class, running(member).ask(request)).code(),
        code::equals);
  }

  /** Repeats a request until it succeeds. */
  <T> T await(int member, Message.Request request, Class<T> type) {
    return running(member).askUntil(type, request);
  }

  /** Returns the first machine of a member that is running. */
  private Server running(int member) {
    return site.machines(member).stream().filter(Server::isStarted).findFirst().orElseThrow();
  }
}

package io.meshpay.authority.peer.equivocation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.peer.sync.FakePeerEnvironment;
import io.meshpay.authority.peer.sync.FakePeerEnvironment.Sent;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Gossip;
import io.meshpay.protocol.message.GossipItem.CertificateItem;
import io.meshpay.protocol.message.GossipItem.EquivocationProof;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.GossipDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests equivocation detection on one of four authorities, with scripted local votes and peer
 * responses.
 */
@Tag("slow")
final class EquivocationDetectorTest {
  private static final long LOOK = 250_000;
  private static final SigningKey PAYER = TestCommittee.key(1);
  private static final PublicKey PAYEE = TestCommittee.key(2).publicKey();

  private final TestCommittee committee = TestCommittee.of(1, 1, 1, 1).withEpochs();
  private final TransferOrder order = order(PAYER, 1);
  private final TransferOrder other = order(PAYER, 2);
  private final FakePeerEnvironment around = new FakePeerEnvironment();
  private final List<Order> pending = new ArrayList<>();
  private final Map<PublicKey, Long> nextNumbers = new HashMap<>();
  private List<TransferOrder> favourites = List.of();
  private boolean isThawed;
  private boolean isAnybodyHeard = true;
  private final EquivocationDetector watch =
      new EquivocationDetector(
          committee.committee(),
          0,
          SignatureVerifiers.best(),
          new Own(),
          LOOK,
          authority -> isAnybodyHeard,
          around);

  @BeforeEach
  void start() {
    watch.start();
  }

  private TransferOrder order(SigningKey payer, long amount) {
    return committee.order(payer, PAYEE, 1, amount, 0, amount);
  }

  private final class Own implements LocalVotes {
    @Override
    public void scan(Consumer<Scan> use) {
      use.accept(new Scan(List.copyOf(pending), List.of()));
    }

    @Override
    public void nextSequenceNumbers(List<PublicKey> accounts, Consumer<List<Long>> use) {
      use.accept(accounts.stream().map(each -> nextNumbers.getOrDefault(each, 0L)).toList());
    }

    @Override
    public void thawed(List<Equivocation.Pair> conflicts, Consumer<List<Equivocation.Pair>> use) {
      use.accept(isThawed ? conflicts : List.of());
    }

    @Override
    public void prefer(Collection<TransferOrder> orders) {
      favourites = List.copyOf(orders);
    }
  }

  private void pass(long seconds) {
    long end = around.nowMicros + TimeUnit.SECONDS.toMicros(seconds);
    while (around.nowMicros < end) {
      around.nowMicros = watch.wakeAtMicros();
      watch.onTime();
    }
  }

  private <T> List<T> sent(int authority, Class<T> kind) {
    return around.sent.stream()
        .filter(each -> each.authority() == authority)
        .map(Sent::message)
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  private void answer(int authority, Order voted) {
    AccountInfoRequest request =
        sent(authority, AccountInfoRequest.class).stream()
            .filter(each -> each.account().equals(PAYER.publicKey()))
            .toList()
            .getLast();
    AccountInfo info = new AccountInfo(request.requestId(), request.account(), 0, List.of(), voted);
    watch.onResponse(authority, new AccountInfoResponse(committee.seal(authority, info), info));
  }

  private void tell(Order first, Order second) {
    watch.onGossip(new Gossip(1, 1, List.of(new EquivocationProof(first, second))));
  }

  private long count(GossipResult result) {
    return watch.view().gossip().getOrDefault(result, 0L);
  }

  @Test
  void doesNotQueryCompletedPayment() {
    pending.add(order);
    pass(2);
    pending.clear();
    nextNumbers.put(PAYER.publicKey(), 1L);
    pass(60);
    assertEquals(List.of(), around.sent);
  }

  @Test
  void queriesPeersAboutStuckOrderWithBackoff() {
    pending.add(order);
    pass(5);
    for (int authority = 1; authority < 4; authority++) {
      assertEquals(1, sent(authority, AccountInfoRequest.class).size());
    }
    pass(24 * 3600);
    int questions = sent(1, AccountInfoRequest.class).size();
    assertTrue(questions > 24 && questions < 24 + 12, questions + " questions in a day");
    assertEquals(List.of(), watch.known());
  }

  @Test
  void gossipsProofWhenPeerReportsConflictingOrder() {
    pending.add(order);
    pass(5);
    answer(1, order);
    assertEquals(List.of(), watch.known());
    answer(2, other);
    assertEquals(Equivocation.Pair.of(order, other), watch.known().getFirst().orders());
    pass(1);
    for (int authority = 1; authority < 4; authority++) {
      Gossip told = sent(authority, Gossip.class).getFirst();
      assertEquals(List.of(new EquivocationProof(order, other)), told.items());
    }
    assertEquals(List.of(), favourites, "it has voted itself");
  }

  @Test
  void ignoresOrderNotSignedByPayer() {
    pending.add(order);
    pass(5);
    answer(1, other.withSignature(order.signature()));
    answer(2, committee.order(PAYER, PAYEE, 2, 1));
    answer(3, order(TestCommittee.key(3), 2));
    assertEquals(List.of(), watch.known());
  }

  @Test
  void undecidedAuthorityPrefersOrderClosestToQuorum() {
    tell(order, other);
    pass(1);
    answer(1, other);
    assertEquals(List.of(other), favourites);
    answer(2, order);
    assertEquals(List.of(order), favourites, "the earlier one of equals");
    answer(3, other);
    assertEquals(List.of(other), favourites);
    nextNumbers.put(PAYER.publicKey(), 1L);
    pass(70);
    assertEquals(List.of(), favourites);
  }

  @Test
  void acceptsOnlyValidGossipProofs() {
    tell(order, order);
    tell(order, order(TestCommittee.key(3), 2));
    assertEquals(2, count(GossipResult.NO_CONFLICT));
    tell(order, other.withSignature(order.signature()));
    assertEquals(1, count(GossipResult.BAD_SIGNATURE));
    watch.onGossip(new Gossip(2, 1, List.of(new EquivocationProof(order, other))));
    assertEquals(1, count(GossipResult.WRONG_EPOCH));
    watch.onGossip(
        new Gossip(1, 1, List.of(new CertificateItem(committee.certificate(order, 0, 1, 2)))));
    assertEquals(1, count(GossipResult.CERTIFICATE));
    assertEquals(List.of(), watch.known());
    tell(order, other);
    tell(other, order);
    assertEquals(1, count(GossipResult.TAKEN));
    assertEquals(1, count(GossipResult.KNOWN));
    assertEquals(1, watch.known().size());
  }

  @Test
  void forgetsThawedAccountAndDoesNotLearnItAgain() {
    tell(order, other);
    pass(1);
    assertEquals(1, watch.known().size());
    isThawed = true;
    nextNumbers.put(PAYER.publicKey(), 2L);
    pass(1);
    assertEquals(List.of(), watch.known());
    around.sent.clear();
    tell(order, other);
    assertEquals(List.of(), watch.known());
    pass(10);
    assertEquals(List.of(), around.sent);
  }

  /** Anyone can generate any number of keys. */
  @Test
  void ignoresGossipForUnknownAccounts() {
    nextNumbers.put(PAYER.publicKey(), -1L);
    tell(order, other);
    assertEquals(1, count(GossipResult.UNREACHED));
    assertEquals(List.of(), watch.known());
    nextNumbers.put(PAYER.publicKey(), 3L);
    tell(committee.order(PAYER, PAYEE, 1, 4), committee.order(PAYER, PAYEE, 2, 4));
    assertEquals(2, count(GossipResult.UNREACHED));
    tell(committee.order(PAYER, PAYEE, 1, 3), committee.order(PAYER, PAYEE, 2, 3));
    assertEquals(1, count(GossipResult.TAKEN));
  }

  /** The payer returns, completes the stuck payment and then equivocates. */
  @Test
  void resetsBackoffForNextSequenceNumber() {
    pending.add(order);
    pass(3600);
    nextNumbers.put(PAYER.publicKey(), 1L);
    pending.set(0, committee.order(PAYER, PAYEE, 1, 1));
    int before = sent(1, AccountInfoRequest.class).size();
    pass(5);
    assertEquals(before + 1, sent(1, AccountInfoRequest.class).size());
  }

  @Test
  void gossipIsBounded() {
    int busy = 0;
    for (int payer = 0; payer < 2 * EquivocationProofStore.ACCOUNTS_MAX; payer++) {
      SigningKey key = TestCommittee.key(1000 + payer);
      tell(order(key, 1), order(key, 2));
      if (count(GossipResult.BUSY) > busy) {
        busy++;
        pass(1);
        tell(order(key, 1), order(key, 2));
      }
    }
    assertTrue(busy > 0);
    assertEquals(EquivocationProofStore.ACCOUNTS_MAX, watch.known().size());
    assertEquals(EquivocationProofStore.ACCOUNTS_MAX, count(GossipResult.FULL));
    pending.add(order);
    pass(60);
    answer(1, other);
    assertEquals(EquivocationProofStore.ACCOUNTS_MAX, watch.known().size());
    assertEquals(PAYER.publicKey(), watch.known().getLast().payer(), "it has found that itself");
  }

  @Test
  void countsDroppedGossip() {
    watch.dropped(0);
    assertEquals(0, count(GossipResult.BUSY));
    watch.dropped(3);
    assertEquals(3, count(GossipResult.BUSY));
  }

  @Test
  void stopsGossipToUnsupportingPeerUntilItReturns() {
    tell(order, other);
    pass(1);
    watch.onResponse(1, new ErrorMessage(0, ErrorCode.UNSUPPORTED, GossipDecoder.TEMPLATE_ID, 0));
    int before = sent(1, Gossip.class).size();
    pass(600);
    assertEquals(before, sent(1, Gossip.class).size());
    assertTrue(sent(2, Gossip.class).size() > 5);
    isAnybodyHeard = false;
    pass(1);
    isAnybodyHeard = true;
    pass(1);
    assertTrue(sent(1, Gossip.class).size() > before);
  }

  @Test
  void resumesFromStoredProofs() {
    Equivocation proof = new Equivocation(Equivocation.Pair.of(order, other), 5);
    TransferOrder unsigned = other.withSignature(order.signature());
    watch.resume(List.of(new Equivocation(Equivocation.Pair.of(order, unsigned), 4), proof));
    assertEquals(List.of(proof), watch.known());
  }
}

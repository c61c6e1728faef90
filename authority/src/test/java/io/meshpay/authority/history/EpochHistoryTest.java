package io.meshpay.authority.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.index.RoleFilter;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the history across epochs and thaws, on real journals and indexes. */
final class EpochHistoryTest {
  private static final long EPOCH_POSITIONS = 1L << 44;
  private static final int BYTES_MAX = 1 << 16;
  private static final SigningKey PAYER = TestCommittee.key(1);
  private static final PublicKey PAYEE = TestCommittee.key(2).publicKey();

  @TempDir Path temporary;
  private final List<TestCommittee> committees = new ArrayList<>();
  private final List<Map<PublicKey, Long>> openings = new ArrayList<>();
  private final Map<PublicKey, Long> accounts = new HashMap<>();
  private final Set<Long> incomplete = new HashSet<>();
  private final EpochHistory history = new EpochHistory(new Earlier());
  private Journal journal;
  private HistoryReader current;

  private final class Earlier implements EarlierEpochs {
    @Override
    public List<StoredJournal> journals(long index) {
      throw new AssertionError("only the scrubber lists journals");
    }

    @Override
    public void verifyOpening(long index) {
      throw new AssertionError("only the scrubber verifies openings");
    }

    @Override
    public long count() {
      return committees.size() - 1L;
    }

    @Override
    public long openingSequenceNumber(long index, PublicKey account) {
      return openings.get((int) index).getOrDefault(account, ABSENT);
    }

    @Override
    public @Nullable HistoryReader open(long index) throws IOException {
      return incomplete.contains(index)
          ? null
          : HistoryReader.openEnded(
              disk(index, "history"),
              disk(index, "journal"),
              null,
              identity(index),
              Executors.newSingleThreadExecutor());
    }
  }

  private FileDisk disk(long index, String name) throws IOException {
    return FileDisk.open(temporary.resolve(name + index));
  }

  private JournalIdentity identity(long index) {
    TestCommittee committee = committees.get((int) index);
    return new JournalIdentity(
        committee.committee().epoch(),
        committee.committee().id(),
        committee.memberKey(0).publicKey());
  }

  @BeforeEach
  void startGenesis() throws IOException {
    start(TestCommittee.of(1).withEpochs());
    openIndex();
  }

  private void start(TestCommittee committee) throws IOException {
    int index = committees.size();
    committees.add(committee);
    openings.add(Map.copyOf(accounts));
    journal =
        Journal.open(
            new JournalEnvironment(disk(index, "journal"), () -> 0, () -> 1, Runnable::run),
            identity(index),
            new JournalSettings(
                JournalSettings.SEGMENT_BYTES_MIN,
                JournalSettings.GROUP_BYTES_MIN,
                JournalSync.COMMIT),
            0);
  }

  private void openIndex() throws IOException {
    int index = committees.size() - 1;
    current =
        HistoryReader.open(
            disk(index, "history"),
            disk(index, "journal"),
            null,
            identity(index),
            journal,
            Executors.newSingleThreadExecutor());
  }

  private void nextEpoch() throws IOException {
    close();
    start(committees.getLast().next());
    openIndex();
  }

  @AfterEach
  void close() throws IOException {
    history.close();
    current.close();
    journal.close();
  }

  private TransferOrder order(long amount, long number) {
    return committees.getLast().order(PAYER, PAYEE, amount, number);
  }

  private ThawOrder thaw(TransferOrder... orders) {
    return ThawOrder.sign(PAYER, committees.getLast().context(), List.of(orders));
  }

  private void execute(Order... orders) throws IOException {
    TestCommittee committee = committees.getLast();
    for (Order order : orders) {
      byte[] bytes =
          Certificate.of(
                  committee.committee(), order, List.of(committee.vote(0, order.digest())), 0)
              .toBytes();
      journal.appendExecution(new UnsafeBuffer(bytes), 0, bytes.length);
      journal.commit();
      accounts.merge(order.payer(), order.sequenceNumber() + 1, Math::max);
      accounts.put(PAYEE, 0L);
    }
    assertFalse(current.feed());
  }

  private List<Order> sync(long first, int certificatesMax) throws IOException {
    return history.sent(current, PAYER.publicKey(), first, certificatesMax, BYTES_MAX).stream()
        .map(Certificate::order)
        .toList();
  }

  private PaymentPage page(PublicKey account, long before, int certificatesMax) throws IOException {
    return history.newest(current, account, RoleFilter.BOTH, before, certificatesMax, BYTES_MAX);
  }

  private List<ExecutedPayment> all(PublicKey account, int pageSize) throws IOException {
    List<ExecutedPayment> payments = new ArrayList<>();
    for (long before = Long.MAX_VALUE; before != 0; ) {
      PaymentPage page = page(account, before, pageSize);
      assertTrue(page.nextBeforePosition() < before);
      payments.addAll(page.payments());
      before = page.nextBeforePosition();
    }
    return payments;
  }

  private List<Order> oldestFirst(PublicKey account) throws IOException {
    return all(account, 2).reversed().stream().map(each -> each.certificate().order()).toList();
  }

  @Test
  void pagesThroughMoreEpochsThanReadersStayOpen() throws IOException {
    List<Long> positions = new ArrayList<>();
    for (int index = 0; index < EpochHistory.READERS_MAX + 3; index++) {
      if (index != 2) {
        execute(order(1, positions.size()), order(1, positions.size() + 1));
        positions.addAll(List.of(index * EPOCH_POSITIONS + 1, index * EPOCH_POSITIONS + 2));
      }
      nextEpoch();
    }
    for (int pageSize = 1; pageSize <= 3; pageSize++) {
      assertEquals(
          positions.reversed(),
          all(PAYEE, pageSize).stream().map(ExecutedPayment::position).toList());
    }
    for (int number = 0; number < positions.size(); number++) {
      assertEquals(order(1, number), sync(number, 5).getFirst());
    }
    assertEquals(List.of(), sync(positions.size(), 5));
    assertEquals(positions.getLast() + 1, page(PAYEE, Long.MAX_VALUE, 0).nextBeforePosition());
  }

  @Test
  void incompleteEpochIsUnavailableAndNeverSkipped() throws IOException {
    execute(order(1, 0));
    nextEpoch();
    execute(order(1, 1));
    nextEpoch();
    execute(order(1, 2));
    incomplete.add(1L);

    PaymentPage first = page(PAYEE, Long.MAX_VALUE, 10);
    assertEquals(1, first.payments().size());
    assertEquals(
        2 * EPOCH_POSITIONS,
        assertThrows(
                HistoryUnavailableException.class,
                () -> page(PAYEE, first.nextBeforePosition(), 10))
            .firstAvailable());
    assertEquals(
        2, assertThrows(HistoryUnavailableException.class, () -> sync(1, 5)).firstAvailable());
    assertEquals(List.of(order(1, 0)), sync(0, 5));
    assertEquals(List.of(order(1, 2)), sync(2, 5));
  }

  @Test
  void accountThatIsNotInTheOpeningHasNoEarlierHistory() throws IOException {
    nextEpoch();
    incomplete.add(0L);
    execute(order(1, 0));
    assertEquals(List.of(order(1, 0)), oldestFirst(PAYEE));
    assertEquals(List.of(order(1, 0)), sync(0, 5));
  }

  @Test
  void longPollsUsePositionsOfTheWire() throws IOException {
    execute(order(1, 0));
    nextEpoch();
    ArrivalLongPolls polls = new ArrivalLongPolls(() -> 0, history.currentBase());
    List<Long> firstPositions = new ArrayList<>();
    for (long first : new long[] {0, 1, EPOCH_POSITIONS + 2}) {
      var _ = polls.admit(new SilentLink(), new ArrivalRequest(1, PAYEE, first, 1_000));
    }
    assertEquals(1, history.lastReceived(current, PAYEE, 1));
    assertEquals(0, history.lastReceived(current, PAYEE, 2));
    execute(order(1, 1));
    polls.acceptIncoming(current);
    polls.completeReady(current, (_, request) -> firstPositions.add(request.firstPosition()));
    assertEquals(List.of(1L), firstPositions, "only the poll from the earlier epoch is due");
    assertEquals(EPOCH_POSITIONS + 1, history.lastReceived(current, PAYEE, 2));
    assertEquals(0, history.lastReceived(current, PAYEE, EPOCH_POSITIONS + 2));
  }

  @Test
  void syncSkipsThawedNumberWithoutCertificate() throws IOException {
    ThawOrder thaw = thaw(order(1, 1), order(2, 1));
    execute(order(1, 0), thaw, order(1, 3));
    assertEquals(List.of(order(1, 0), thaw, order(1, 3)), sync(0, 5));
    assertEquals(List.of(thaw), sync(1, 1));
    assertEquals(List.of(thaw), sync(2, 1));
  }

  @Test
  void transfersExecutedAfterTheirThawAreInHistoryButNotInSync() throws Exception {
    ThawOrder thaw = thaw(order(1, 0), order(2, 0), order(3, 0));
    execute(order(1, 0), thaw, order(2, 0), order(1, 2));
    // The index must recognise the last transfer of the thaw after a restart, too.
    var _ = current.flush();
    current.close();
    openIndex();
    execute(order(1, 3), order(3, 0), order(1, 4));

    for (int round = 0; round < 2; round++) {
      List<Order> inSequence = List.of(order(1, 0), thaw, order(1, 2), order(1, 3), order(1, 4));
      for (int first = 0; first < inSequence.size(); first++) {
        assertEquals(inSequence.subList(first, inSequence.size()), sync(first, 10));
        assertEquals(List.of(inSequence.get(first)), sync(first, 1));
      }
      List<Order> executed =
          new ArrayList<>(
              List.of(
                  order(1, 0),
                  thaw,
                  order(2, 0),
                  order(1, 2),
                  order(1, 3),
                  order(3, 0),
                  order(1, 4)));
      assertEquals(executed, oldestFirst(PAYER.publicKey()));
      executed.remove(thaw);
      assertEquals(executed, oldestFirst(PAYEE));
      var _ = current.flush();
      nextEpoch();
    }
  }

  private static final class SilentLink implements Link {
    @Override
    public int messageBytesMax() {
      return BYTES_MAX;
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {}

    @Override
    public void flush() {}

    @Override
    public void completed(int frames) {}
  }
}

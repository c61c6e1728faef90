package io.meshpay.site.accounts.card;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.history.HistoryPager;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Authority 0 responds first, and an authority without a list is down. */
final class RecentOrdersTest {
  private static final TestCommittee COMMITTEE = TestCommittee.of(1, 1, 1, 1);
  private static final int TOKEN = 1;
  private static final int PAYMENTS_MAX = 3;
  private static final int CARD = 1;
  private static final int STALL = 2;
  private static final int DESK = 3;
  private static final TransferOrder TOP_UP = order(DESK, CARD, 100, 0, 1);
  private static final TransferOrder SALE = order(CARD, STALL, 30, 0, 2);
  private static final TransferOrder REFUND = order(STALL, CARD, 30, 0, 3);
  private static final TransferOrder SECOND_TOP_UP = order(DESK, CARD, 5, 1, 4);

  private final Map<Integer, HistoryOutcome> pages = new HashMap<>();
  private final List<Integer> asked = new ArrayList<>();

  @Test
  void asksNoOtherAuthorityIfTheFirstListAddsUp() throws IOException {
    list(0, SALE, TOP_UP);
    assertEquals(List.of(SALE, TOP_UP), read(70, 1));
    assertEquals(List.of(0), asked);
  }

  @Test
  void findsASaleThatOneAuthorityLacksAndAnotherHides() throws IOException {
    list(0, TOP_UP);
    list(1);
    list(2, SALE, TOP_UP);
    assertEquals(List.of(SALE, TOP_UP), read(70, 1));
  }

  @Test
  void findsASaleAndItsRefundWhileAnAuthorityIsDown() throws IOException {
    list(0, TOP_UP);
    list(2, REFUND, SALE, TOP_UP);
    assertEquals(List.of(REFUND, SALE, TOP_UP), read(100, 1));
    assertEquals(List.of(0, 1, 2), asked);
  }

  @Test
  void asksAQuorumForAHistoryThatIsLongerThanAPage() throws IOException {
    list(0, REFUND, SALE);
    list(1, REFUND, SALE);
    list(2, SECOND_TOP_UP, REFUND, SALE);
    assertEquals(List.of(SECOND_TOP_UP, REFUND, SALE), read(105, 1));
    assertEquals(List.of(0, 1, 2), asked);

    list(0, REFUND, SALE, TOP_UP);
    assertEquals(List.of(SECOND_TOP_UP, REFUND, SALE), read(105, 1));
  }

  @Test
  void leavesOutASaleThatIsNewerThanTheBalance() throws IOException {
    list(0, SALE, TOP_UP);
    assertEquals(List.of(TOP_UP), read(100, 0));
  }

  @Test
  void failsOnlyIfNoAuthorityResponds() throws IOException {
    list(0, SALE);
    assertEquals(List.of(SALE), read(70, 1));
    assertEquals(List.of(0, 1, 2, 3), asked);

    pages.clear();
    assertThrows(IOException.class, () -> read(70, 1));
  }

  private void list(int authority, TransferOrder... newestFirst) {
    List<ExecutedPayment> payments =
        Stream.of(newestFirst)
            .map(each ->
                new ExecutedPayment(each.timestampMicros(), COMMITTEE.certificate(each, 0, 1, 2)))
            .toList();
    pages.put(authority, new HistoryOutcome.Answered(authority, payments, 0, false));
  }

  private List<Order> read(long units, long nextSequenceNumber) throws IOException {
    HistoryPager.Source source =
        question -> {
          asked.add(question.authority() == HistoryQuestion.ANY ? 0 : question.authority());
          return pages.getOrDefault(asked.getLast(), new HistoryOutcome.NoAnswer(List.of()));
        };
    HistoryQuestion question =
        new HistoryQuestion(
            TestCommittee.key(CARD).publicKey(),
            HistoryRoles.BOTH,
            HistoryQuestion.ANY,
            0,
            PAYMENTS_MAX);
    return new RecentOrders(source, source, TOKEN)
        .read(COMMITTEE.committee(), question, new CardFunds.Reading(units, nextSequenceNumber));
  }

  private static TransferOrder order(int payer, int payee, long units, long number, long micros) {
    return TransferOrder.sign(
        TestCommittee.key(payer),
        COMMITTEE.committee().signingContext(),
        new UUID(1, micros),
        TestCommittee.key(payee).publicKey(),
        TOKEN,
        units,
        number,
        micros);
  }
}

package io.meshpay.gateway.report;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.flow.AuthorityAnswer;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.request.RefundId;
import io.meshpay.gateway.ledger.PeriodClosing;
import io.meshpay.gateway.ledger.Turnover;
import io.meshpay.gateway.list.PayeeList.Payee;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the takings query against four fake authorities, each with a history set by the test. */
final class TakingsQueryTest implements TakingsQuery.HistorySource {
  private static final long DAY_MICROS = 86_400_000_000L;
  private static final PublicKey BAR = TestCommittee.key(1).publicKey();
  private static final PublicKey GRILL = TestCommittee.key(2).publicKey();
  private static final int GUEST = 3;
  private static final int GATEWAY = 4;

  private final TestCommittee committee =
      TestCommittee.of(1, 1, 1, 1).withGateways(TestCommittee.key(GATEWAY).publicKey());
  private final Map<Integer, List<TransferOrder>> known = new HashMap<>();
  private final List<Integer> asked = new ArrayList<>();
  private final List<ThawOrder> thaws = new ArrayList<>();
  private boolean lacksOlder;
  private int orders;

  private final Map<String, Long> firstTopUpMicros = new HashMap<>();
  private final Path datesFile;
  private final TakingsQuery query;

  TakingsQueryTest(@TempDir Path folder) throws IOException {
    datesFile = folder.resolve("gateway.wallet.takings");
    PaymentDates dates = PaymentDates.read(datesFile, 2 * DAY_MICROS, Map.of());
    query = new TakingsQuery(committee.committee(), this, dates, DAY_MICROS, 2 * DAY_MICROS);
  }

  @Override
  public HistoryOutcome query(HistoryQuestion request, LongPredicate isWanted) {
    asked.add(request.authority());
    int authority =
        request.authority() == HistoryQuestion.ANY
            ? known.keySet().stream().sorted().findFirst().orElse(HistoryQuestion.ANY)
            : request.authority();
    List<TransferOrder> told = known.get(authority);
    if (told == null) {
      List<Integer> silent =
          authority == HistoryQuestion.ANY ? List.of(0, 1, 2, 3) : List.of(authority);
      return new HistoryOutcome.NoAnswer(
          silent.stream()
              .map(each -> new AuthorityAnswer(each, AuthorityAnswer.State.SILENT, null))
              .toList());
    }
    List<ExecutedPayment> payments = new ArrayList<>();
    for (TransferOrder order : told.reversed()) {
      if (request.includes(order) && isWanted.test(order.timestampMicros())) {
        payments.add(new ExecutedPayment(1, new TransferCertificate(0, order, List.of())));
      }
    }
    thaws.stream()
        .filter(request::includes)
        .forEach(
            each -> payments.add(new ExecutedPayment(2, new ThawCertificate(0, each, List.of()))));
    return new HistoryOutcome.Answered(authority, payments, 0, lacksOlder);
  }

  private TransferOrder paid(int payer, PublicKey payee, long amount, long atMicros) {
    return committee.order(
        TestCommittee.key(payer), payee, TestCommittee.USD, amount, ++orders, atMicros);
  }

  private TransferOrder refund(TransferOrder payment, long amount) {
    return TransferOrder.sign(
        TestCommittee.key(2),
        committee.context(),
        RefundId.of(payment, 1),
        payment.sender(),
        payment.token(),
        amount,
        ++orders,
        DAY_MICROS);
  }

  private Takings ask(PublicKey payee) throws Exception {
    return query.query(new Payee("Bar", Address.format(payee)));
  }

  @Test
  void paymentOmittedByOneAuthorityComesFromAnother() throws Exception {
    TransferOrder first = paid(GUEST, BAR, 100, DAY_MICROS);
    TransferOrder second = paid(GUEST, BAR, 20, 2 * DAY_MICROS - 1);
    TransferOrder before = paid(GUEST, BAR, 3, DAY_MICROS - 1);
    TransferOrder after = paid(GUEST, BAR, 4, 2 * DAY_MICROS);
    known.put(0, List.of(before, first));
    known.put(2, List.of(before, first, second, after));
    Takings takings = ask(BAR);
    assertEquals(Map.of(first.digest(), first, second.digest(), second), takings.payments());
    assertEquals(List.of(0, 2), takings.authorities());
    assertEquals(Map.of(0, 1), takings.missingCounts());
    DiscrepancyChecker findings = new DiscrepancyChecker(committee.committee());
    assertEquals(List.of(), findings.checkTakings(List.of(takings)));
    assertEquals(
        List.of(
            "authority-1 is missing 1 of the payments of Bar that another authority"
                + " has; they are counted"),
        findings.differences(List.of(takings)));
    asked.clear();
    ask(GRILL);
    assertEquals(List.of(HistoryQuestion.ANY, 2), asked, "the silent one isn't waited for again");
  }

  @Test
  void flagsTakingsReportedByOneAuthorityOnly() throws Exception {
    known.put(1, List.of(paid(GUEST, BAR, 100, DAY_MICROS)));
    String finding =
        new DiscrepancyChecker(committee.committee()).checkTakings(List.of(ask(BAR))).getFirst();
    assertTrue(
        finding.startsWith("The payments to Bar were reported only by authority-2"), finding);
  }

  @Test
  void flagsTakingsWhenNoAuthorityResponds() throws Exception {
    Takings takings = ask(BAR);
    assertEquals(List.of(), takings.authorities());
    assertEquals(Map.of(), takings.payments());
    String finding =
        new DiscrepancyChecker(committee.committee()).checkTakings(List.of(takings)).getFirst();
    assertTrue(
        finding.startsWith("No authority returned the complete payment history of Bar"), finding);
    asked.clear();
    ask(GRILL);
    assertEquals(List.of(), asked, "nobody is there");
  }

  @Test
  void prunedHistoryMattersOnlyIfItMayCoverTheDay() throws Exception {
    lacksOlder = true;
    List<TransferOrder> all = new ArrayList<>();
    known.put(0, all);
    known.put(1, all);
    all.add(paid(GUEST, BAR, 100, DAY_MICROS));
    assertEquals(List.of(), ask(BAR).authorities());
    for (int i = 0; i < 20; i++) {
      all.addFirst(paid(GUEST, BAR, 1, DAY_MICROS - 1));
    }
    assertEquals(List.of(0, 1), ask(BAR).authorities());
  }

  @Test
  void excludesTopUpsAndSeparatesPaymentsBetweenPayees() throws Exception {
    List<TransferOrder> all =
        List.of(
            paid(GUEST, BAR, 100, DAY_MICROS),
            paid(GATEWAY, BAR, 1_000, DAY_MICROS),
            paid(1, BAR, 10_000, DAY_MICROS),
            paid(2, BAR, 30, DAY_MICROS),
            paid(GUEST, GRILL, 7, DAY_MICROS),
            paid(2, TestCommittee.key(GUEST).publicKey(), 5, DAY_MICROS),
            refund(paid(GUEST, GRILL, 7, DAY_MICROS - 1), 2));
    known.put(0, all);
    known.put(1, all);
    DailyTokenReport day =
        DailyTokenReport.of(committee.committee(), List.of(), List.of(ask(BAR), ask(GRILL)))
            .getFirst();
    assertEquals(
        new PeriodClosing(BigInteger.ZERO, Turnover.none("USD"), BigInteger.ZERO), day.closing());
    assertEquals(new PaymentTotal(2, BigInteger.valueOf(130)), day.payees().getFirst().all());
    assertEquals(new PaymentTotal(1, BigInteger.valueOf(30)), day.payees().getFirst().fromOthers());
    assertEquals(new PaymentTotal(3, BigInteger.valueOf(137)), day.total().all());
    assertEquals(new PaymentTotal(0, BigInteger.ZERO), day.payees().getFirst().refunded());
    assertEquals(new PaymentTotal(1, BigInteger.valueOf(2)), day.payees().getLast().refunded());
  }

  /** Runs the bar's report of a day, and returns the sums of that day and of the others. */
  private List<Long> report(int day, long nowMicros) throws IOException {
    PaymentDates dates = PaymentDates.read(datesFile, nowMicros, firstTopUpMicros);
    Takings takings =
        new TakingsQuery(
                committee.committee(), this, dates, day * DAY_MICROS, (day + 1) * DAY_MICROS)
            .query(new Payee("Bar", Address.format(BAR)));
    dates.save();
    DailyTokenReport.PayeeTotals totals =
        DailyTokenReport.of(committee.committee(), List.of(), List.of(takings)).getFirst().total();
    return List.of(totals.all().units().longValue(), totals.otherDays().units().longValue());
  }

  @Test
  void everyPaymentIsInOneDayWhateverThePayersClockSays() throws Exception {
    long noon = DAY_MICROS / 2;
    long evening = DAY_MICROS - 100;
    List<TransferOrder> all = new ArrayList<>();
    known.putAll(Map.of(0, all, 1, all));
    firstTopUpMicros.put(Address.format(TestCommittee.key(GUEST).publicKey()), 5 * DAY_MICROS + 1);
    all.add(paid(GUEST, BAR, 1, 4 * DAY_MICROS + noon));
    all.add(paid(GUEST, BAR, 2, 900 * DAY_MICROS));
    all.add(paid(2, BAR, 4, 0));
    assertEquals(List.of(7L, 0L), report(5, 5 * DAY_MICROS + evening));

    all.add(paid(GUEST, BAR, 10, 5 * DAY_MICROS + evening + 1));
    all.add(paid(GUEST, BAR, 100, 5 * DAY_MICROS + noon));
    all.add(paid(GUEST, BAR, 200, 6 * DAY_MICROS + noon));
    assertEquals(List.of(300L, 17L), report(6, 7 * DAY_MICROS + 1));
    assertEquals(List.of(17L, 300L), report(5, 7 * DAY_MICROS + 2));
    assertEquals(List.of(0L, 317L), report(4, 7 * DAY_MICROS + 3));
    assertEquals(List.of(0L, 317L), report(900, 901 * DAY_MICROS));
  }

  @Test
  void damagedDatesAreRefusedUntilTheFileIsDeleted() throws Exception {
    List<TransferOrder> all = List.of(paid(GUEST, BAR, 1, DAY_MICROS));
    known.putAll(Map.of(0, all, 1, all));
    assertEquals(List.of(1L, 0L), report(1, 2 * DAY_MICROS));
    byte[] whole = Files.readAllBytes(datesFile);
    for (int i = 0; i < whole.length; i++) {
      byte[] damaged = whole.clone();
      damaged[i] ^= (byte) (1 << (i % Byte.SIZE));
      Files.write(datesFile, damaged);
      assertThrows(IOException.class, () -> report(1, 2 * DAY_MICROS));
      assertArrayEquals(damaged, Files.readAllBytes(datesFile));
    }
    Files.delete(datesFile);
    assertEquals(List.of(1L, 0L), report(1, 2 * DAY_MICROS));
  }

  @Test
  void countsWhatAThawPaidOnceEvenWithoutReceipts() throws Exception {
    UUID sale = UUID.randomUUID();
    TransferOrder first = conflicting(sale, BAR, 10, DAY_MICROS);
    TransferOrder duplicate = conflicting(sale, BAR, 10, DAY_MICROS + 1);
    TransferOrder other = conflicting(UUID.randomUUID(), BAR, 3, DAY_MICROS);
    TransferOrder elsewhere = conflicting(UUID.randomUUID(), GRILL, 500, DAY_MICROS);
    thaws.add(
        ThawOrder.signMerged(
            TestCommittee.key(GUEST),
            committee.context(),
            List.of(first, duplicate, other, elsewhere)));
    known.putAll(Map.of(0, List.of(first), 1, List.of(duplicate)));
    PaymentDates dates = PaymentDates.read(datesFile, 2 * DAY_MICROS, Map.of());
    Takings takings =
        new TakingsQuery(
                committee.withEpochs().committee(), this, dates, DAY_MICROS, 2 * DAY_MICROS)
            .query(new Payee("Bar", Address.format(BAR)));
    assertEquals(13, takings.payments().values().stream().mapToLong(Order::amount).sum());
  }

  private TransferOrder conflicting(UUID id, PublicKey payee, long amount, long atMicros) {
    return TransferOrder.sign(
        TestCommittee.key(GUEST),
        committee.context(),
        id,
        payee,
        TestCommittee.USD,
        amount,
        0,
        atMicros);
  }
}

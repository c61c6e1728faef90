package io.meshpay.authority.peer.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.message.ExecutionsResponse.Execution;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.HistoryResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the certificate fetcher with a pipeline whose responses the test controls. */
final class CertificateFetcherTest {
  private static final PublicKey PAYER = TestCommittee.key(1).publicKey();

  private final TestCommittee committee = TestCommittee.of(1, 1, 1, 1);
  private final Queue<Runnable> executions = new ArrayDeque<>();
  private final CertificateFetcher fetching =
      new CertificateFetcher(new SlowPipeline(), new Counted(), this::done, new CatchUpProgress());
  private final List<Message.Request> sent = new ArrayList<>();
  private final List<Order> submitted = new ArrayList<>();
  private long lastRequestId;
  private int timesDone;

  private void done() {
    timesDone++;
  }

  private final class Counted implements CatchUpRequests {
    @Override
    public void send(Message.Request request) {
      sent.add(request);
    }

    @Override
    public long nextRequestId() {
      return ++lastRequestId;
    }

    @Override
    public long deadlineMicros(int attempt) {
      return 0;
    }
  }

  private final class SlowPipeline implements LocalState {
    @Override
    public void execute(Certificate certificate, Consumer<Message.Response> answer) {
      submitted.add(certificate.order());
      Digest digest = certificate.order().digest();
      executions.add(() ->
          answer.accept(new ConfirmationResponse(0, digest, committee.acknowledgement(0, digest))));
    }

    @Override
    public void endedWithdrawals(List<Execution> listed, Consumer<List<Execution>> use) {
      use.accept(List.of());
    }

    @Override
    public void read(Consumer<StateSummary> use) {}

    @Override
    public void progress(List<PublicKey> accounts, Consumer<List<AccountProgress>> use) {}

    @Override
    public void settle(Settlement receipt, Consumer<Message.Response> answer) {}
  }

  /** Delivers one of the payer's three certificates from the peer. */
  private void give(long number) {
    Certificate certificate =
        committee.certificate(committee.order(TestCommittee.key(1), PAYER, 5, number), 0, 1, 2);
    fetching.onResponse(new SyncResponse(lastRequestId, PAYER, 3, List.of(certificate)));
  }

  private TransferOrder order(long amount, long number) {
    return committee.order(TestCommittee.key(1), PAYER, amount, number);
  }

  private Certificate certificate(Order order) {
    return Certificate.of(
        committee.committee(), order, List.of(committee.vote(0, order.digest())), 0);
  }

  /** Catches up from number 0 through a thaw with number 1, and returns the thaw. */
  private ThawOrder fetchThaw() {
    ThawOrder thaw =
        ThawOrder.sign(
            TestCommittee.key(1), committee.context(), List.of(order(5, 0), order(6, 0)));
    fetching.fetch(List.of(new MissingCertificates(PAYER, 0, 2)));
    fetching.onResponse(
        new SyncResponse(
            lastRequestId, PAYER, 3, List.of(certificate(thaw), certificate(order(7, 2)))));
    assertEquals(List.of(thaw, order(7, 2)), submitted);
    executions.remove().run();
    executions.remove().run();
    submitted.clear();
    return thaw;
  }

  @Test
  void catchesUpThroughThawAndFetchesItsTransfers() {
    ThawOrder thaw = fetchThaw();
    fetching.onResponse(
        new HistoryResponse(
            lastRequestId,
            PAYER,
            8,
            List.of(
                new ExecutedPayment(9, certificate(order(7, 2))),
                new ExecutedPayment(8, certificate(order(6, 0))))));
    assertEquals(8, ((HistoryRequest) sent.getLast()).beforePosition());
    assertEquals(0, timesDone);
    fetching.onResponse(
        new HistoryResponse(
            lastRequestId,
            PAYER,
            6,
            List.of(
                new ExecutedPayment(7, certificate(thaw)),
                new ExecutedPayment(6, certificate(order(5, 0))))));
    assertEquals(List.of(order(6, 0), order(5, 0)), submitted);
    assertEquals(1, timesDone);
  }

  @Test
  void unansweredSearchForThawedTransfersDoesNotFailCatchUp() {
    var _ = fetchThaw();
    fetching.onTime(0);
    assertEquals(1, timesDone);
    assertFalse(fetching.hasGivenUp());
  }

  private static List<MissingCertificates> accountsMissingOneCertificate(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> new MissingCertificates(TestCommittee.key(i).publicKey(), 0, 0))
        .toList();
  }

  @Test
  void limitsTheAccountsInFlightAndFetchesThemAll() {
    int accounts = CertificateFetcher.ACCOUNTS_MAX + 2;
    fetching.fetch(accountsMissingOneCertificate(accounts));
    for (int i = 0; i < accounts; i++) {
      assertEquals(Math.min(accounts, CertificateFetcher.ACCOUNTS_MAX + i), sent.size());
      assertEquals(0, timesDone);
      TransferOrder order = committee.order(TestCommittee.key(i), PAYER, 5, 0);
      fetching.onResponse(
          new SyncResponse(sent.get(i).requestId(), order.payer(), 1, List.of(certificate(order))));
      executions.remove().run();
    }
    assertEquals(accounts, fetching.fetched());
    assertEquals(1, timesDone);
    assertFalse(fetching.hasGivenUp());
  }

  @Test
  void onlyThawMaySkipANumber() {
    fetching.fetch(List.of(new MissingCertificates(PAYER, 0, 2)));
    give(1);
    assertEquals(List.of(), submitted);
  }

  @Test
  void lateExecutionDoesNotAffectNextPage() {
    fetching.fetch(List.of(new MissingCertificates(PAYER, 0, 0)));
    give(0);
    executions.remove().run();
    give(1);
    fetching.onTime(0);
    assertEquals(1, timesDone, "what wasn't told of isn't waited for twice");
    fetching.fetch(List.of(new MissingCertificates(PAYER, 2, 2)));

    executions.remove().run();

    assertEquals(1, timesDone);
    give(2);
    executions.remove().run();
    assertEquals(2, timesDone);
    assertFalse(fetching.hasGivenUp());
  }
}

package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.ExecutionsResponse;
import io.meshpay.protocol.message.ExecutionsResponse.Execution;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests SYNC_REQUEST and EXECUTIONS_REQUEST, which serve executed payments from the journal. */
@Tag("slow")
final class HistoryTest {
  private static final PublicKey PAYEE = TestCommittee.key(3).publicKey();

  @TempDir Path temporary;
  private AuthorityFixture folder;

  @BeforeEach
  void write() throws Exception {
    folder = new AuthorityFixture(temporary);
  }

  private List<Certificate> pay(Authority authority, int count) throws Exception {
    List<Certificate> certificates = new ArrayList<>();
    try (TestClient client = TestClient.tcp(authority)) {
      TestPayments payments = new TestPayments(folder, client);
      for (int number = 0; number < count; number++) {
        TransferCertificate certificate = payments.certify(payments.request(PAYEE, 1, number));
        payments.confirm(certificate);
        certificates.add(certificate);
      }
    }
    return certificates;
  }

  private SyncResponse ask(TestClient client, long first, int certificatesMax) throws Exception {
    return client.ask(
        SyncResponse.class, new SyncRequest(9, folder.payer.publicKey(), first, certificatesMax));
  }

  /** Waits for the history index, which lags slightly behind the journal. */
  private void awaitIndexed(TestClient client, int count) throws Exception {
    Await.until(() -> !ask(client, count - 1, 1).certificates().isEmpty());
  }

  private void assertHistory(Authority authority, List<Certificate> paid) throws Exception {
    try (TestClient client = TestClient.tcp(authority)) {
      awaitIndexed(client, paid.size());
      List<Certificate> fetched = new ArrayList<>();
      while (fetched.size() < paid.size()) {
        SyncResponse page = ask(client, fetched.size(), 100);
        assertEquals(9, page.requestId());
        assertEquals(folder.payer.publicKey(), page.account());
        assertEquals(paid.size(), page.nextSequenceNumber());
        assertTrue(!page.certificates().isEmpty());
        fetched.addAll(page.certificates());
      }
      assertEquals(paid, fetched);
      assertEquals(paid.subList(2, 4), ask(client, 2, 2).certificates());
      assertEquals(List.of(), ask(client, 2, 0).certificates());
      assertEquals(List.of(), ask(client, paid.size(), 100).certificates());
      SyncResponse none = client.ask(SyncResponse.class, new SyncRequest(9, PAYEE, 0, 100));
      assertEquals(List.of(), none.certificates());
      assertEquals(0, none.nextSequenceNumber());
    }
    try (TestClient client = TestClient.udp(authority)) {
      assertEquals(paid.subList(0, 1), ask(client, 0, 1).certificates());
    }
  }

  @Test
  void servesCertificatesInSequenceAcrossRestart() throws Exception {
    Authority first = folder.start();
    List<Certificate> paid = pay(first, 30);
    assertHistory(first, paid);
    assertTrue(first.stop());
    Authority second = folder.start();
    assertHistory(second, paid);
    assertTrue(second.stop());
  }

  @Test
  void listsExecutedOrders() throws Exception {
    Authority authority = folder.start();
    pay(authority, 3);
    try (TestClient client = TestClient.tcp(authority)) {
      List<Execution> told = new ArrayList<>();
      long next = 1;
      for (ExecutionsResponse page = executed(client, next);
          page.nextPosition() > next;
          page = executed(client, next)) {
        told.addAll(page.executions());
        next = page.nextPosition();
      }
      PublicKey payer = folder.payer.publicKey();
      assertEquals(
          List.of(new Execution(payer, 0), new Execution(payer, 1), new Execution(payer, 2)), told);
      assertEquals(7, next); // Three votes and three executions precede it.
      assertEquals(told, executed(client, Long.MIN_VALUE).executions());
      assertEquals(told.subList(2, 3), executed(client, 6).executions());
      assertEquals(
          new ExecutionsResponse(9, Long.MAX_VALUE, List.of()), executed(client, Long.MAX_VALUE));
    }
    assertTrue(authority.stop());
  }

  private static ExecutionsResponse executed(TestClient client, long first) throws Exception {
    return client.ask(ExecutionsResponse.class, new ExecutionsRequest(9, first));
  }

  @Test
  void returnsAsManyCertificatesAsFitInDatagram() throws Exception {
    Authority authority = folder.startWithShortDatagrams();
    List<Certificate> paid = pay(authority, 2);
    try (TestClient tcp = TestClient.tcp(authority)) {
      awaitIndexed(tcp, 2);
    }
    try (TestClient client = TestClient.udp(authority)) {
      assertEquals(paid.subList(0, 1), ask(client, 0, 2).certificates());
    }
    assertTrue(authority.stop());
  }
}

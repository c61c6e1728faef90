package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.state.AuthorityState;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.math.BigInteger;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Base class for restart tests: makes payments before a stop, and verifies that the next start
 * remembers them.
 */
public abstract class RestartTestBase {
  static final PublicKey PAYEE = TestCommittee.key(3).publicKey();

  @TempDir Path temporary;
  public AuthorityFixture folder;

  @BeforeEach
  void write() throws Exception {
    folder = new AuthorityFixture(temporary);
  }

  /**
   * Executes a payment of 300, and returns the certificate of a payment of 50 without confirming
   * it.
   */
  TransferCertificate executeOneAndCertifyAnother(Authority authority) throws Exception {
    try (TestClient client = TestClient.tcp(authority)) {
      TestPayments payments = new TestPayments(folder, client);
      payments.confirm(payments.certify(payments.request(PAYEE, 300, 0)));
      return payments.certify(payments.request(PAYEE, 50, 1));
    }
  }

  TransferCertificate payAndStop() throws Exception {
    Authority authority = folder.start();
    TransferCertificate unconfirmed = executeOneAndCertifyAnother(authority);
    assertTrue(authority.stop());
    return unconfirmed;
  }

  void assertNextStartResumes(TransferCertificate unconfirmed) throws Exception {
    Authority authority = folder.start();
    assertResumes(authority, unconfirmed);
    assertTrue(authority.stop());
  }

  static String stateDigest(Authority authority) throws Exception {
    try (HttpProbe http = new HttpProbe(authority.httpPort())) {
      return http.json("/status").path("stateDigest").asString();
    }
  }

  /** Asserts that the balances and the pending vote have been preserved. */
  void assertResumes(Authority authority, TransferCertificate unconfirmed) throws Exception {
    assertEquals(AuthorityState.VOTING, authority.state());
    try (TestClient client = TestClient.tcp(authority)) {
      TestPayments payments = new TestPayments(folder, client);
      PublicKey payer = folder.payer.publicKey();
      assertEquals(unconfirmed.order(), payments.read(payer).pendingOrder());
      assertEquals(BigInteger.valueOf(700), payments.balance(payer));
      assertEquals(BigInteger.valueOf(300), payments.balance(PAYEE));
      ErrorMessage conflict = client.ask(ErrorMessage.class, payments.request(PAYEE, 1, 1));
      assertEquals(ErrorCode.CONFLICTING_ORDER, conflict.code());
      assertEquals(unconfirmed.order(), conflict.pendingOrder());
      TransferRequest again = new TransferRequest(77, 1, unconfirmed.order());
      assertEquals(
          unconfirmed.order().digest(),
          client.ask(TransferResponse.class, again).orderDigest(),
          "the same vote again");
      payments.confirm(unconfirmed);
      assertEquals(BigInteger.valueOf(650), payments.balance(payer));
    }
  }
}

package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.Balance;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Verifies that a restarted authority is consistent with everything that clients observed before
 * the crash.
 */
final class CrashRecoveryChecker {
  /** A request and the check for its response. */
  private record Probe(Message.Request request, Expectation answer) {}

  private interface Expectation {
    void check(Message.Response answer);
  }

  private final CrashFixture folder;
  private final List<CrashPayer> payers;
  private final ReferenceState reference;
  private final RandomGenerator random;
  private final List<Probe> probes = new ArrayList<>();
  private long requestId;

  CrashRecoveryChecker(
      CrashFixture folder,
      List<CrashPayer> payers,
      ReferenceState reference,
      RandomGenerator random) {
    this.folder = folder;
    this.payers = payers;
    this.reference = reference;
    this.random = random;
  }

  void check(AuthorityProcess authority) throws Exception {
    try (CrashConnection connection = new CrashConnection(authority.meshPort);
        HttpProbe http = new HttpProbe(authority.httpPort)) {
      checkState(connection);
      checkDigest(http);
      for (CrashPayer payer : payers) {
        probeVotes(payer);
        probeExecuted(payer);
      }
      sendProbes(connection);
      checkDigest(http);
    }
  }

  private void checkState(CrashConnection connection) throws IOException {
    Map<PublicKey, AccountInfo> infos = new HashMap<>();
    for (PublicKey account : folder.accounts) {
      add(
          new AccountInfoRequest(nextId(), account),
          answer -> infos.put(account, assertInstanceOf(AccountInfoResponse.class, answer).info()));
    }
    sendProbes(connection);
    for (CrashPayer payer : payers) {
      AccountInfo info = infos.get(payer.account());
      if (info == null) {
        throw new AssertionError("asked above");
      }
      payer.read(info, payer.known());
      payer.executeIn(reference);
    }
    for (Token token : folder.committee.tokens()) {
      BigInteger sum = BigInteger.ZERO;
      for (AccountInfo info : infos.values()) {
        BigInteger balance = balance(info, token.id());
        assertEquals(reference.balance(info.account(), token.id()), balance, info::toString);
        sum = sum.add(balance);
      }
      assertEquals(BigInteger.valueOf(folder.genesis.supply(token.id())), sum, "conservation");
    }
  }

  private static BigInteger balance(AccountInfo info, int token) {
    return info.balances().stream()
        .filter(balance -> balance.token() == token)
        .map(Balance::balance)
        .findFirst()
        .orElse(BigInteger.ZERO);
  }

  private void checkDigest(HttpProbe http) throws IOException, InterruptedException {
    assertEquals(reference.digest(), http.json("/status").path("stateDigest").asString());
  }

  /** Checks that the pending order gets its vote again, and that a conflicting order does not. */
  private void probeVotes(CrashPayer payer) {
    TransferOrder pending = payer.pending();
    if (pending == null) {
      return;
    }
    TransferOrder rival = payer.signRival(pending.sequenceNumber(), random);
    Probe again =
        new Probe(
            transfer(pending),
            answer -> {
              TransferResponse response = assertInstanceOf(TransferResponse.class, answer);
              assertEquals(pending.digest(), response.orderDigest());
              payer.received(pending, response.vote());
            });
    Probe other =
        new Probe(
            transfer(rival),
            answer -> {
              ErrorMessage error = assertRefused(ErrorCode.CONFLICTING_ORDER, answer);
              assertEquals(pending, error.pendingOrder());
            });
    boolean isRivalFirst = random.nextBoolean();
    probes.add(isRivalFirst ? other : again);
    probes.add(isRivalFirst ? again : other);
  }

  /**
   * Checks that a used sequence number stays used, and that re-executing a certificate changes
   * nothing.
   */
  private void probeExecuted(CrashPayer payer) {
    TransferCertificate certificate = payer.executedBefore(random);
    if (certificate == null) {
      return;
    }
    TransferOrder order = certificate.order();
    for (TransferOrder used : List.of(order, payer.signRival(order.sequenceNumber(), random))) {
      add(
          transfer(used),
          answer -> {
            ErrorMessage error = assertRefused(ErrorCode.SEQUENCE_ALREADY_USED, answer);
            assertEquals(payer.executed(), error.detail());
          });
    }
    add(
        new ConfirmationRequest(nextId(), certificate),
        answer -> {
          var response = assertInstanceOf(ConfirmationResponse.class, answer);
          assertEquals(order.digest(), response.orderDigest());
        });
  }

  private static ErrorMessage assertRefused(ErrorCode code, Message.Response answer) {
    ErrorMessage error =
        assertInstanceOf(ErrorMessage.class, answer, () -> code + ", but: " + answer);
    assertEquals(code, error.code());
    return error;
  }

  private TransferRequest transfer(TransferOrder order) {
    return new TransferRequest(nextId(), folder.committee.epoch(), order);
  }

  private long nextId() {
    return ++requestId;
  }

  private void add(Message.Request request, Expectation answer) {
    probes.add(new Probe(request, answer));
  }

  private void sendProbes(CrashConnection connection) throws IOException {
    List<Message.Response> answers = connection.ask(probes.stream().map(Probe::request).toList());
    for (int i = 0; i < answers.size(); i++) {
      probes.get(i).answer().check(answers.get(i));
    }
    probes.clear();
  }
}

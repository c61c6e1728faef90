package io.meshpay.web.relay;

import static io.meshpay.web.relay.RouterRig.COMMITTEE;
import static io.meshpay.web.relay.RouterRig.GATEWAY;
import static io.meshpay.web.relay.RouterRig.ORIGIN;
import static io.meshpay.web.relay.RouterRig.withheld;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.relay.ReadMessage;
import io.meshpay.client.relay.ReadMessage.ChallengeRequest;
import io.meshpay.client.relay.ReadMessage.ProofRequest;
import io.meshpay.client.relay.ReadMessage.ProofResponse;
import io.meshpay.client.relay.ReadMessageCodec;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ConflictRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.RecertifyRequest;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import io.meshpay.web.relay.RouterRig.TestPhone;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A relay with {@code privacy.reads = "owner"}. */
final class PrivateReadsTest {
  private static final long SEED = Seed.printed();
  private static final SigningKey ALICE = TestCommittee.key(1);
  private static final SigningKey STALL = TestCommittee.key(2);
  private static final SigningKey MALLORY = TestCommittee.key(3);

  private final RouterRig rig = RouterRig.withOwnerReads(SEED);
  private final TestPhone phone = rig.phone();

  private static ProofRequest proof(SigningKey owner, Digest challenge, String origin) {
    return ProofRequest.sign(9, owner, COMMITTEE.context(), challenge, origin);
  }

  private static void prove(TestPhone phone, SigningKey owner) {
    phone.request(proof(owner, phone.challenge(), ORIGIN));
    assertEquals(List.of(new ProofResponse(9)), phone.takeReadMessages());
  }

  /**
   * Builds a proof as docs/spec/transport.md describes it, with a read key that a grantor has
   * signed.
   */
  private ProofRequest delegated(PublicKey account, SigningKey grantor, SigningKey reader) {
    byte[] origin = ORIGIN.getBytes(StandardCharsets.US_ASCII);
    ByteBuffer body = ByteBuffer.allocate(64 + origin.length);
    body.put(phone.challenge().toBytes()).put(account.toBytes()).put(origin);
    return new ProofRequest(
        9,
        account,
        reader.publicKey(),
        grantor.sign(COMMITTEE.context().message(Domain.READ_GRANT, reader.publicKey().toBytes())),
        reader.sign(COMMITTEE.context().message(Domain.READ_PROOF, body.array())),
        ORIGIN);
  }

  private boolean canRead(TestPhone reader, PublicKey account) {
    AccountInfoRequest read = new AccountInfoRequest(1, account);
    long before = rig.forwarded();
    reader.request(0, read);
    rig.roundTrip();
    boolean isForwarded = rig.forwarded() > before;
    assertEquals(isForwarded, !withheld(read, ErrorCode.UNSUPPORTED).equals(reader.takeOne()));
    return isForwarded;
  }

  /** Sends a request, lets the authority give this response, and returns what the phone sees. */
  private Message exchange(Message.Request request, Message response) {
    phone.request(0, request);
    rig.router.onResponse(0, MessageCodec.encode(response));
    return phone.takeOne();
  }

  private static ErrorMessage error(Message.Request request, ErrorCode code, long detail) {
    return new ErrorMessage(request.requestId(), code, request.templateId(), detail);
  }

  @Test
  void aProofOpensEveryReadOfOneAccountOnOneWebSocket() {
    PublicKey account = ALICE.publicKey();
    assertFalse(canRead(phone, account));
    prove(phone, ALICE);
    List<Message.Request> reads =
        List.of(
            new AccountInfoRequest(1, account),
            new ConflictRequest(2, account),
            new SettlementRequest(3, account, 0),
            new SyncRequest(4, account, 0, 9),
            new HistoryRequest(5, account, HistoryRoles.BOTH, 0, 9),
            new ArrivalRequest(6, account, 1, 0));
    reads.forEach(read -> phone.request(1, read));
    phone.request(GATEWAY, reads.get(2));
    phone.request(2, new ArrivalRequest(7, account, 1, 30_000));
    assertEquals(reads, rig.nodes.get(1).received);
    assertEquals(List.of(reads.get(2)), rig.nodes.get(GATEWAY).received);
    assertEquals(1, rig.router.status().longPolls());
    rig.roundTrip();
    assertEquals(reads.size() + 1, phone.take().size());

    assertFalse(canRead(phone, STALL.publicKey()));
    assertFalse(canRead(rig.phone(), account));
  }

  @Test
  void aGrantedReadKeyReadsAndNoOtherProofDoes() {
    TestPhone alices = rig.phone();
    assertNotEquals(alices.challenge(), phone.challenge());
    ProofRequest elsewhere = proof(ALICE, phone.challenge(), "https://other.example.org");
    PublicKey account = ALICE.publicKey();
    for (ProofRequest forged :
        List.of(
            proof(ALICE, alices.challenge(), ORIGIN),
            elsewhere,
            new ProofRequest(9, account, account, elsewhere.grant(), elsewhere.signature(), ORIGIN),
            delegated(account, MALLORY, MALLORY),
            delegated(account, STALL, MALLORY))) {
      phone.request(forged);
      assertEquals(new ErrorMessage(9, ErrorCode.BAD_SIGNATURE, 62, 0), phone.takeOne());
      assertFalse(canRead(phone, account));
    }
    assertEquals(1, rig.count("refused", "reason", "foreign_proof"));
    assertEquals(4, rig.count("refused", "reason", "bad_proof"));

    phone.request(delegated(account, ALICE, STALL));
    assertTrue(canRead(phone, account));
    assertFalse(canRead(phone, STALL.publicKey()));
  }

  @Test
  void anOriginIsTheNodesOwnOnlyByItsUrlOrOnLoopback() {
    for (String own :
        List.of(ORIGIN, "http://localhost:1", "https://127.0.0.1", "http://[::1]:80")) {
      assertTrue(RouterRig.OWNER_ONLY.isOwnOrigin(own), own);
    }
    for (String other :
        List.of(ORIGIN + ":8443", "http://pay.example.org", "http://127.0.0.1.example.org", "-")) {
      assertFalse(RouterRig.OWNER_ONLY.isOwnOrigin(other), other);
    }
  }

  @Test
  void proofsOutliveACommitteeChange() {
    prove(phone, ALICE);
    TestCommittee next = COMMITTEE.next();
    rig.router.switchTo(next.committee());
    rig.router.onConnected(0);
    phone.request(ProofRequest.sign(9, STALL, next.context(), phone.challenge(), ORIGIN));
    int address = RelayFrame.address(next.committee(), 0);
    phone.request(address, new AccountInfoRequest(1, ALICE.publicKey()));
    phone.request(address, new AccountInfoRequest(2, STALL.publicKey()));
    assertEquals(2, rig.forwarded());
  }

  @Test
  void aPublicRelayIssuesNoChallenge() {
    TestPhone visitor = new RouterRig(RelayLimits.DEFAULT, SEED).phone();
    visitor.request(new ChallengeRequest(1));
    assertEquals(new ErrorMessage(1, ErrorCode.UNSUPPORTED, 60, 0), visitor.takeOne());
  }

  @Test
  void onlyThePayerSeesTheDetailOfARefusal() {
    TransferRequest resent =
        new TransferRequest(1, 1, COMMITTEE.order(ALICE, STALL.publicKey(), 5, 0));
    prove(phone, STALL);
    for (ErrorCode code :
        List.of(
            ErrorCode.SEQUENCE_ALREADY_USED,
            ErrorCode.SEQUENCE_TOO_HIGH,
            ErrorCode.MISSING_PREDECESSOR,
            ErrorCode.INSUFFICIENT_BALANCE,
            ErrorCode.WITHDRAWAL_UNDER_WAY,
            ErrorCode.OVERLOADED)) {
      assertEquals(withheld(resent, code), exchange(resent, error(resent, code, 42)));
    }
    for (ErrorMessage impersonal :
        List.of(error(resent, ErrorCode.WRONG_EPOCH, 2), error(resent, ErrorCode.OVERLOADED, 0))) {
      assertEquals(impersonal, exchange(resent, impersonal));
    }

    prove(phone, ALICE);
    ErrorMessage used = error(resent, ErrorCode.SEQUENCE_ALREADY_USED, 42);
    assertEquals(used, exchange(resent, used));
  }

  private void assertRefused(SyncRequest sync) {
    long before = rig.forwarded();
    phone.request(0, sync);
    assertEquals(withheld(sync, ErrorCode.UNSUPPORTED), phone.takeOne());
    assertEquals(before, rig.forwarded());
  }

  private static SyncRequest sync(long first) {
    return new SyncRequest(2, ALICE.publicKey(), first, 1);
  }

  private static SyncResponse page(long next, Certificate... certificates) {
    return new SyncResponse(2, ALICE.publicKey(), next, List.of(certificates));
  }

  @Test
  void aPayeeWhoRecertifiesSeesOnlyWhatSpentThatSequenceNumber() {
    TransferOrder received = COMMITTEE.order(ALICE, STALL.publicKey(), 5, 3);
    Certificate paid = COMMITTEE.certificate(received, 0, 1, 2);
    RecertifyRequest recertify = new RecertifyRequest(1, paid);
    ErrorMessage spent = error(recertify, ErrorCode.SEQUENCE_ALREADY_USED, 40);
    exchange(recertify, spent);
    assertRefused(sync(3)); // The phone is not the payee's.
    prove(phone, STALL);
    exchange(recertify, error(recertify, ErrorCode.BAD_VOTE, 0));
    assertRefused(sync(3)); // The certificate is forged.

    assertEquals(withheld(recertify, ErrorCode.SEQUENCE_ALREADY_USED), exchange(recertify, spent));
    assertEquals(page(4, paid), exchange(sync(3), page(40, paid)));
    Certificate later =
        COMMITTEE.certificate(COMMITTEE.order(ALICE, MALLORY.publicKey(), 9, 4), 0, 1, 2);
    assertEquals(exchange(sync(4), page(4)), exchange(sync(4), page(40, later)));
    ThawOrder thaw = ThawOrder.sign(ALICE, COMMITTEE.context(), List.of(received));
    Certificate thawed = new ThawCertificate(1, thaw, paid.votes());
    assertEquals(page(5, thawed), exchange(sync(4), page(40, thawed)));
    assertEquals(
        withheld(sync(3), ErrorCode.HISTORY_UNAVAILABLE),
        exchange(sync(3), error(sync(3), ErrorCode.HISTORY_UNAVAILABLE, 30)));

    assertRefused(sync(2));
    assertRefused(sync(5));
    assertRefused(new SyncRequest(2, ALICE.publicKey(), 3, 2));
    assertFalse(canRead(phone, ALICE.publicKey()));
  }

  @Test
  void aFloodOfProofsFromOneSourceDelaysAnotherByOneTick() {
    Signature none = Signature.of(new byte[Signature.BYTES]);
    PublicKey key = MALLORY.publicKey();
    for (TestPhone socket : Stream.generate(() -> rig.phone("flood")).limit(10).toList()) {
      for (int id = 0; id < 100; id++) {
        socket.request(new ProofRequest(id, key, key, none, none, ORIGIN));
      }
    }
    assertEquals(ReadProofs.PROOFS_PER_SECOND / 10, rig.count("refused", "reason", "bad_proof"));
    assertTrue(rig.count("refused", "reason", "proofs") > 0);

    phone.request(proof(ALICE, phone.challenge(), ORIGIN));
    rig.advance(RelayRouter.TICK_MILLIS);
    assertTrue(canRead(phone, ALICE.publicKey()));
  }

  @Test
  void provenAccountsAreBoundedPerPhoneAndInTotal() {
    PhoneTable table = rig.router.phones();
    int fullPhones = PhoneTable.PROVEN_ACCOUNTS_TOTAL_MAX / PhoneTable.PROVEN_ACCOUNTS_MAX;
    List<Phone> crowd = Stream.generate(() -> rig.phone().phone()).limit(fullPhones + 1L).toList();
    for (Phone each : crowd) {
      for (int i = 0; i <= PhoneTable.PROVEN_ACCOUNTS_MAX; i++) {
        table.addProven(each, RouterRig.account(i));
      }
    }
    assertEquals(PhoneTable.PROVEN_ACCOUNTS_MAX, crowd.getFirst().provenAccounts.size());
    assertEquals(RouterRig.account(1), crowd.getFirst().provenAccounts.getFirst());
    assertEquals(PhoneTable.PROVEN_ACCOUNTS_MIN, crowd.getLast().provenAccounts.size());

    table.onClosed(crowd.getFirst());
    table.addProven(crowd.getLast(), ALICE.publicKey());
    assertEquals(PhoneTable.PROVEN_ACCOUNTS_MIN + 1, crowd.getLast().provenAccounts.size());
  }

  @Test
  void noMutantOfAProofIsAccepted() {
    Random random = new Random(SEED);
    ProofRequest genuine = proof(ALICE, phone.challenge(), ORIGIN);
    byte[] original = ReadMessageCodec.encode(genuine);
    assertEquals(genuine, ReadMessageCodec.decode(original));
    for (int length = 0; length < original.length; length++) {
      assertNull(ReadMessageCodec.decode(Arrays.copyOf(original, length)));
    }
    for (int position = 0; position < original.length; position++) {
      byte[] mutant = original.clone();
      mutant[position] ^= (byte) (1 + random.nextInt(255));
      ReadMessage decoded = ReadMessageCodec.decode(mutant);
      if (decoded == null || decoded.requestId() == genuine.requestId()) {
        phone.sendFrame(RelayFrame.of(0, mutant));
        assertInstanceOf(ErrorMessage.class, phone.takeOne());
        rig.advance(RelayRouter.TICK_MILLIS);
      }
    }
    assertFalse(canRead(phone, ALICE.publicKey()));
  }
}

package io.meshpay.protocol.example;

import static io.meshpay.protocol.example.Example.CONTEXT;
import static io.meshpay.protocol.example.Example.DEPOSIT;
import static io.meshpay.protocol.example.Example.EPOCH;
import static io.meshpay.protocol.example.Example.NOW_MICROS;
import static io.meshpay.protocol.example.Example.PTS;
import static io.meshpay.protocol.example.Example.TRANSFER;
import static io.meshpay.protocol.example.Example.USD;
import static io.meshpay.protocol.example.Example.WITHDRAWAL;
import static io.meshpay.protocol.example.ExampleKeys.ALICE;
import static io.meshpay.protocol.example.ExampleKeys.AUTHORITIES;
import static io.meshpay.protocol.example.ExampleKeys.BOB;
import static io.meshpay.protocol.example.ExampleKeys.GATEWAY;

import io.meshpay.protocol.certificate.LeafHash;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ArrivalResponse;
import io.meshpay.protocol.message.Balance;
import io.meshpay.protocol.message.CarriedList;
import io.meshpay.protocol.message.ChainRequest;
import io.meshpay.protocol.message.ChainResponse;
import io.meshpay.protocol.message.ChangeRequest;
import io.meshpay.protocol.message.ChangeResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ConflictRequest;
import io.meshpay.protocol.message.ConflictResponse;
import io.meshpay.protocol.message.Deposit;
import io.meshpay.protocol.message.DiscoveryRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.ExecutionsResponse;
import io.meshpay.protocol.message.ExecutionsResponse.Execution;
import io.meshpay.protocol.message.Gossip;
import io.meshpay.protocol.message.GossipItem.CertificateItem;
import io.meshpay.protocol.message.GossipItem.EquivocationProof;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.HistoryResponse;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.PayoutRequest;
import io.meshpay.protocol.message.PeerDiscovery;
import io.meshpay.protocol.message.RecertifyRequest;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.message.ShardMapRequest;
import io.meshpay.protocol.message.ShardMapResponse;
import io.meshpay.protocol.message.SurveyRequest;
import io.meshpay.protocol.message.SurveyResponse;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.message.ThawReceiptRequest;
import io.meshpay.protocol.message.ThawRequest;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.message.VoidRequest;
import io.meshpay.protocol.message.WithdrawalRequest;
import io.meshpay.protocol.message.WithdrawalResponse;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.sbe.TransferRequestDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Example messages of every type, with variants where the layout varies, keyed by the name of their
 * golden file.
 */
public final class ExampleMessages {
  private static final long REQUEST_ID = 0x0102030405060708L;
  private static final Signature UNSIGNED = Signature.of(new byte[Signature.BYTES]);

  private ExampleMessages() {}

  /** Returns the messages in the order of docs/spec/examples.md. */
  public static Map<String, Message> all() {
    Map<String, Message> messages = new LinkedHashMap<>();
    messages.put("transfer-request", new TransferRequest(REQUEST_ID, EPOCH, TRANSFER));
    messages.put(
        "transfer-response",
        new TransferResponse(REQUEST_ID, TRANSFER.digest(), Example.vote(0, TRANSFER)));
    messages.put(
        "transfer-response-batch",
        new TransferResponse(REQUEST_ID, TRANSFER.digest(), Example.batchVote()));
    messages.put(
        "confirmation-request", new ConfirmationRequest(REQUEST_ID, Example.transferCertificate()));
    messages.put("confirmation-response", confirmationResponse());
    messages.put("withdrawal-request", new WithdrawalRequest(REQUEST_ID, EPOCH, WITHDRAWAL));
    messages.put(
        "withdrawal-response",
        new WithdrawalResponse(REQUEST_ID, WITHDRAWAL.digest(), Example.vote(0, WITHDRAWAL)));
    messages.put(
        "confirmation-request-withdrawal",
        new ConfirmationRequest(REQUEST_ID, Example.withdrawalCertificate()));
    messages.put("sync-request", new SyncRequest(REQUEST_ID, ALICE.publicKey(), 0, 16));
    messages.put(
        "sync-response",
        new SyncResponse(
            REQUEST_ID,
            ALICE.publicKey(),
            2,
            List.of(Example.transferCertificate(), Example.withdrawalCertificate())));
    messages.put("account-info-request", new AccountInfoRequest(REQUEST_ID, ALICE.publicKey()));
    messages.put("account-info-response", accountInfoResponse(accountInfo()));
    messages.put(
        "account-info-response-unknown",
        accountInfoResponse(new AccountInfo(REQUEST_ID, BOB.publicKey(), 0, List.of(), null)));
    messages.put(
        "history-request",
        new HistoryRequest(REQUEST_ID, ALICE.publicKey(), HistoryRoles.BOTH, 0, 2));
    messages.put("history-response", historyResponse());
    messages.put(
        "history-response-end", new HistoryResponse(REQUEST_ID, ALICE.publicKey(), 0, List.of()));
    messages.put("executions-request", new ExecutionsRequest(REQUEST_ID, 1));
    messages.put("executions-response", executionsResponse());
    messages.put("peer-discovery", peerDiscovery());
    messages.put("discovery-request", new DiscoveryRequest(REQUEST_ID, EPOCH));
    messages.put("heartbeat", heartbeat());
    messages.put("gossip", gossip());
    messages.put("carried-list", carriedList());
    messages.put("deposit", new Deposit(REQUEST_ID, EPOCH, DEPOSIT));
    messages.put(
        "confirmation-request-deposit",
        new ConfirmationRequest(REQUEST_ID, Example.depositCertificate()));
    messages.put("settlement", settlement().withRequestId(REQUEST_ID));
    messages.put("settlement-request", new SettlementRequest(REQUEST_ID, ALICE.publicKey(), 1));
    messages.put(
        "settlement-response", new SettlementResponse(settlement().withRequestId(REQUEST_ID)));
    messages.put(
        "void-request",
        VoidRequest.sign(REQUEST_ID, Example.withdrawalCertificate(), ALICE, CONTEXT));
    messages.put(
        "payout-request",
        PayoutRequest.of(
            REQUEST_ID,
            Example.withdrawalCertificate(),
            new PayoutDetails("000102030405060708090a0b0c0d0e0f", "Zoë"),
            Example.COMMITTEE.gateways().getFirst().key()));
    messages.put("arrival-request", new ArrivalRequest(REQUEST_ID, BOB.publicKey(), 0, 30_000));
    messages.put("arrival-response", new ArrivalResponse(REQUEST_ID, 2, 3));
    messages.put(
        "chain-request",
        new ChainRequest(REQUEST_ID, EPOCH, TRANSFER, List.of(Example.vote(3, TRANSFER))));
    messages.put(
        "chain-response",
        new ChainResponse(
            REQUEST_ID,
            List.of(Example.vote(0, TRANSFER)),
            List.of(confirmationResponse().acknowledgement())));
    messages.put("survey-request", new SurveyRequest(REQUEST_ID, 15));
    messages.put(
        "survey-response",
        new SurveyResponse(
            REQUEST_ID,
            5,
            12,
            0x020000000100L,
            List.of(new SurveyResponse.Heard(0x020000000200L, (byte) -60))));
    putEpochMessages(messages);
    messages.put(
        "error",
        new ErrorMessage(
            REQUEST_ID,
            ErrorCode.INSUFFICIENT_BALANCE,
            TransferRequestDecoder.TEMPLATE_ID,
            98_750));
    messages.put(
        "error-conflicting-order",
        new ErrorMessage(
            REQUEST_ID,
            ErrorCode.CONFLICTING_ORDER,
            TransferRequestDecoder.TEMPLATE_ID,
            0,
            TRANSFER));
    return messages;
  }

  private static void putEpochMessages(Map<String, Message> messages) {
    LinkRequest link = new LinkRequest(REQUEST_ID, EPOCH, 0);
    messages.put("link-request", link);
    messages.put("link-response", LinkResponse.of(ExampleEpochs.SECOND.chain(), link));
    messages.put("change-request", new ChangeRequest(REQUEST_ID, new byte[] {1}));
    messages.put("change-response", new ChangeResponse(REQUEST_ID, new byte[] {1, 2, 3}));
    messages.put(
        "recertify-request", new RecertifyRequest(REQUEST_ID, Example.transferCertificate()));
    messages.put("thaw-request", new ThawRequest(REQUEST_ID, EPOCH + 1, ExampleEpochs.THAW));
    messages.put("conflict-request", new ConflictRequest(REQUEST_ID, ALICE.publicKey()));
    messages.put(
        "conflict-response",
        new ConflictResponse(
            REQUEST_ID, ALICE.publicKey(), 0, List.of(TRANSFER), ExampleEpochs.THAW));
    messages.put(
        "thaw-receipt-request",
        new ThawReceiptRequest(REQUEST_ID, 1, ExampleEpochs.acknowledgedThaw()));
    messages.put("shard-map-request", new ShardMapRequest(REQUEST_ID));
    messages.put(
        "shard-map-response",
        new ShardMapResponse(REQUEST_ID, EPOCH, List.of(0, 1, 2, ShardMapResponse.NO_LEADER)));
  }

  private static ConfirmationResponse confirmationResponse() {
    Digest leaf = new LeafHash().acknowledgement(TRANSFER.digest());
    SignedLeaf acknowledgement =
        Example.sign(Domain.ACKNOWLEDGEMENT_ROOT, 0, List.of(leaf)).getFirst();
    return new ConfirmationResponse(REQUEST_ID, TRANSFER.digest(), acknowledgement);
  }

  /** Returns Alice's account at authority 0 after her payment, while her withdrawal is pending. */
  private static AccountInfo accountInfo() {
    List<Balance> balances =
        List.of(
            new Balance(USD, BigInteger.valueOf(98_750), BigInteger.ZERO),
            new Balance(PTS, BigInteger.valueOf(-3), BigInteger.TWO.pow(64)));
    return new AccountInfo(REQUEST_ID, ALICE.publicKey(), 1, balances, WITHDRAWAL);
  }

  private static AccountInfoResponse accountInfoResponse(AccountInfo info) {
    Digest leaf = new LeafHash().accountInfo(info.toBytes());
    return new AccountInfoResponse(
        Example.sign(Domain.ACCOUNT_INFO_ROOT, 0, List.of(leaf)).getFirst(), info);
  }

  /**
   * Returns Alice's payments at journal positions 4 and 2; the authority has one more at position
   * 1.
   */
  private static HistoryResponse historyResponse() {
    return new HistoryResponse(
        REQUEST_ID,
        ALICE.publicKey(),
        2,
        List.of(
            new ExecutedPayment(4, Example.withdrawalCertificate()),
            new ExecutedPayment(2, Example.transferCertificate())));
  }

  /** Returns a response that lists Alice's payment and withdrawal. */
  private static ExecutionsResponse executionsResponse() {
    return new ExecutionsResponse(
        REQUEST_ID,
        5,
        List.of(new Execution(ALICE.publicKey(), 0), new Execution(ALICE.publicKey(), 1)));
  }

  private static PeerDiscovery peerDiscovery() {
    String endpoint = "[fe80::1%mesh0]:7021";
    PeerDiscovery unsigned = new PeerDiscovery(EPOCH, 2, NOW_MICROS, UNSIGNED, endpoint);
    byte[] message = CONTEXT.message(Domain.ANNOUNCEMENT, unsigned.signedBody());
    return new PeerDiscovery(EPOCH, 2, NOW_MICROS, AUTHORITIES.get(2).sign(message), endpoint);
  }

  private static Heartbeat heartbeat() {
    Digest state = TRANSFER.digest(); // Any digest will do.
    Heartbeat unsigned = new Heartbeat(EPOCH, 2, 7, NOW_MICROS, 4_096, state, UNSIGNED);
    byte[] message = CONTEXT.message(Domain.HEARTBEAT, unsigned.signedBody());
    return new Heartbeat(EPOCH, 2, 7, NOW_MICROS, 4_096, state, AUTHORITIES.get(2).sign(message));
  }

  private static CarriedList carriedList() {
    return new CarriedList(
        EPOCH,
        List.of(new CarriedList.Offered(0x0102030405060708L, 5, 0xA1A2A3A4, 7, 4)),
        List.of(0x1112131415161718L),
        List.of(new CarriedList.Chance(2, 128)));
  }

  private static Gossip gossip() {
    return new Gossip(
        EPOCH,
        2,
        List.of(
            new CertificateItem(Example.transferCertificate()),
            new EquivocationProof(TRANSFER, Example.transfer(0, 1_251))));
  }

  private static Settlement settlement() {
    return Settlement.sign(
        GATEWAY,
        CONTEXT,
        0,
        Outcome.SETTLED,
        Example.withdrawalCertificate(),
        NOW_MICROS + 60_000_000);
  }
}

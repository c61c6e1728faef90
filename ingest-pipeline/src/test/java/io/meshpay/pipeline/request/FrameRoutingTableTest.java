package io.meshpay.pipeline.request;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.pipeline.request.FrameDestination.Undeliverable;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.DepositCertificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.CarriedList;
import io.meshpay.protocol.message.ChainRequest;
import io.meshpay.protocol.message.ChangeRequest;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConflictRequest;
import io.meshpay.protocol.message.Deposit;
import io.meshpay.protocol.message.DiscoveryRequest;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.Gossip;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.MessageShape;
import io.meshpay.protocol.message.PayoutRequest;
import io.meshpay.protocol.message.PeerDiscovery;
import io.meshpay.protocol.message.RecertifyRequest;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.ShardMapRequest;
import io.meshpay.protocol.message.SurveyRequest;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.ThawReceiptRequest;
import io.meshpay.protocol.message.ThawRequest;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.VoidRequest;
import io.meshpay.protocol.message.WithdrawalRequest;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Checks that every protocol message has a destination, or a reason why it is undeliverable. */
final class FrameRoutingTableTest {
  /** Uses the protocol's golden files, some of which hold documents rather than messages. */
  @Test
  void routesEachMessageToItsDestination() throws Exception {
    Path golden =
        Path.of(System.getProperty("meshpay.root"), "protocol", "src", "test", "resources");
    Set<Class<?>> kinds = new HashSet<>();
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(golden.resolve("golden"), "*.hex")) {
      for (Path file : files) {
        byte[] bytes = HexFormat.of().parseHex(Files.readString(file).replaceAll("\\s", ""));
        UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        if (MessageShape.check(buffer, 0, bytes.length) >= 0) {
          Message message = MessageCodec.decode(buffer, 0, bytes.length);
          kinds.add(message.getClass());
          assertEquals(
              destination(message),
              FrameRoutingTable.destination(buffer, 0, bytes.length),
              file::toString);
        }
      }
    }
    assertEquals(43, kinds.size(), () -> "messages of the protocol: " + kinds);
  }

  private static FrameDestination destination(Message message) {
    return switch (message) {
      case TransferRequest _ -> RequestKind.TRANSFER;
      case ConfirmationRequest confirmation -> destination(confirmation.certificate());
      case AccountInfoRequest _ -> RequestKind.ACCOUNT_INFO;
      case SyncRequest _,
          HistoryRequest _,
          ExecutionsRequest _,
          SettlementRequest _,
          ArrivalRequest _ ->
          AuxiliaryService.HISTORY;
      case WithdrawalRequest _ -> RequestKind.WITHDRAWAL;
      case Settlement _ -> RequestKind.SETTLEMENT;
      case RecertifyRequest request ->
          switch (request.certificate()) {
            case TransferCertificate _ -> RequestKind.RECERTIFY;
            case WithdrawalCertificate _ -> RequestKind.WITHDRAWAL_RECERTIFY;
            case DepositCertificate _, ThawCertificate _ -> Undeliverable.UNSUPPORTED;
          };
      case ThawRequest _ -> RequestKind.THAW;
      case ThawReceiptRequest _ -> RequestKind.THAW_RECEIPT;
      case ConflictRequest _ -> RequestKind.CONFLICT;
      case LinkRequest _ -> AuxiliaryService.LINKS;
      case ChangeRequest _ -> AuxiliaryService.CHANGE;
      case Deposit _, VoidRequest _, PayoutRequest _, ShardMapRequest _ ->
          Undeliverable.UNSUPPORTED;
      case Heartbeat _, Gossip _ -> AuxiliaryService.PEERS;
      case ChainRequest _ -> AuxiliaryService.CHAINS;
      case PeerDiscovery _, DiscoveryRequest _, SurveyRequest _, CarriedList _ ->
          Undeliverable.UNSUPPORTED;
      case Message.Response _ -> Undeliverable.RESPONSE;
    };
  }

  private static FrameDestination destination(Certificate certificate) {
    return switch (certificate) {
      case TransferCertificate _ -> RequestKind.CONFIRMATION;
      case WithdrawalCertificate _ -> RequestKind.WITHDRAWAL_CONFIRMATION;
      case ThawCertificate _ -> RequestKind.THAW_CONFIRMATION;
      case DepositCertificate _ -> Undeliverable.UNSUPPORTED;
    };
  }

  @Test
  void nonMessageIsMalformed() {
    UnsafeBuffer nothing = new UnsafeBuffer(new byte[100]);
    for (int length = 0; length <= nothing.capacity(); length++) {
      assertEquals(Undeliverable.MALFORMED, FrameRoutingTable.destination(nothing, 0, length));
    }
  }
}

package io.meshpay.protocol.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.DepositCertificate;
import io.meshpay.protocol.example.ExampleMessages;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.Seed;
import java.util.Arrays;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class MessageAccountTest {
  private static final int OFFSET = 13;

  private static @Nullable PublicKey expected(Message message) {
    return switch (message) {
      case TransferRequest request -> request.order().payer();
      case WithdrawalRequest request -> request.order().payer();
      case ThawRequest request -> request.order().payer();
      case ConfirmationRequest request -> payer(request.certificate());
      case RecertifyRequest request -> payer(request.certificate());
      case ThawReceiptRequest request -> payer(request.acknowledged());
      case Settlement request -> request.account();
      case SettlementRequest request -> request.account();
      case AccountInfoRequest request -> request.account();
      case ConflictRequest request -> request.account();
      case SyncRequest request -> request.account();
      case HistoryRequest request -> request.account();
      case ArrivalRequest request -> request.account();
      default -> null;
    };
  }

  private static @Nullable PublicKey payer(Certificate certificate) {
    return certificate instanceof DepositCertificate ? null : certificate.order().payer();
  }

  @Test
  void findsTheAccountOfEveryMessage() {
    UnsafeBuffer buffer = new UnsafeBuffer(new byte[1 << 16]);
    ExampleMessages.all()
        .forEach((name, message) -> {
          int found =
              MessageAccount.find(buffer, OFFSET, MessageCodec.encode(message, buffer, OFFSET));
          assertEquals(
              expected(message),
              found == MessageAccount.NONE ? null : PublicKey.read(buffer, found),
              name);
        });
  }

  @Test
  void staysWithinTruncatedAndCorruptedMessages() {
    Random random = Seed.random();
    for (Message message : ExampleMessages.all().values()) {
      byte[] whole = MessageCodec.encode(message);
      for (int length = 0; length <= Math.min(whole.length, 200); length++) {
        byte[] bytes = Arrays.copyOf(whole, length);
        if (length > 0 && random.nextBoolean()) {
          bytes[random.nextInt(length)] = (byte) random.nextInt(64);
        }
        int found = MessageAccount.find(new UnsafeBuffer(bytes), 0, length);
        assertTrue(
            found == MessageAccount.NONE || (found > 0 && found + PublicKey.BYTES <= length));
      }
    }
  }
}

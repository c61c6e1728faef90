package io.meshpay.client.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class RefundIdTest {
  private static final SigningKey GUEST = TestCommittee.key(1);
  private static final SigningKey STALL = TestCommittee.key(2);

  private final TestCommittee committee = TestCommittee.of(1);
  private final TransferOrder payment = committee.order(GUEST, STALL.publicKey(), 100, 0);

  private TransferOrder order(SigningKey payer, SigningKey payee, int token, UUID id) {
    return TransferOrder.sign(
        payer, committee.context(), id, payee.publicKey(), token, 100, 0, TestCommittee.NOW_MICROS);
  }

  @Test
  void matchesExampleInProtocolDocument() throws Exception {
    Path pages = Path.of(System.getProperty("meshpay.root", "..")).resolve("docs/spec");
    String examples = Files.readString(pages.resolve("examples.md"));
    String rules = Files.readString(pages.resolve("orders.md"));
    Matcher example =
        Pattern.compile("\nbody +([0-9a-f\\s]+)signature +([0-9a-f\\s]+)```").matcher(examples);
    assertTrue(example.find());
    byte[] order =
        HexFormat.of().parseHex((example.group(1) + example.group(2)).replaceAll("\\s", ""));
    UUID first = RefundId.of(TransferOrder.read(new UnsafeBuffer(order), 0), 1);
    assertTrue(rules.contains("`" + first + "`"), first::toString);
  }

  @Test
  void refundIdsAreDistinctAndShareGroup() {
    UUID first = RefundId.of(payment, 1);
    UUID last = RefundId.of(payment, RefundId.NUMBER_MAX);
    assertNotEquals(first, last);
    assertEquals(RefundId.group(first), RefundId.group(last));
    assertEquals(8, first.version());
    assertEquals(2, first.variant());
    assertTrue(RefundId.isRefund(order(STALL, GUEST, TestCommittee.USD, last), payment));
    assertThrows(IllegalArgumentException.class, () -> RefundId.of(payment, 0));
    assertThrows(IllegalArgumentException.class, () -> RefundId.of(payment, 256));
  }

  @Test
  void matchingIdAloneDoesNotMakeARefund() {
    UUID id = RefundId.of(payment, 1);
    assertFalse(RefundId.isRefund(order(GUEST, STALL, TestCommittee.USD, id), payment));
    assertFalse(RefundId.isRefund(order(STALL, GUEST, TestCommittee.BEANS, id), payment));
    assertFalse(RefundId.isRefund(order(STALL, STALL, TestCommittee.USD, id), payment));
    TransferOrder other = committee.order(GUEST, STALL.publicKey(), 100, 1);
    assertFalse(RefundId.isRefund(order(STALL, GUEST, TestCommittee.USD, id), other));
  }
}

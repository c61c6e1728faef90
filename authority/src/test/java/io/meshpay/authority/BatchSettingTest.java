package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityConfig.Limits;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.BatchTransferRequestEncoder;
import io.meshpay.protocol.sbe.MessageHeaderEncoder;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BatchSettingTest {
  @Test
  void authorityWithoutBatchesDeclinesThemAndVotesSingly(@TempDir Path temporary) throws Exception {
    AuthorityFixture fixture = new AuthorityFixture(temporary);
    Path file = temporary.resolve("authority.toml");
    Limits limits = new Limits(1000, 64, 300_000, 256, 1, 5_000, true, false, 10, false);
    Files.writeString(file, fixture.with(limits).toToml(temporary));
    Authority authority = AuthorityFixture.start(AuthorityConfig.read(file));
    long epoch = fixture.committee.epoch();
    try (TestClient client = TestClient.tcp(authority)) {
      client.send(emptyBatch(epoch));
      assertEquals(
          ErrorCode.UNSUPPORTED, assertInstanceOf(ErrorMessage.class, client.receive()).code());

      TransferOrder order =
          fixture.members.order(fixture.payer, TestCommittee.key(3).publicKey(), 1, 0);
      client.ask(TransferResponse.class, new TransferRequest(2, epoch, order));
    } finally {
      authority.stop();
    }
  }

  private static byte[] emptyBatch(long epoch) {
    byte[] bytes = new byte[64];
    var encoder = new BatchTransferRequestEncoder();
    encoder
        .wrapAndApplyHeader(new UnsafeBuffer(bytes), 0, new MessageHeaderEncoder())
        .requestId(1)
        .epoch(epoch)
        .ordersCount(0);
    return Arrays.copyOf(bytes, encoder.limit());
  }
}

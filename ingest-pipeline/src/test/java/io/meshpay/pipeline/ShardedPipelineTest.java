package io.meshpay.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.pipeline.request.AuxiliaryService;
import io.meshpay.pipeline.response.RecentRecipients;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ConflictRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.shard.CreditResult;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.shard.ShardCredit;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** Tests the pipelines of two shards, between which the test carries the credits. */
final class ShardedPipelineTest {
  private static final TestCommittee COMMITTEE = TestCommittee.of(1, 1, 1, 1).withEpochs();
  private static final ShardMap MAP = ShardMap.of(COMMITTEE.committee(), 2);
  private static final SigningKey PAYER = keyIn(0);
  private static final PublicKey PAYEE = keyIn(1).publicKey();

  private final SteppedAuthority source = shard(0);
  private final SteppedAuthority destination = shard(1);

  ShardedPipelineTest() throws IOException {}

  private static SigningKey keyIn(int shard) {
    return IntStream.range(0, 4)
        .mapToObj(TestCommittee::key)
        .filter(key -> MAP.shardOf(key.publicKey()) == shard)
        .findFirst()
        .orElseThrow();
  }

  private static SteppedAuthority shard(int index) throws IOException {
    return new SteppedAuthority(COMMITTEE, Shard.of(MAP, index), new SplittableRandom(index));
  }

  private static Message ask(SteppedAuthority shard, Message request) throws Exception {
    shard.receive(request);
    shard.finish();
    return shard.link().take();
  }

  private void pay(PublicKey payee, long number) throws Exception {
    TransferOrder order = COMMITTEE.order(PAYER, payee, 10, number);
    assertInstanceOf(
        ConfirmationResponse.class,
        ask(source, new ConfirmationRequest(1, COMMITTEE.certificate(order, 0, 1, 2))));
  }

  @Test
  void onlyForeignPaymentsBecomeCreditsAndTheyWakeLongPolls() throws Exception {
    // More payments than the ring has slots, so that local ones reuse the slots of foreign ones.
    for (int number = 0; number < 42; number++) {
      pay(number % 3 == 0 ? PAYEE : PAYER.publicKey(), number);
    }
    ExpandableArrayBuffer credits = new ExpandableArrayBuffer();
    int[] length = {0};
    try (JournalReader reader = JournalReader.open(source.disk, source.identity)) {
      reader.forEach(
          1,
          42,
          record -> {
            assertEquals(record.position() % 3 == 1 ? 0b10 : 0, record.destinations());
            length[0] += record.destinations() == 0 ? 0 : record.writeCredit(1, credits, length[0]);
          });
    }
    RecentRecipients paid = watch(destination);
    CompletableFuture<Long> watermark =
        destination.pipeline.change((ledger, changes) -> {
          ShardCredit credit = new ShardCredit();
          for (int at = 0; at < length[0]; at += credit.length()) {
            assertEquals(
                CreditResult.APPLIED, ledger.credits().apply(credit.wrap(credits, at, length[0])));
            changes.appendCredit(credit);
          }
          return ledger.credits().watermark(0);
        });
    destination.finish();

    assertEquals(40, watermark.getNow(0L));
    assertEquals(14, paid.lastPosition(PAYEE));
    assertEquals(
        1140,
        EpochState.export(destination.restart().ledger())
            .balance(PAYEE, TestCommittee.USD)
            .longValueExact());
    assertEquals(40, source.restart().ledger().credits().lastSent(1));
  }

  private static RecentRecipients watch(SteppedAuthority shard) {
    List<RecentRecipients> tables = new ArrayList<>();
    var _ =
        shard.pipeline.receiver(
            Map.of(
                AuxiliaryService.HISTORY,
                new MessageHandler() {
                  @Override
                  public void onMessage(Link link, DirectBuffer buffer, int offset, int length) {
                    throw new AssertionError("no history is requested");
                  }

                  @Override
                  public void follow(RecentRecipients accounts) {
                    tables.add(accounts);
                  }
                }));
    tables.getFirst().setWatched(true);
    return tables.getFirst();
  }

  @Test
  void shardSaysNothingAboutAForeignAccount() throws Exception {
    for (Message read : List.of(new AccountInfoRequest(1, PAYEE), new ConflictRequest(2, PAYEE))) {
      assertEquals(
          ErrorCode.NOT_VOTING, assertInstanceOf(ErrorMessage.class, ask(source, read)).code());
    }
    assertInstanceOf(AccountInfoResponse.class, ask(destination, new AccountInfoRequest(3, PAYEE)));
  }
}

package io.meshpay.cluster.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.cluster.config.Shape;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.member.ChangeLedger;
import io.meshpay.core.change.member.EpochEnd;
import io.meshpay.core.change.member.ShardHeads;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Every parser either accepts mutated input or rejects it with its declared exception. */
final class ChangeMessagesFuzzTest {
  private interface Parser {
    Object parse(byte[] bytes) throws IOException, InvalidChangeException;
  }

  private final Random random = Seed.random();
  private final TestCommittee members = TestCommittee.of(1);
  private final Digest digest = members.committee().id();
  private final TreeHead head = new TreeHead(1, 2, digest);
  private final TransferOrder order =
      members.order(TestCommittee.key(1), TestCommittee.key(2).publicKey(), 1, 0);

  @Test
  void messagesOfTheEpochsService() throws Exception {
    EpochRequest request = new EpochRequest(EpochRequest.Kind.OFFER, 1, 2, digest);
    fuzz(request, request.toBytes(), bytes -> Pieces.parse(bytes, EpochRequest::read));
    Inventory inventory = new Inventory(1L, true, false, List.of(digest), List.of(digest));
    fuzz(inventory, inventory.toBytes(), bytes -> Pieces.parse(bytes, Inventory::read));
    EpochDescription description =
        new EpochDescription(
            "{}",
            new EpochDescription.Seat(new Shape(2, null), "key", 3, 4),
            new EpochEnd(List.of(5L, 6L)));
    fuzz(description, description.toBytes(), bytes -> Pieces.parse(bytes, EpochDescription::read));
    ChangePlan plan =
        ChangePlan.unchanged(members.committee(), 1, TestCommittee.key(9).publicKey());
    Offer offer =
        new Offer(
            plan,
            Approval.sign(members.committee(), plan, members.memberKey(0), TestCommittee.key(8)),
            new Shape(2, TestCluster.file(List.of("a", "b", "c"))));
    fuzz(
        offer, offer.write(new FieldWriter()).toBytes(), bytes -> Pieces.parse(bytes, Offer::read));
  }

  @Test
  void messagesOfTheChangeService() throws Exception {
    ShardRequest request =
        new ShardRequest(
            ShardRequest.Kind.EXECUTE,
            1,
            2,
            3,
            List.of(new ConfirmationRequest(4, members.certificate(order, 0))));
    fuzz(request, request.toBytes(), ShardRequest::parse);
    Ledger ledger =
        Ledger.open(
            new HeapAccountStore(9),
            members.committee(),
            List.of(),
            AccountKeys::isAcceptable,
            () -> 7);
    ledger.credit(Buffers.of(order.payer().toBytes()), 0, TestCommittee.USD, 1);
    byte[] export =
        ShardExport.encode(
            new ChangeLedger.Export(EpochState.export(ledger), List.of(order), head));
    fuzz(List.of(order), export, bytes -> ShardExport.parse(bytes).pending());
    fuzz(
        new ShardHeads(List.of(head)),
        new FieldWriter().i32(1).raw(head.toBytes()).toBytes(),
        bytes -> Pieces.parse(bytes, ShardHeads::read));
  }

  private void fuzz(Object expected, byte[] valid, Parser parser) throws Exception {
    assertEquals(expected, parser.parse(valid));
    for (int round = 0; round < 200 * Seed.ROUNDS; round++) {
      byte[] truncated = Arrays.copyOf(valid, random.nextInt(valid.length));
      assertFalse(accepts(parser, truncated));
      byte[] mutated = valid.clone();
      mutated[random.nextInt(mutated.length)] = (byte) random.nextInt();
      var _ = accepts(parser, mutated);
    }
  }

  private static boolean accepts(Parser parser, byte[] bytes) {
    try {
      var _ = parser.parse(bytes);
      return true;
    } catch (IOException | InvalidChangeException rejected) {
      return false;
    }
  }
}

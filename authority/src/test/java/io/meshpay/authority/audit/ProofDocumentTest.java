package io.meshpay.authority.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.core.change.member.ShardHeads;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.read.InclusionProof;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ProofDocumentTest {
  @Test
  void shardHeadsRoundTripAndCorruptOnesAreRefusedOrCommitToAnotherHead() {
    TransferOrder order =
        TestCommittee.of(1).order(TestCommittee.key(2), TestCommittee.key(3).publicKey(), 1, 0);
    Digest root = order.digest();
    ShardHeads heads = new ShardHeads(List.of(new TreeHead(1, 0, root), new TreeHead(25, 0, root)));
    ProofDocument good =
        new ProofDocument(order, new InclusionProof(ChangeKind.VOTE, 1, root, 1, List.of()), heads);
    String text = good.toJson(root).toString();
    assertEquals(good, ProofDocument.parse(text));

    Random random = Seed.random();
    int start = text.indexOf('[', text.indexOf("shardHeads"));
    for (int round = 0; round < 1_000 * Seed.ROUNDS; round++) {
      char[] corrupt = text.toCharArray();
      corrupt[random.nextInt(start, corrupt.length)] = "019f-\",:[]{}x".charAt(random.nextInt(13));
      ShardHeads parsed;
      try {
        parsed = ProofDocument.parse(new String(corrupt)).shardHeads();
      } catch (IllegalArgumentException refused) {
        continue;
      }
      assertEquals(
          Arrays.equals(corrupt, text.toCharArray()),
          parsed != null && parsed.combined().equals(heads.combined()));
    }
  }
}

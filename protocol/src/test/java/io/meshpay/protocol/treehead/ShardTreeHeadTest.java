package io.meshpay.protocol.treehead;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.example.Example;
import io.meshpay.protocol.json.InvalidJsonException;
import io.meshpay.protocol.treehead.SignedTreeHead.Standing;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ShardTreeHeadTest {
  private final TestCommittee members = TestCommittee.of(1);
  private final SignatureVerifier verifier = SignatureVerifiers.best();

  private ShardTreeHead sign(int shard, int shards) {
    return ShardTreeHead.sign(
        members.memberKey(0), members.committee(), shard, shards, Example.treeHead().head());
  }

  @Test
  void headOfOneShardIsNoHeadOfAnotherOrOfTheWholeAuthority() {
    ShardTreeHead head = sign(1, 4);
    assertEquals(Standing.GENUINE, head.check(members.committee(), verifier));
    assertEquals(Standing.BAD_SIGNATURE, head.signed().check(members.committee(), verifier));
    for (ShardTreeHead relabelled :
        List.of(
            new ShardTreeHead(2, 4, head.signed()),
            new ShardTreeHead(1, 2, head.signed()),
            new ShardTreeHead(0, 1, head.signed()),
            new ShardTreeHead(1, 4, sign(0, 1).signed()))) {
      assertEquals(Standing.BAD_SIGNATURE, relabelled.check(members.committee(), verifier));
    }
  }

  @Test
  void headOfTheOnlyShardIsThatOfSingleMachine() {
    ShardTreeHead head = sign(0, 1);
    assertEquals(Standing.GENUINE, head.signed().check(members.committee(), verifier));
    assertEquals(TreeHeadJson.write(head.signed()), TreeHeadJson.writeWithShard(head));
    assertEquals(head, TreeHeadJson.parseWithShard(TreeHeadJson.write(head.signed())));
  }

  @Test
  void readerWithoutShardsRefusesTheHeadOfShard() {
    String json = TreeHeadJson.writeWithShard(sign(3, 4));
    assertEquals(sign(3, 4), TreeHeadJson.parseWithShard("{\"treeHead\":" + json + "}"));
    assertTrue(
        String.valueOf(
                assertThrows(InvalidJsonException.class, () -> TreeHeadJson.parse(json))
                    .getMessage())
            .contains("requires the feature \"shards\""));
  }

  @Test
  void corruptJsonIsRefusedOrChangesNothingThatIsSigned() {
    Random random = Seed.random();
    ShardTreeHead good = sign(3, 4);
    for (int round = 0; round < 500 * Seed.ROUNDS; round++) {
      char[] json = TreeHeadJson.writeWithShard(good).toCharArray();
      json[random.nextInt(60)] = "0159-\",:[ x".charAt(random.nextInt(11));
      ShardTreeHead parsed;
      try {
        parsed = TreeHeadJson.parseWithShard(new String(json));
      } catch (InvalidJsonException refused) {
        continue;
      }
      assertEquals(
          parsed.equals(good), parsed.check(members.committee(), verifier) == Standing.GENUINE);
    }
  }
}

package io.meshpay.protocol.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.VerifiedSignatures;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A program that embeds the client needs no JVM flags, also when the committee is busy. */
@Tag("system")
final class WithoutJvmFlagsTest {
  @Test
  void checksBatchSignedVotesAndFindsShards() throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    assertEquals("unsafe false, valid 4, shard 0", output.lines().toList().getLast());
  }

  static final class Program {
    private Program() {}

    public static void main(String[] arguments) {
      PublicKey gateway = TestCommittee.key(9).publicKey();
      TestCommittee committee = TestCommittee.of(1, 1, 1, 1).withGateways(gateway);
      List<Digest> orders =
          IntStream.range(0, 4).mapToObj(i -> Digest.sha256(ByteBuffer.allocate(i))).toList();
      List<SignedLeaf> votes =
          SignedLeaf.sign(committee.memberKey(0), committee.context(), Domain.VOTE_ROOT, 0, orders);
      CertificateCheck check =
          new CertificateCheck(
              committee.committee(), SignatureVerifiers.best(), new VerifiedSignatures(64));
      long valid =
          IntStream.range(0, 4)
              .filter(i -> check.checkVote(orders.get(i), votes.get(i)).isValid())
              .count();
      int shard = ShardMap.of(committee.committee(), 8).shardOf(gateway);
      System.out.println("unsafe " + Buffers.hasUnsafe() + ", valid " + valid + ", shard " + shard);
    }
  }
}

package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.meshpay.cli.CommandRun;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.UUID;

/**
 * The accounts and votes of a cluster that a release wrote, which {@code cluster.md} beside the
 * data describes. It is the only member of its committee, so each of its votes decides a payment.
 */
final class RecordedVotes {
  static final String ARCHIVE = "0.0.3/cluster.zip";

  private static final long EPOCH = 2;
  private static final long SEQUENCE_NUMBER = 2;

  private RecordedVotes() {}

  /** Returns a machine's directory of the current epoch. */
  static Path epoch(Server machine) {
    return machine.file("data/epochs/" + EPOCH);
  }

  static SigningKey key(int account) {
    byte[] seed = new byte[SigningKey.SEED_BYTES];
    Arrays.fill(seed, (byte) account);
    return SigningKey.fromSeed(seed);
  }

  /** Asks for a vote for an account's next payment. Each amount is another order. */
  static Message vote(Server machine, int payer, long amount) throws IOException {
    Committee committee = CommitteeFile.read(machine.file("committee.json"));
    TransferOrder order =
        TransferOrder.sign(
            key(payer),
            committee.signingContext(),
            new UUID(payer, amount),
            key(payer % 6 + 1).publicKey(),
            1,
            amount,
            SEQUENCE_NUMBER,
            1);
    return machine.askDespite(
        new TransferRequest(1, EPOCH, order), ErrorCode.OVERLOADED, ErrorCode.NOT_VOTING);
  }

  static void assertNoSecondVote(Server machine, int payer) throws IOException {
    assertEquals(
        ErrorCode.CONFLICTING_ORDER,
        assertInstanceOf(ErrorMessage.class, vote(machine, payer, 999), "a second vote").code());
  }

  /** Waits until {@code cluster status} prints a text, and returns that run. */
  static CommandRun awaitClusterStatus(Server machine, String text) {
    return Poll.until(() -> machine.run("cluster status"), run -> run.out().contains(text));
  }

  /** Follows the advice for a damaged machine that is stopped, and launches it. */
  static void replace(Server machine) throws Exception {
    FileTrees.delete(machine.file("data"));
    machine.replaceMachine();
    machine.launch();
  }
}

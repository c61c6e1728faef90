package io.meshpay.authority.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuthorityFixture;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.EquivocationFile;
import io.meshpay.authority.peer.equivocation.Equivocation;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.testing.TestCommittee;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

final class AuthorityEquivocationsCommandTest {
  @TempDir Path temporary;
  private AuthorityFixture folder;
  private Path config;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @BeforeEach
  void write() throws Exception {
    folder = new AuthorityFixture(temporary);
    config =
        Files.writeString(temporary.resolve("authority.toml"), folder.config.toToml(temporary));
  }

  private int run(String... more) {
    List<String> arguments = new ArrayList<>(List.of("equivocations", "--config"));
    arguments.add(config.toString());
    arguments.addAll(List.of(more));
    return new CommandLine(new AuthorityCommand())
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(arguments.toArray(String[]::new));
  }

  private TransferOrder order(long amount) {
    return TransferOrder.sign(
        folder.payer,
        folder.committee.signingContext(),
        new UUID(1, amount),
        TestCommittee.key(4).publicKey(),
        TestCommittee.USD,
        amount,
        3,
        AuthorityFixture.NOW_MICROS + amount);
  }

  private void note(TransferOrder first, TransferOrder second) throws Exception {
    Files.createDirectories(folder.config.data());
    new EquivocationFile(folder.config.data())
        .write(List.of(new Equivocation(Equivocation.Pair.of(first, second), 1_000_000)));
  }

  @Test
  void showsTheNewestProofOfAllEpochs() throws Exception {
    Committee next = folder.members.next().committee();
    Files.writeString(folder.config.committee(), CommitteeJson.write(next));
    note(order(125), order(8000));
    assertEquals(0, run());
    assertTrue(out.toString().contains("80.00"), out.toString());

    Path later =
        new EpochDirectories(DataDirectory.DISK, folder.config.data(), next.genesisEpoch())
            .folder(next.epoch());
    new EquivocationFile(Files.createDirectories(later))
        .write(List.of(new Equivocation(Equivocation.Pair.of(order(125), order(900)), 2_000_000)));
    out.getBuffer().setLength(0);
    assertEquals(0, run());
    assertEquals(3, out.toString().lines().count());
    assertTrue(out.toString().contains("9.00"), out.toString());
  }

  @Test
  void showsBothPayments() throws Exception {
    note(order(125), order(8000));
    assertEquals(0, run());
    List<String> lines = out.toString().lines().toList();
    String payer = Address.format(folder.payer.publicKey());
    String payee = Address.format(TestCommittee.key(4).publicKey());
    assertEquals(3, lines.size());
    assertEquals(payer + "  sequence number 3, detected 1970-01-01T00:00:01Z", lines.getFirst());
    assertTrue(lines.get(1).contains(" 1.25 USD  to " + payee + "  signed 2026-11-21T12:00:00"));
    assertTrue(lines.get(2).contains("80.00 USD  to " + payee));
  }

  @Test
  void printsJson() throws Exception {
    note(order(125), order(8000));
    assertEquals(0, run("--json"));
    JsonNode found = JsonTrees.parse(out.toString()).path("equivocations").path(0);
    assertEquals(Address.format(folder.payer.publicKey()), found.path("account").asString());
    assertEquals("3", found.path("sequenceNumber").asString());
    assertEquals("1000000", found.path("foundMicros").asString());
    assertEquals("125", found.path("payments").path(0).path("units").asString());
    assertEquals("80.00", found.path("payments").path(1).path("amount").asString());
  }

  @Test
  void ignoresProofWithInvalidSignature() throws Exception {
    note(order(125), order(8000).withSignature(order(125).signature()));
    assertEquals(0, run());
    assertEquals(
        "authority-1 knows of no account that signed two payments with the same"
            + " sequence number.",
        out.toString().strip());
  }

  @Test
  void reportsMissingFiles() throws Exception {
    assertEquals(2, run("--json"));
    String message = "data directory " + folder.config.data() + " does not exist";
    assertTrue(err.toString().contains(message), err.toString());
    assertTrue(JsonTrees.parse(out.toString()).path("message").asString().contains(message));
    Files.delete(config);
    assertEquals(2, run());
    assertTrue(err.toString().contains(config.toString()), err.toString());
  }
}

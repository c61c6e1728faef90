package io.meshpay.site.stall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.desk.TestNode;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StallCommandTest {
  @TempDir private Path directory;
  private TestNode node;
  private Path stalls;

  @BeforeEach
  void open() throws Exception {
    node = new TestNode(directory);
    stalls = directory.resolve("stalls.json");
    for (int key : List.of(8, 9)) {
      try (DiskWalletStorage storage = new DiskWalletStorage(wallet(key))) {
        Wallet.create(storage, TestCommittee.key(key), null);
      }
    }
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void signsWhileTheGatewayHasItsWalletOpen() throws Exception {
    Path sticker = directory.resolve("sticker.html");
    try (var _ = Wallet.open(new DiskWalletStorage(wallet(9)))) {
      TestNode.Run run =
          node.run(
              new StallCommand(),
              "--address",
              TestNode.address(1),
              "--name",
              "Café <i>",
              "--wallet",
              wallet(9).toString(),
              "--sticker",
              sticker.toString());
      assertEquals(ExitCode.DONE, run.exitCode());
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    body.write(TestCommittee.key(1).publicKey().toBytes());
    body.write("Café <i>".getBytes(StandardCharsets.UTF_8));
    SignatureBatch batch = new SignatureBatch(1);
    int entry =
        batch.add(
            TestCommittee.key(9).publicKey(),
            StallFile.read(stalls).getFirst().signature(),
            TestNode.COMMITTEE.signingContext().prefix(Domain.STALL_NAME),
            body.toByteArray());
    SignatureVerifiers.best().verify(batch);
    assertTrue(batch.isValid(entry));
    assertTrue(Files.readString(sticker).contains("<h1>Café &lt;i&gt;</h1>"));
  }

  @Test
  void renamesAndRemoves() throws Exception {
    assertEquals(ExitCode.DONE, sign(1, "Coffee", 9).exitCode());
    assertEquals(ExitCode.DONE, sign(2, "Tea", 9).exitCode());
    assertEquals(ExitCode.DONE, sign(1, "Cake", 9).exitCode());
    assertEquals(
        "Tea",
        node.run(new StallCommand(), "--address", TestNode.address(2), "--remove").text("name"));
    assertEquals(List.of("Cake"), StallFile.read(stalls).stream().map(Stall::name).toList());
  }

  @Test
  void refusalsLeaveTheListUnchanged() throws Exception {
    assertEquals(ExitCode.DONE, sign(1, "Coffee", 9).exitCode());
    String before = Files.readString(stalls);
    assertEquals("EXISTS", sign(2, " COFFEE ", 9).text("code"));
    assertEquals("USAGE", sign(2, "Tea", 8).text("code"), "not a gateway's wallet");
    for (String name :
        List.of(" ", "ä".repeat(33), "Cof" + Character.toString(0x200B) + "fee", "a\nb")) {
      assertEquals("USAGE", sign(2, name, 9).text("code"), name);
    }
    assertEquals(
        "UNKNOWN_STALL",
        node.run(new StallCommand(), "--address", TestNode.address(2), "--remove").text("code"));
    assertEquals(before, Files.readString(stalls));

    String truncated = before.substring(0, Seed.splittable().nextInt(before.length() - 1));
    Files.writeString(stalls, truncated);
    assertEquals("BAD_FILE", sign(2, "Tea", 9).text("code"));
    assertEquals(truncated, Files.readString(stalls));
  }

  @Test
  void aRevokedGatewayCannotSign() throws Exception {
    Committee genesis = TestNode.COMMITTEE;
    TestCommittee revoked = TestCommittee.of(1).withGateways(TestCommittee.key(9).publicKey());
    Files.writeString(
        directory.resolve("committee.json"),
        CommitteeJson.write(
            revoked.next(genesis.gateways(), Set.of(0), genesis.tokens()).committee()));
    TestNode.Run run = sign(1, "Coffee", 9);
    assertEquals("USAGE", run.text("code"));
    assertTrue(run.text("message").contains("revoked"), run.text("message"));
    assertEquals(List.of(), StallFile.read(stalls));
  }

  private TestNode.Run sign(int stall, String name, int key) {
    return node.run(
        new StallCommand(),
        "--address",
        TestNode.address(stall),
        "--name",
        name,
        "--wallet",
        wallet(key).toString());
  }

  private Path wallet(int key) {
    return directory.resolve(key + ".wallet");
  }
}

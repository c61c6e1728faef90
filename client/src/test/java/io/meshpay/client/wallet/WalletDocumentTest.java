package io.meshpay.client.wallet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class WalletDocumentTest {
  @Test
  void reportsWalletOfNewerVersion() throws WalletException {
    WalletDocument fresh = WalletDocument.fresh(KeyDocument.write(TestCommittee.key(1)));
    String text = new String(fresh.toBytes(), StandardCharsets.UTF_8);
    assertEquals(fresh.account(), parse(text).account());
    // The first version field is the wallet's, and the second is its key's.
    String newer = text.replaceFirst("\"version\" : 1", "\"version\" : 6");
    String message =
        String.valueOf(assertThrows(WalletException.class, () -> parse(newer)).getMessage());
    assertTrue(message.contains("was written by a newer version of MeshPay"), message);
  }

  /** Advice to restore a backup does not help a user who passed a receipt instead of a wallet. */
  @Test
  void invalidJsonIsReportedAsPossiblyNotAWallet() {
    WalletException refused =
        assertThrows(WalletException.class, () -> parse("meshpay-receipt:1:AAAA"));
    String message = String.valueOf(refused.getMessage());
    assertTrue(message.startsWith("it is not a MeshPay wallet, or it is corrupt"), message);
  }

  private static WalletDocument parse(String text) throws WalletException {
    return WalletDocument.parse(text.getBytes(StandardCharsets.UTF_8));
  }

  private static WalletDocument withThaw() {
    TestCommittee committee = TestCommittee.of(1, 1, 1, 1).withEpochs();
    SigningKey key = TestCommittee.key(1);
    PublicKey payee = TestCommittee.key(2).publicKey();
    ThawOrder order =
        ThawOrder.sign(
            key,
            committee.context(),
            List.of(committee.order(key, payee, 1, 0), committee.order(key, payee, 2, 0)));
    ThawCertificate certificate =
        new ThawCertificate(
            committee.committee().epoch(), order, List.of(committee.vote(0, order.digest())));
    return WalletDocument.fresh(KeyDocument.write(key))
        .withThaw(new PendingThaw(order, certificate));
  }

  @Test
  void usesVersionFourOnlyWhileAThawIsStored() throws WalletException {
    WalletDocument thawing = withThaw();
    assertEquals(thawing.thaw(), WalletDocument.parse(thawing.toBytes()).thaw());
    assertTrue(new String(thawing.toBytes(), StandardCharsets.UTF_8).contains("\"version\" : 4"));
    assertFalse(
        new String(thawing.withThaw(null).toBytes(), StandardCharsets.UTF_8)
            .contains("\"version\" : 4"));
  }

  @Test
  void mutatedThawIsParsedOrReportedAsDamage() {
    long seed = Seed.printed();
    SplittableRandom random = new SplittableRandom(seed);
    byte[] valid = withThaw().toBytes();
    int start = new String(valid, StandardCharsets.UTF_8).indexOf("\"thaw\"");
    for (int i = 0; i < 500; i++) {
      byte[] mutated = valid.clone();
      mutated[random.nextInt(start, mutated.length)] = (byte) random.nextInt('0', 'z');
      try {
        var _ = WalletDocument.parse(mutated);
      } catch (WalletException e) {
        assertEquals(WalletException.Reason.DAMAGED, e.reason(), "seed " + seed);
      } catch (RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }
}

package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityConfig.Limits;
import io.meshpay.authority.data.AccountMap;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.ChronicleAccountStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the account map is only an index: whatever happens to it, the next start has the same
 * accounts.
 */
@Tag("system")
final class AccountMapTest extends RestartTestBase {
  @Test
  void rebuildsMapAfterUncleanStopRegardlessOfContents() throws Exception {
    Authority first = folder.start();
    TransferCertificate unconfirmed = executeOneAndCertifyAnother(first);
    String digest = stateDigest(first);
    assertTrue(first.stop());
    Files.delete(folder.config.data().resolve("clean-stop.toml"));
    Files.writeString(folder.config.data().resolve("accounts.map"), "half of a map");

    Authority second = folder.start();
    assertEquals(digest, stateDigest(second));
    assertResumes(second, unconfirmed);
    assertTrue(second.stop());
  }

  @Test
  void rebuildsMapThatDoesNotMatchCleanStop() throws Exception {
    Authority first = folder.start();
    Path map = folder.config.data().resolve("accounts.map");
    Path older = temporary.resolve("older.map");
    assertTrue(first.stop());
    Files.copy(map, older);
    Authority second = folder.start();
    TransferCertificate unconfirmed = executeOneAndCertifyAnother(second);
    assertTrue(second.stop());
    Files.copy(older, map, StandardCopyOption.REPLACE_EXISTING);

    Authority third = folder.start();
    assertResumes(third, unconfirmed);
    assertTrue(third.stop());
  }

  @Test
  void rebuildsInMemoryMapAtEveryStart() throws Exception {
    AuthorityConfig inMemory =
        folder.with(new Limits(1000, 64, 300_000, 256, 1, 5_000, false, false, 10, true));
    Authority first = AuthorityFixture.start(inMemory);
    TransferCertificate unconfirmed = executeOneAndCertifyAnother(first);
    String digest = stateDigest(first);
    assertTrue(first.stop());
    Path map = folder.config.data().resolve("accounts.map");
    assertFalse(Files.exists(map));
    for (AuthorityConfig config : List.of(inMemory, folder.config, inMemory)) {
      Authority next = AuthorityFixture.start(config);
      assertEquals(digest, stateDigest(next));
      assertTrue(next.stop());
      assertEquals(config.limits().accountsOnDisk(), Files.exists(map));
    }
    assertNextStartResumes(unconfirmed);
  }

  @Test
  void mapsOfManyShardsAreLeftToTheKernel() {
    Limits large = AuthorityFixture.limits(1_200_000, 1, 5_000);
    assertTrue(AccountMap.isHeldInMemory(large, 1));
    assertFalse(AccountMap.isHeldInMemory(large, 1_000_000));
  }

  /** Such a map is written only at shutdown. */
  @Test
  void reusesLargeMapAfterCleanStop() throws Exception {
    AuthorityConfig large = folder.with(AuthorityFixture.limits(1_200_000, 1, 60_000));
    Authority first = AuthorityFixture.start(large);
    TransferCertificate unconfirmed = executeOneAndCertifyAnother(first);
    assertTrue(first.stop());
    // Without these files, the map cannot be rebuilt.
    Files.delete(large.genesis());
    Files.write(large.data().resolve("snapshots/00000000000000000000.snapshot"), new byte[1]);

    Authority second = AuthorityFixture.start(large);
    assertResumes(second, unconfirmed);
    assertTrue(second.stop());
  }

  /** The state digest does not cover pending orders, so it cannot detect this. */
  @Test
  void rebuildsMapThatLostPendingOrder() throws Exception {
    TransferCertificate unconfirmed = payAndStop();
    Path map = folder.config.data().resolve("accounts.map");
    try (AccountStore store =
        ChronicleAccountStore.open(map.toFile(), folder.config.limits().accountsMax())) {
      AccountRecord head = new AccountRecord();
      UnsafeBuffer payer = new UnsafeBuffer(folder.payer.publicKey().toBytes());
      assertTrue(store.load(payer, 0, AccountStore.HEAD_SLOT, head));
      assertTrue(head.hasPending());
      for (int i = 0; head.hasPending(); i++) {
        byte was = head.buffer().getByte(i);
        head.buffer().putByte(i, (byte) 0);
        if (head.hasPending()) {
          head.buffer().putByte(i, was);
        }
      }
      store.store(payer, 0, AccountStore.HEAD_SLOT, head);
    }
    assertNextStartResumes(unconfirmed);
  }

  @Test
  void rejectsAccountLimitBelowExistingAccounts() throws Exception {
    TransferCertificate unconfirmed = payAndStop();
    AuthorityConfig tight = folder.with(AuthorityFixture.limits(1, 1, 5_000));
    OperatorException thrown =
        assertThrows(OperatorException.class, () -> AuthorityFixture.start(tight));
    assertTrue(thrown.isConfiguration());
    String message = String.valueOf(thrown.getMessage());
    assertTrue(message.contains("limits.accountsMax = 1 is too low: the state has 3"), message);
    assertNextStartResumes(unconfirmed);
  }

  @Test
  void rebuildsMapWhenAccountLimitChanges() throws Exception {
    TransferCertificate unconfirmed = payAndStop();
    Authority second = AuthorityFixture.start(folder.with(AuthorityFixture.limits(2000, 1, 5_000)));
    assertResumes(second, unconfirmed);
    assertTrue(second.stop());
  }
}

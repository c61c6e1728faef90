package io.meshpay.gateway.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Receipt;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.testing.TestCommittee;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LedgerOwnerTest {
  private static final SigningKey GATEWAY = TestCommittee.key(50);
  private static final String ADDRESS = Address.format(GATEWAY.publicKey());

  private final TestCommittee own =
      TestCommittee.of(1).withGateways(GATEWAY.publicKey()).withEpochs();
  private final TestCommittee other =
      TestCommittee.of(1).withGateways(TestCommittee.key(51).publicKey());

  @Test
  void keysShowTheCommitteeAndOrdersDecideIfAKeyHasServedTwo() throws Exception {
    TestCommittee withSameKey = TestCommittee.of(1, 1).withGateways(GATEWAY.publicKey());
    try (InMemoryLedger database = new InMemoryLedger(() -> 1)) {
      PrimaryLedger ledger = database.open();
      assertFalse(LedgerOwner.of(ledger).isForeignTo(other.committee()), "it is new");

      new RecoveryRepository(ledger).register(ADDRESS);
      assertFalse(LedgerOwner.of(ledger).isForeignTo(own.committee()));
      assertTrue(LedgerOwner.of(ledger).isForeignTo(other.committee()));

      var _ = ledger.book(List.of(new Credit("a", "mp1guest", "USD", 500, "")));
      assertTrue(ledger.assign(1, ADDRESS, 0));
      TransferOrder order = own.order(GATEWAY, TestCommittee.key(1).publicKey(), 500, 0);
      ledger.paid(1, new Receipt(own.certificate(order, 0)).text());
      LedgerOwner owner = LedgerOwner.of(ledger);
      assertFalse(owner.isForeignTo(own.committee()));
      assertFalse(owner.isForeignTo(own.next().committee()));
      assertTrue(owner.isForeignTo(withSameKey.committee()));
    }
  }

  @Test
  void aBackupOfTheFirstVersionShowsItsGatewayAndStaysUnchanged(@TempDir Path folder)
      throws Exception {
    Path file = folder.resolve("old.books");
    try (InputStream script =
            Objects.requireNonNull(getClass().getResourceAsStream("books-version-1.sql"));
        Connection connection = StatementCachingDriver.connectUncached(file);
        Statement statement = connection.createStatement()) {
      statement.executeUpdate(new String(script.readAllBytes(), UTF_8));
    }
    byte[] before = Files.readAllBytes(file);
    LedgerOwner owner = LedgerBackup.ownerOf(file);
    assertEquals(
        Set.of("mp1f8p26mvke9ncxk5z0jeps9tnwr5xsw08uhfcy6eh942n35ae25ssm52pn9"),
        owner.orders().keySet());
    assertTrue(owner.isForeignTo(own.committee()));
    assertArrayEquals(before, Files.readAllBytes(file));
  }
}

package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the marker's file. {@link RecoveryContract} tests what the marker detects. */
final class RollbackMarkerTest {
  @Test
  void aMarkerThatRootWritesBelongsToTheOwnerOfTheWallet(@TempDir Path directory) throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can give files away");
    UserPrincipal service =
        directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody");
    Path wallet = Files.setOwner(Files.createFile(directory.resolve("gateway.wallet")), service);
    RollbackMarker.beside(wallet).invalidate();
    assertEquals(service, Files.getOwner(directory.resolve("gateway.ledger-marker")));
  }
}

package io.meshpay.gateway.list;

import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;

/**
 * A directory of wallets created for credit recipients who have no address. A name always maps to
 * the same file, so importing a list again finds the wallets created the first time.
 *
 * @param directory created if it does not exist
 */
public record WalletDirectory(Path directory) {
  private static final int NAME_MAX = 60;
  private static final int HASH_DIGITS = 12;

  /** Returns the path of a recipient's wallet. */
  public Path file(String id) {
    String plain =
        id.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]+", "-").replaceAll("^-|-$", "");
    String part = plain.substring(0, Math.min(plain.length(), NAME_MAX));
    // Different names may be simplified to the same text; the hash keeps their files apart.
    return directory.resolve(part + "-" + ShortHash.of(id, HASH_DIGITS) + ".wallet");
  }

  /** Whether a recipient's wallet exists. */
  public boolean has(String id) {
    return Files.exists(file(id));
  }

  /** Returns the address of a recipient's wallet, creating the wallet if necessary. */
  public String address(String id) throws IOException, WalletException {
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Path file = file(id);
    if (!Files.exists(file)) {
      try (DiskWalletStorage storage = new DiskWalletStorage(file)) {
        Wallet.create(storage, SigningKey.generate(), null);
      }
    }
    return Address.format(Wallet.view(new DiskWalletStorage(file)).account());
  }
}

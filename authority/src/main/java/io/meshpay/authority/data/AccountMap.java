package io.meshpay.authority.data;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.ChronicleAccountStore;
import io.meshpay.state.store.WriteBackAccountStore;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the Chronicle Map that stores accounts, for the live ledger or for a snapshot under
 * construction.
 */
public final class AccountMap {
  private static final Logger LOG = LoggerFactory.getLogger(AccountMap.class);

  /**
   * The disk space per entry in Chronicle Map, with the layout of {@link ChronicleAccountStore}.
   */
  private static final long FILE_BYTES_PER_ENTRY = 238;

  private AccountMap() {}

  /** Returns the approximate file size. */
  static long fileBytes(AuthorityConfig.Limits limits) {
    return limits.accountsMax() * FILE_BYTES_PER_ENTRY;
  }

  /**
   * Opens the map in a file, or an empty in-memory map if so configured.
   *
   * @throws IOException if the file is unusable or memory is insufficient
   */
  static AccountStore open(Path file, AuthorityConfig.Limits limits) throws IOException {
    ChronicleAccountStore map =
        limits.accountsOnDisk()
            ? ChronicleAccountStore.open(file.toFile(), limits.accountsMax())
            : ChronicleAccountStore.inMemory(limits.accountsMax());
    return new WriteBackAccountStore(map, limits.accountsCached());
  }

  /**
   * Loads and initialises the map's library, which takes about a second, so that a standby does not
   * delay payments when its epoch starts.
   */
  public static void warmUp(AuthorityConfig.Limits limits) {
    try (AccountStore _ = ChronicleAccountStore.inMemory(Math.min(limits.accountsMax(), 64))) {
      LOG.debug("the account map's library is loaded");
    } catch (IOException e) {
      LOG.warn("cannot create an account map: {}", e.getMessage());
    }
  }

  /** Opens an empty map, replacing any existing one. */
  public static AccountStore openEmpty(
      DataDirectory directory, Path file, AuthorityConfig.Limits limits) throws IOException {
    directory.deleteMap(file);
    return open(file, limits);
  }
}

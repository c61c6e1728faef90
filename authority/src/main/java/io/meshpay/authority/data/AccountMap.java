package io.meshpay.authority.data;

import com.sun.management.OperatingSystemMXBean;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.ChronicleAccountStore;
import io.meshpay.state.store.WriteBackAccountStore;
import java.io.IOException;
import java.lang.management.ManagementFactory;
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

  /** The writeback of a smaller file does not delay the journal noticeably. */
  private static final long WRITEBACK_BYTES_MAX = 256 << 20;

  private AccountMap() {}

  /** Returns the approximate file size. */
  static long fileBytes(AuthorityConfig.Limits limits) {
    return limits.accountsMax() * FILE_BYTES_PER_ENTRY;
  }

  /**
   * Returns whether a running authority holds the map in its own memory. A large file is then
   * written only at shutdown, because its writeback would delay the journal's fsyncs. A file that
   * could take more than half of the machine's memory is left to the kernel, which can evict it.
   *
   * @param maps the number of such maps that the machine may hold: one for each shard
   */
  public static boolean isHeldInMemory(AuthorityConfig.Limits limits, int maps) {
    return !limits.accountsOnDisk()
        || (fileBytes(limits) > WRITEBACK_BYTES_MAX
            && ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
            && fileBytes(limits) <= system.getTotalMemorySize() / 2 / maps);
  }

  /**
   * Opens the live ledger's map in its file, or an empty in-memory map if so configured.
   *
   * @throws IOException if the file is unusable or memory is insufficient
   */
  static AccountStore open(DataDirectory directory, AuthorityConfig.Limits limits, Shard shard)
      throws IOException {
    return open(directory.accounts(), limits, isHeldInMemory(limits, shard.count()));
  }

  private static AccountStore open(Path file, AuthorityConfig.Limits limits, boolean isHeld)
      throws IOException {
    ChronicleAccountStore map;
    if (!limits.accountsOnDisk()) {
      map = ChronicleAccountStore.inMemory(limits.accountsMax());
    } else if (isHeld) {
      map = ChronicleAccountStore.openWithoutWriteback(file.toFile(), limits.accountsMax());
    } else {
      map = ChronicleAccountStore.open(file.toFile(), limits.accountsMax());
    }
    try {
      return new WriteBackAccountStore(map, limits.accountsCached());
    } catch (RuntimeException e) {
      map.close();
      throw new IOException(file + " cannot be read as an account map: " + e.getMessage(), e);
    }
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

  /** Opens an empty map for the live ledger, replacing any existing one. */
  static AccountStore openEmpty(DataDirectory directory, AuthorityConfig.Limits limits, Shard shard)
      throws IOException {
    directory.deleteMap(directory.accounts());
    return open(directory, limits, shard);
  }

  /** Opens an empty map for a snapshot under construction, replacing any existing one. */
  public static AccountStore openDraft(DataDirectory directory, AuthorityConfig.Limits limits)
      throws IOException {
    directory.deleteMap(directory.draft());
    return open(directory.draft(), limits, false);
  }
}

package io.meshpay.authority.data;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.config.OpeningBalances;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.node.file.DirectoryLock;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.shard.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The storage part of {@code meshpay authority check}: runs the startup checks on the data
 * directory, archive and free disk space without changing anything.
 */
public final class StoragePreflight {
  private final AuthorityConfig config;
  private final AuthorityFiles files;
  private final Consumer<String> warnings;

  /** The data directory, or its nearest existing ancestor. */
  private final Path existingAncestor;

  /**
   * @param warnings receives problems that should be fixed but do not prevent startup
   */
  public StoragePreflight(AuthorityConfig config, AuthorityFiles files, Consumer<String> warnings) {
    this.config = config;
    this.files = files;
    this.warnings = warnings;
    existingAncestor = existingAncestor(config.data());
  }

  private static Path existingAncestor(Path wanted) {
    Path path = wanted.toAbsolutePath();
    while (!Files.exists(path) && path.getParent() != null) {
      path = path.getParent();
    }
    return path;
  }

  /**
   * Checks the preconditions of a first start.
   *
   * @throws OperatorException if the start would fail
   */
  public String checkFirstStart() throws OperatorException {
    checkFileSystem();
    checkRoom(config);
    requireGenesis();
    return "%s has no data yet: the first start will load %s".formatted(config.data(), origin());
  }

  /**
   * Checks that a standby will be able to create its data.
   *
   * @throws OperatorException if it could not
   */
  public static void checkRoom(AuthorityConfig config) throws OperatorException {
    Path ancestor = existingAncestor(config.data());
    requireWritable(ancestor);
    try {
      String shortage = shortage(config, ancestor);
      if (shortage != null) {
        throw OperatorException.refused(shortage);
      }
    } catch (IOException e) {
      throw DataDirectory.unusable(config.data(), e);
    }
  }

  private String origin() {
    return files.isGenesis() ? "genesis" : "the opening";
  }

  /**
   * Checks a start on existing data.
   *
   * @throws OperatorException if the start would fail
   */
  public String checkExistingData(DataIdentity identity, Lifecycle lifecycle)
      throws OperatorException {
    for (String name : List.of("", DataDirectory.JOURNAL, DataDirectory.SNAPSHOTS)) {
      requireWritable(config.data().resolve(name));
    }
    for (String name : List.of(DirectoryLock.FILE, DirectoryLock.SECOND, DataDirectory.ACCOUNTS)) {
      requireWritable(config.data().resolve(name));
    }
    try (DataDirectory directory = DataDirectory.inspect(config.data(), identity)) {
      long position = verify(directory, lifecycle);
      if (directory.isNew()) {
        requireGenesis();
      }
      requireArchive(directory, identity);
      checkFileSystem();
      String shortage = shortage(config, existingAncestor);
      if (shortage != null) {
        warnings.accept(shortage + ". Voting is paused until there is enough space");
      }
      return directory.isNew()
          ? "%s has no votes yet: the next start will load %s".formatted(config.data(), origin())
          : "%s is %s's %s, valid up to position %d"
              .formatted(
                  config.data(),
                  config.name(),
                  directory.isReadOnly() ? "backup (voting disabled)" : "data",
                  position);
    } catch (IOException e) {
      throw DataDirectory.unusable(config.data(), e);
    }
  }

  private long verify(DataDirectory directory, Lifecycle lifecycle) throws OperatorException {
    try {
      lifecycle.inspect();
      LocalLedgerHost ledger =
          new LocalLedgerHost(directory, files, config, Shard.WHOLE, config.data());
      lifecycle.checkForRollback(ledger);
      return lifecycle.verify(ledger);
    } catch (IOException e) {
      throw LocalLedgerHost.explain(config, e);
    }
  }

  private static void requireWritable(Path path) throws OperatorException {
    if (Files.exists(path) && !Files.isWritable(path)) {
      throw OperatorException.configuration("no permission to write to " + path);
    }
  }

  private void requireGenesis() throws OperatorException {
    TokenSet tokens =
        TokenSet.of(files.committee().tokens().stream().mapToInt(Token::id).toArray());
    try {
      StateRebuilder.Genesis origin =
          files.isGenesis()
              ? new OpeningBalances(
                  config.genesis(), files.committee(), tokens, config.limits().accountsMax())
              : EpochOpening.read(config.data(), files.committee());
      var _ = origin.read();
    } catch (IOException e) {
      throw e.getCause() instanceof OperatorException genesis
          ? genesis
          : OperatorException.configuration(FailureText.describe(e));
    }
  }

  /** Checks the archive. A temporarily unavailable archive does not prevent startup. */
  private void requireArchive(DataDirectory directory, DataIdentity identity)
      throws OperatorException, IOException {
    Path archive = config.journal().segments().archive();
    if (archive != null && !directory.isReadOnly()) {
      try {
        ArchiveMount.foreground(archive)
            .<OperatorException>run(() -> ArchiveDirectory.preflight(archive, directory, identity));
      } catch (ArchiveUnavailableException e) {
        warnings.accept(
            e.getMessage()
                + ". Old segments stay in the data directory until the archive is available");
      }
    }
  }

  private void checkFileSystem() {
    String advice = FileSystemAdvice.of(existingAncestor);
    if (advice != null) {
      warnings.accept("file system: " + advice);
    }
  }

  /** Describes the shortage of disk space for startup, or returns null if there is enough. */
  private static @Nullable String shortage(AuthorityConfig config, Path existingAncestor)
      throws IOException {
    long free = existingAncestor.toFile().getUsableSpace();
    long needed = bytesToAllocate(config);
    return free < needed && existingAncestor.toFile().getTotalSpace() > 0
        ? ("only %d MB are free at %s, but the account map and journal need %d MB: free"
                + " some disk space")
            .formatted(free >> 20, existingAncestor, needed >> 20)
        : null;
  }

  /** Returns the number of bytes that startup would allocate. */
  private static long bytesToAllocate(AuthorityConfig config) throws IOException {
    Path map = config.data().resolve(DataDirectory.ACCOUNTS);
    long mapBytes = config.limits().accountsOnDisk() ? AccountMap.fileBytes(config.limits()) : 0;
    long existingBytes = Files.exists(map) ? Files.size(map) : 0;
    return Math.max(0, mapBytes - existingBytes) + config.journal().segmentBytes();
  }
}

package io.meshpay.authority.data;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.disk.ReadableFile;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.epoch.MalformedStateException;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.store.AccountStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.Consumer;

/**
 * Loads the start of a later epoch into an empty account store, as {@link
 * io.meshpay.authority.config.OpeningBalances} does for genesis. The committee's id covers the
 * opening, and the opening covers the state, so a corrupt file is always detected.
 */
public final class EpochOpening implements StateRebuilder.Genesis {
  private final Path folder;
  private final Committee committee;
  private final Opening opening;
  private final Shard shard;

  private EpochOpening(Path folder, Committee committee, Opening opening, Shard shard) {
    this.shard = shard;
    this.folder = folder;
    this.committee = committee;
    this.opening = opening;
  }

  /**
   * Reads and checks the opening in an epoch's directory. The state is read when it is needed.
   *
   * @throws OperatorException if the file is missing or is not the committee's opening
   */
  public static EpochOpening read(Path folder, Committee committee) throws OperatorException {
    return read(folder, committee, Shard.WHOLE);
  }

  /** Reads and checks the opening for a store that holds one shard's part of the accounts. */
  public static EpochOpening read(Path folder, Committee committee, Shard shard)
      throws OperatorException {
    Path file = folder.resolve(EpochDirectories.OPENING);
    try {
      Opening opening = Opening.parse(Files.readAllBytes(file));
      if (!opening.digest().equals(committee.genesisDigest())) {
        throw corrupt(file, committee);
      }
      return new EpochOpening(folder, committee, opening, shard);
    } catch (InvalidChangeException e) {
      throw corrupt(file, committee);
    } catch (NoSuchFileException e) {
      throw missing(file);
    } catch (IOException e) {
      throw CommitteeFiles.unreadable(file, "opening", e);
    }
  }

  /** Returns the orders that the epoch has taken over from the previous one. */
  public List<Order> carried() {
    return opening.carried();
  }

  /**
   * {@inheritDoc}
   *
   * @throws IOException caused by an {@link OperatorException} if the file is unusable
   */
  @Override
  public Consumer<AccountStore> read() throws IOException {
    try {
      EpochState state = readState();
      return store -> state.importInto(store, committee, opening.carried(), shard);
    } catch (OperatorException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Verifies the state file without holding it in memory, and bypasses the page cache. */
  public void verifyState() throws OperatorException, IOException {
    MessageDigest sha256 = Digest.newSha256();
    ByteBuffer chunk = ByteBuffer.allocate(1 << 16);
    try (ReadableFile file = FileDisk.existing(folder).openUncached(EpochDirectories.STATE)) {
      for (long offset = 0; offset < file.length(); offset += chunk.capacity()) {
        file.readFully(chunk.clear(), offset);
        sha256.update(chunk.flip());
      }
    }
    if (!Digest.finish(sha256).equals(opening.stateHash())) {
      throw corrupt(folder.resolve(EpochDirectories.STATE), committee);
    }
  }

  private EpochState readState() throws OperatorException {
    Path file = folder.resolve(EpochDirectories.STATE);
    try {
      EpochState state = EpochState.parse(Files.readAllBytes(file));
      if (!state.hash().equals(opening.stateHash())) {
        throw corrupt(file, committee);
      }
      return state;
    } catch (MalformedStateException e) {
      throw corrupt(file, committee);
    } catch (NoSuchFileException e) {
      throw missing(file);
    } catch (IOException e) {
      throw CommitteeFiles.unreadable(file, "state", e);
    }
  }

  private static OperatorException missing(Path file) {
    return OperatorException.configuration(
        "%s file %s does not exist. Copy the file from another member or from a backup"
            .formatted(file.getFileName(), file));
  }

  private static OperatorException corrupt(Path file, Committee committee) {
    return OperatorException.configuration(
        ("%s is corrupt: it is not what epoch %d started from. Copy the file from another member"
                + " or from a backup")
            .formatted(file, committee.epoch()));
  }
}

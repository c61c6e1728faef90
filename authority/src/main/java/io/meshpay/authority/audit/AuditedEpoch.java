package io.meshpay.authority.audit;

import io.meshpay.authority.data.EpochDirectories;
import io.meshpay.authority.data.OfflineDataDirectory;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The files of one epoch in an authority's data directory.
 *
 * @param archive the epoch's archived segments, or null
 * @param next the committee of the following epoch, or null if this one has not ended
 * @param nextFolder the following epoch's directory, or null if this authority lacks its opening
 */
record AuditedEpoch(
    Committee committee,
    Path folder,
    @Nullable Path archive,
    @Nullable Committee next,
    @Nullable Path nextFolder) {

  boolean isGenesis() {
    return committee.epoch() == committee.genesisEpoch();
  }

  /** Returns whether the authority claims to have ended with the next opening's accounts. */
  boolean isMarkedComplete() {
    return Files.isRegularFile(folder.resolve(EpochDirectories.COMPLETE));
  }

  OfflineDataDirectory open() throws OperatorException {
    return OfflineDataDirectory.open(folder, committee, archive);
  }

  /** Returns what this epoch starts from, or null in the genesis epoch. */
  @Nullable SealedOpening readOpening() throws IOException {
    return isGenesis() ? null : SealedOpening.read(folder, committee);
  }

  /** Returns what the following epoch starts from, or null if that is not available. */
  @Nullable SealedOpening readNextOpening() throws IOException {
    return next == null || nextFolder == null ? null : SealedOpening.read(nextFolder, next);
  }
}

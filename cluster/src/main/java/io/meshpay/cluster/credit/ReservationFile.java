package io.meshpay.cluster.credit;

import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.disk.ReadableFile;
import io.meshpay.state.rules.CrossShardCredits;
import io.meshpay.state.shard.ReservationLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** Keeps a shard's {@link ReservationLog} in a replicated file, for one leadership. */
final class ReservationFile implements ReservationLog {
  private static final String NAME = "reservations";

  private final ReplicatedFiles files;
  private long sizeBytes;

  private ReservationFile(ReplicatedFiles files, long sizeBytes) {
    this.files = files;
    this.sizeBytes = sizeBytes;
  }

  /** Gives a ledger the reservations of earlier leaders, and the log for its own. */
  static void attach(ReplicatedFiles files, CrossShardCredits credits) {
    byte[] records = read(files.disk());
    credits.lead(records, new ReservationFile(files, records.length));
  }

  private static byte[] read(ReadableDisk disk) {
    try {
      if (!disk.exists(NAME)) {
        return new byte[0];
      }
      try (ReadableFile file = disk.openToRead(NAME)) {
        ByteBuffer records = ByteBuffer.allocate(Math.toIntExact(file.length()));
        file.readFully(records, 0);
        return records.array();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the shard's replicated file " + NAME, e);
    }
  }

  @Override
  public CompletableFuture<Void> append(byte[] records) {
    long offset = sizeBytes;
    sizeBytes += records.length;
    return files.write(NAME, offset, records);
  }

  @Override
  public boolean hasEnded() {
    return files.hasEnded();
  }
}

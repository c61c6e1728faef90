package io.meshpay.core.change.member;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.change.opening.OpeningHeader;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.epoch.EpochState;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the blobs of an epoch's opening on a machine that runs no {@link ChangeParticipant}
 * now, so that it can serve them when it does.
 */
public final class OpeningBlobs {
  private OpeningBlobs() {}

  /** Stores the opening and the state from which {@code next} starts. */
  public static void save(ChangeStorage to, Committee next, Opening opening, EpochState state)
      throws IOException {
    new ContentAddressedStore(to).save(next.epoch() - 1, opening, state);
  }

  /** Copies the blobs of the opening of {@code next}, except for missing or incomplete ones. */
  public static void copy(ReadableDisk from, ChangeStorage to, Committee next) throws IOException {
    long ended = next.epoch() - 1;
    byte[] headerBytes = read(from, ended, OpeningHeader.idOf(next));
    if (headerBytes == null) {
      return;
    }
    OpeningHeader header;
    try {
      header = OpeningHeader.parse(headerBytes);
    } catch (InvalidChangeException e) {
      throw new IOException(e.getMessage(), e);
    }
    ContentAddressedStore blobs = new ContentAddressedStore(to);
    for (BlobId id : List.of(header.state(), header.body(), OpeningHeader.idOf(next))) {
      byte[] bytes = read(from, ended, id);
      if (bytes != null) {
        blobs.save(ended, id, bytes);
      }
    }
  }

  private static byte @Nullable [] read(ReadableDisk from, long epoch, BlobId id)
      throws IOException {
    String name = ChangeFiles.name(epoch, ChangeFiles.BLOB + id.hash().toHex());
    byte[] bytes = from.exists(name) ? ChangeFiles.read(from, name, 0, id.bytes()) : null;
    return bytes != null && BlobId.of(bytes).equals(id) ? bytes : null;
  }

  /** Deletes the files of earlier epochs, except for the opening and state of this one. */
  public static void deleteObsolete(ChangeStorage storage, Committee current) throws IOException {
    new ContentAddressedStore(storage).deleteObsolete(current);
  }
}

package io.meshpay.core.change.member;

import io.meshpay.core.change.ballot.AcceptQuorum;
import io.meshpay.core.change.ballot.SealingState;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.plan.Mandate;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A member's {@link SealingState} and mandate on disk. The file's existence is the STOP record. */
final class SealingRecord {
  private record Contents(SealingState state, Mandate mandate) {}

  private final ChangeStorage disk;
  private final String name;
  private final ContentAddressedStore blobs;
  private @Nullable Contents contents;
  private @Nullable BlobId mandateId;
  private @Nullable BlobId lockId;

  SealingRecord(ChangeStorage disk, long epoch, ContentAddressedStore blobs) throws IOException {
    this.disk = disk;
    this.blobs = blobs;
    name = ChangeFiles.name(epoch, ChangeFiles.BALLOT);
    Contents stored =
        ChangeFiles.readDocument(
            disk, name, in -> new Contents(SealingState.read(in), Mandate.read(in)));
    if (stored != null) {
      publish(stored);
    }
  }

  /** Returns null until the member has stopped. */
  @Nullable SealingState state() {
    return contents == null ? null : contents.state;
  }

  /** Returns the mandate of the promised ballot. The member must have stopped. */
  Mandate mandate() {
    return Objects.requireNonNull(contents).mandate;
  }

  @Nullable BlobId mandateId() {
    return mandateId;
  }

  @Nullable BlobId lockId() {
    return lockId;
  }

  /** Makes a state durable, and only then current. */
  void save(SealingState state, Mandate mandate) throws IOException {
    FieldWriter out = new FieldWriter();
    state.write(out);
    mandate.write(out);
    ChangeFiles.writeDocument(disk, name, out);
    publish(new Contents(state, mandate));
  }

  private void publish(Contents current) {
    contents = current;
    mandateId = blobs.hold(ContentAddressedStore.Role.MANDATE, current.mandate.toBytes());
    AcceptQuorum lock = current.state.lock();
    lockId = lock == null ? null : blobs.hold(ContentAddressedStore.Role.LOCK, lock.toBytes());
  }
}

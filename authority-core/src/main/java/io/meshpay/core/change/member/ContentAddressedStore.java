package io.meshpay.core.change.member;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.Query;
import io.meshpay.core.change.message.Refusal;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.change.opening.OpeningHeader;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.epoch.EpochState;
import java.io.IOException;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The blobs that an authority serves by hash: durable ones, and the few that it holds in memory.
 */
final class ContentAddressedStore {
  /** The blobs in memory. Each replaces the previous one of its role. */
  enum Role {
    STATE,
    PENDING,
    LOCK,
    MANDATE
  }

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Held(Digest hash, byte[] bytes) {}

  private final ChangeStorage disk;
  private final Map<Role, Held> held = new EnumMap<>(Role.class);

  /** File names by the hexadecimal hash, so that a query for an unknown blob causes no I/O. */
  private final Map<String, String> files = new HashMap<>();

  ContentAddressedStore(ChangeStorage disk) throws IOException {
    this.disk = disk;
    for (String name : disk.list()) {
      String prefix = ChangeFiles.name(ChangeFiles.epochOf(name), ChangeFiles.BLOB);
      if (name.startsWith(prefix) && !ChangeFiles.isTemporary(name)) {
        files.put(name.substring(prefix.length()), name);
      }
    }
  }

  /** Deletes the files of earlier epochs, except for the opening and state of this one. */
  void deleteObsolete(Committee current) throws IOException {
    Set<String> kept = new HashSet<>();
    byte[] bytes = load(OpeningHeader.idOf(current));
    if (bytes != null) {
      try {
        OpeningHeader header = OpeningHeader.parse(bytes);
        Stream.of(current.genesisDigest(), header.body().hash(), header.state().hash())
            .forEach(hash -> kept.add(files.getOrDefault(hash.toHex(), "")));
      } catch (InvalidChangeException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
    for (String name : disk.list()) {
      if (ChangeFiles.epochOf(name) < current.epoch() && !kept.contains(name)) {
        files.values().remove(name);
        disk.delete(name);
      }
    }
  }

  BlobId hold(Role role, byte[] bytes) {
    BlobId id = BlobId.of(bytes);
    hold(role, id, bytes);
    return id;
  }

  void hold(Role role, BlobId id, byte[] bytes) {
    held.put(role, new Held(id.hash(), bytes));
  }

  void release(Role role) {
    held.remove(role);
  }

  /** Stores a blob durably, for the change that ends the given epoch. */
  void save(long epoch, BlobId id, byte[] bytes) throws IOException {
    String hex = id.hash().toHex();
    if (!files.containsKey(hex)) {
      String name = ChangeFiles.name(epoch, ChangeFiles.BLOB + hex);
      disk.write(name, bytes);
      files.put(hex, name);
    }
  }

  /** Stores an opening and its state. The header comes last, so it implies the other two. */
  void save(long epoch, Opening opening, EpochState state) throws IOException {
    OpeningHeader header = opening.header();
    save(epoch, header.state(), state.bytes());
    save(epoch, header.body(), opening.body());
    save(epoch, BlobId.of(header.toBytes()), header.toBytes());
  }

  /** Returns a durable blob, or null if it is missing or damaged and must be downloaded. */
  byte @Nullable [] load(BlobId id) throws IOException {
    String name = files.get(id.hash().toHex());
    if (name == null || !disk.exists(name)) {
      files.remove(id.hash().toHex());
      return null;
    }
    byte[] bytes = ChangeFiles.read(disk, name, 0, id.bytes());
    if (BlobId.of(bytes).equals(id)) {
      return bytes;
    }
    disk.delete(name);
    files.remove(id.hash().toHex());
    return null;
  }

  Answer chunk(Query.Blob query) throws IOException {
    for (Held blob : held.values()) {
      if (blob.hash.equals(query.hash())) {
        int from = Math.min(query.offset(), blob.bytes.length);
        int length = Math.min(Answer.BlobChunk.DATA_BYTES, blob.bytes.length - from);
        return new Answer.BlobChunk(Arrays.copyOfRange(blob.bytes, from, from + length));
      }
    }
    String name = files.get(query.hash().toHex());
    return name == null
        ? new Answer.Refused(Refusal.UNKNOWN_BLOB, "this authority does not have the blob")
        : new Answer.BlobChunk(
            ChangeFiles.read(disk, name, query.offset(), Answer.BlobChunk.DATA_BYTES));
  }
}

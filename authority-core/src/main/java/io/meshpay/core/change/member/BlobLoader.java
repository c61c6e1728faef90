package io.meshpay.core.change.member;

import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.net.BlobDownload;
import io.meshpay.core.change.net.Requests;
import io.meshpay.core.change.net.Scope;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.state.epoch.EpochState;
import java.io.IOException;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Obtains a blob from memory, from the disk or, failing that, from other authorities. */
final class BlobLoader {
  private static final Logger LOG = LoggerFactory.getLogger(BlobLoader.class);

  private final Requests requests;
  private final ContentAddressedStore blobs;
  private final @Nullable ClosingLedger ledger;

  BlobLoader(Requests requests, ContentAddressedStore blobs, @Nullable ClosingLedger ledger) {
    this.requests = requests;
    this.blobs = blobs;
    this.ledger = ledger;
  }

  /**
   * Obtains a blob.
   *
   * @param id must be attested by a quorum, because its length determines an allocation
   */
  void load(Scope scope, BlobId id, Collection<AuthorityMember> peers, Consumer<byte[]> done) {
    byte[] stored = null;
    try {
      stored = blobs.load(id);
    } catch (IOException e) {
      LOG.warn("Cannot read blob {}; downloading it again", id.hash(), e);
    }
    if (stored != null) {
      done.accept(stored);
    } else {
      new BlobDownload(requests, scope, id, done).addPeers(peers);
    }
  }

  /** Obtains the state that a quorum has reported. */
  void loadState(
      Scope scope,
      BlobId id,
      Collection<AuthorityMember> peers,
      Consumer<EpochState> done,
      Consumer<IOException> failed) {
    EpochState own = ledger == null ? null : ledger.find(id.hash());
    if (own != null) {
      done.accept(own);
      return;
    }
    load(
        scope,
        id,
        peers,
        bytes -> {
          EpochState state;
          try {
            state = EpochState.parse(bytes);
          } catch (IOException e) {
            failed.accept(e);
            return;
          }
          done.accept(state);
        });
  }
}

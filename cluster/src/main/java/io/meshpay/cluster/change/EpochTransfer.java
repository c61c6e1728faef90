package io.meshpay.cluster.change;

import io.meshpay.cluster.change.EpochRequest.Kind;
import io.meshpay.cluster.config.Shape;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.member.ChangeFiles;
import io.meshpay.core.change.member.EpochEnd;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.KeyDocumentException;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.epoch.EpochState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Both sides of copying an offer or a stored epoch from one machine to another. It blocks. */
final class EpochTransfer {
  private static final int PIECE_BYTES = 4 << 20;

  /** Sends a request to the machine that has the files, and waits for the response. */
  interface Peer {
    byte[] call(EpochRequest request) throws IOException;
  }

  private record KeyedOffer(Offer offer, String keyDocument) {}

  private final MachineEpochs epochs;
  private final OfferStore offers;

  EpochTransfer(MachineEpochs epochs, OfferStore offers) {
    this.epochs = epochs;
    this.offers = offers;
  }

  byte[] serveOffer(@Nullable Digest id) throws IOException, OperatorException {
    for (Offer offer : offers.list()) {
      if (offer.id().equals(id)) {
        PublicKey next = offer.approval().nextKey();
        String document = next == null ? "" : epochs.keys().document(next);
        return offer.write(new FieldWriter()).text(document).toBytes();
      }
    }
    throw new IOException("this machine does not have the approval");
  }

  void fetchOffer(Peer peer, Digest id) throws IOException {
    KeyedOffer fetched =
        Pieces.parse(
            peer.call(new EpochRequest(Kind.OFFER, 0, 0, id)),
            in -> new KeyedOffer(Offer.read(in), EpochDescription.readText(in)));
    if (!fetched.offer.id().equals(id) || fetched.offer.plan().epoch() != offers.epoch()) {
      throw new IOException("the machine sent another approval than the requested one");
    }
    epochs.addUnlessMoved(offers, fetched.offer, fetched.keyDocument);
  }

  /** Describes the newest stored epoch to a machine that is leaving {@code callerEpoch}. */
  byte[] describe(long callerEpoch) throws IOException, OperatorException {
    MachineEpochs.Stored newest = epochs.newest();
    if (newest == null) {
      throw new IOException("this machine has not stored an epoch yet");
    }
    EpochDirectories directories = epochs.directories();
    long epoch = newest.committee().epoch();
    boolean isGenesis = epoch == directories.genesisEpoch();
    PublicKey key = newest.key();
    Path files = epochs.filesOf(epoch);
    EpochDescription.Seat seat =
        !newest.isClusterMember()
            ? null
            : new EpochDescription.Seat(
                epochs.shapeOf(newest),
                isGenesis || key == null ? "" : epochs.keys().document(key),
                isGenesis
                    ? 0
                    : Math.toIntExact(Files.size(files.resolve(EpochDirectories.OPENING))),
                isGenesis ? 0 : Math.toIntExact(Files.size(files.resolve(EpochDirectories.STATE))));
    EpochEnd end =
        directories.isComplete(callerEpoch)
            ? EpochEnd.read(FileDisk.forInspection(directories.folder(callerEpoch)))
            : null;
    return new EpochDescription(CommitteeJson.write(newest.committee()), seat, end).toBytes();
  }

  byte[] servePiece(EpochRequest request) throws IOException {
    String name =
        request.kind() == Kind.OPENING ? EpochDirectories.OPENING : EpochDirectories.STATE;
    Path folder = epochs.filesOf(request.epoch());
    return ChangeFiles.read(FileDisk.forInspection(folder), name, request.offset(), PIECE_BYTES);
  }

  /**
   * Fetches, verifies and stores a peer's newest epoch.
   *
   * @param epochMin the earliest epoch that this machine may open next
   * @param onShape receives the epoch's shape, even if the epoch cannot be stored
   * @return false if the peer's epoch is the one in which this machine was prepared, without it
   */
  boolean fetchEpoch(Peer peer, long epochMin, Consumer<Shape> onShape) throws IOException {
    long leaving = epochs.membership().committee().epoch();
    EpochDescription description =
        Pieces.parse(
            peer.call(new EpochRequest(Kind.DESCRIBE, leaving, 0, null)), EpochDescription::read);
    Committee committee = verify(description.committeeJson(), epochMin);
    EpochDescription.Seat seat = description.seat();
    if (seat == null) {
      if (offers.chosenBy(committee) != null) {
        throw new IOException("the machine has retired, although the cluster is still a member");
      }
      epochs.retire(committee, description.end());
      return true;
    }
    onShape.accept(seat.shape());
    if (committee.epoch() == offers.epoch() && !seat.shape().includes(epochs.machine().self())) {
      return false;
    }
    if (committee.epoch() == committee.genesisEpoch()) {
      epochs.joinGenesis(committee, epochs.loadKey(committee), seat.shape().shards());
    } else {
      fetchOpening(peer, committee, seat, description.end());
    }
    return true;
  }

  private Committee verify(String committeeJson, long epochMin) throws IOException {
    try {
      Committee committee = CommitteeJson.parse(committeeJson);
      var _ = epochs.membership().newest().chain().merge(committee.chain());
      if (committee.epoch() < epochMin) {
        throw new IOException("the machine has only epoch " + committee.epoch());
      }
      return committee;
    } catch (InvalidCommitteeException | InvalidLinkException e) {
      throw new IOException("the machine's committee is invalid here: " + e.getMessage(), e);
    }
  }

  private void fetchOpening(
      Peer peer, Committee committee, EpochDescription.Seat seat, @Nullable EpochEnd end)
      throws IOException {
    long epoch = committee.epoch();
    Offer chosen = offers.chosenBy(committee);
    if (chosen != null && !chosen.shape().isSameAs(seat.shape())) {
      throw new IOException(
          "the machine has %s in epoch %d, but the approval has %s"
              .formatted(seat.shape(), epoch, chosen.shape()));
    }
    boolean needsKey = seat.shape().includes(epochs.machine().self());
    if (needsKey && seat.keyDocument().isEmpty() && epochs.keys().find(committee) == null) {
      throw new IOException("the machine is removed, and no longer has the key of epoch " + epoch);
    }
    Opening opening;
    PublicKey key;
    try {
      key =
          needsKey && !seat.keyDocument().isEmpty()
              ? KeyDocument.publicKey(seat.keyDocument())
              : null;
      opening = Opening.parse(download(peer, Kind.OPENING, epoch, seat.openingBytes()));
    } catch (InvalidChangeException | KeyDocumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    EpochState state = EpochState.parse(download(peer, Kind.STATE, epoch, seat.stateBytes()));
    if ((key != null && committee.indexOf(key) < 0)
        || !opening.digest().equals(committee.genesisDigest())
        || !state.hash().equals(opening.stateHash())) {
      throw new IOException("the machine's key, opening or state is not of epoch " + epoch);
    }
    if (key != null) {
      epochs.keys().addNext(epoch - 1, key, seat.keyDocument());
    }
    epochs.install(committee, seat.shape(), opening, state, end);
  }

  private static byte[] download(Peer peer, Kind kind, long epoch, int length) throws IOException {
    return Pieces.download(
        length, offset -> peer.call(new EpochRequest(kind, epoch, offset, null)));
  }
}

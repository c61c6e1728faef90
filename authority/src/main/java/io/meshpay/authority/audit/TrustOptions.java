package io.meshpay.authority.audit;

import io.meshpay.core.change.member.ShardHeads;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.journal.read.InclusionProof;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Command-line options that select the trust anchor for a proof: a Merkle root, a signed tree head
 * or an opening.
 */
final class TrustOptions {
  @Option(
      names = "--root",
      required = true,
      paramLabel = "HEX",
      description =
          "A Merkle root that you trust, for example from your own \"audit verify\"."
              + " The root inside the proof is not evidence.")
  private @Nullable String root;

  @Option(
      names = "--head",
      required = true,
      paramLabel = "FILE",
      description =
          "File containing a tree head signed by the authority, or a saved /status response.")
  private @Nullable Path head;

  @Option(
      names = "--opening",
      required = true,
      paramLabel = "FILE",
      description =
          "The opening of the following epoch, whose sealed tree heads stay trustworthy if the keys"
              + " of the proof's epoch leak.")
  private @Nullable Path opening;

  /**
   * The root against which a proof is checked.
   *
   * @param head null if the caller trusts the root directly
   * @param defect why the head is invalid, or null if it is valid
   */
  record TrustAnchor(Digest root, @Nullable SavedTreeHead head, @Nullable String defect) {}

  /**
   * Reads the trust anchor.
   *
   * @param committee required unless the root is given
   * @param proof selects one of an opening's tree heads
   */
  TrustAnchor read(@Nullable Committee committee, ProofDocument proof)
      throws OperatorException, IOException {
    if (opening != null) {
      return fromOpening(opening, committee, proof);
    }
    Path headFile = head;
    if (headFile == null) {
      return new TrustAnchor(parseRoot(), null, null);
    }
    if (committee == null) {
      throw OperatorException.configuration(
          "--head requires --committee to verify the tree head's signature");
    }
    SavedTreeHead saved = SavedTreeHead.read(headFile);
    return new TrustAnchor(saved.head().root(), saved, saved.defect(committee));
  }

  private static TrustAnchor fromOpening(
      Path file, @Nullable Committee committee, ProofDocument document)
      throws OperatorException, IOException {
    if (committee == null) {
      throw OperatorException.configuration("--opening requires --committee to verify the opening");
    }
    InclusionProof proof = document.proof();
    for (SavedTreeHead reported : SavedTreeHead.readOpening(file, committee)) {
      for (SavedTreeHead saved : headsBehind(reported, document.shardHeads())) {
        if (saved.head().treeSize() == proof.treeSize() && proof.isProofOf(saved.head().root())) {
          return new TrustAnchor(saved.head().root(), saved, null);
        }
      }
    }
    return new TrustAnchor(
        Digest.of(new byte[Digest.BYTES]),
        null,
        "the Merkle path leads to no tree head of the opening");
  }

  /** Returns the shards' heads if the reported head commits to them, or else that head. */
  private static List<SavedTreeHead> headsBehind(
      SavedTreeHead reported, @Nullable ShardHeads claimed) {
    if (claimed == null
        || claimed.combined().treeSize() != reported.head().treeSize()
        || !claimed.combined().root().equals(reported.head().root())) {
      return List.of(reported);
    }
    return IntStream.range(0, claimed.heads().size())
        .mapToObj(shard -> reported.ofShard(claimed, shard))
        .toList();
  }

  private Digest parseRoot() throws OperatorException {
    try {
      return Digest.fromHex(String.valueOf(root));
    } catch (IllegalArgumentException e) {
      throw OperatorException.configuration("--root: " + e.getMessage());
    }
  }
}

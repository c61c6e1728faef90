package io.meshpay.authority.audit;

import io.meshpay.authority.data.JournalCopy;
import io.meshpay.authority.data.OfflineDataDirectory;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.member.ShardHeads;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.file.InputFile;
import io.meshpay.protocol.treehead.ShardTreeHead;
import io.meshpay.protocol.treehead.SignedTreeHead;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.protocol.treehead.TreeHeadJson;
import io.meshpay.protocol.value.Digest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An authority's signed Merkle tree head, loaded from a file or from an opening. It records the
 * size and root hash that the journal had at signing time, so an audit can detect a journal that
 * was later truncated or rewritten.
 *
 * @param signed null for a head from an opening, which the quorum's seals vouch for
 */
record SavedTreeHead(
    Path file,
    String authority,
    long epoch,
    int shard,
    int shards,
    TreeHead head,
    @Nullable ShardTreeHead signed) {
  private static final int OPENING_BYTES_MAX = 1 << 28;

  /** Reads a tree head, either on its own or from a saved {@code /status} response. */
  static SavedTreeHead read(Path file) throws OperatorException {
    try {
      ShardTreeHead read = TreeHeadJson.parseWithShard(SmallFileReader.read(file, "tree head"));
      SignedTreeHead signed = read.signed();
      return new SavedTreeHead(
          file,
          signed.authority(),
          signed.epoch(),
          read.shard(),
          read.shards(),
          signed.head(),
          read);
    } catch (IllegalArgumentException e) {
      throw OperatorException.configuration(
          "%s is not a tree head: %s".formatted(file, e.getMessage()));
    }
  }

  /** Reads the tree heads of an opening that a committee in the chain starts from. */
  static List<SavedTreeHead> readOpening(Path file, Committee newest)
      throws OperatorException, IOException {
    Opening opening;
    try {
      opening = Opening.parse(InputFile.readWhole(file, OPENING_BYTES_MAX));
    } catch (InvalidChangeException e) {
      throw OperatorException.configuration(file + ": " + e.getMessage());
    }
    for (Committee each : newest.chain().committees()) {
      Committee previous = newest.chain().of(each.epoch() - 1);
      if (previous != null && each.genesisDigest().equals(opening.digest())) {
        return of(file, opening, previous);
      }
    }
    throw OperatorException.configuration(
        "%s is not the opening of any epoch in the committee file, which ends at epoch %d"
            .formatted(file, newest.epoch()));
  }

  /** Returns the tree heads with which the reporters of a sealed opening ended their epoch. */
  static List<SavedTreeHead> of(Path file, Opening opening, Committee previous) {
    List<SavedTreeHead> heads = new ArrayList<>();
    for (Opening.Head head : opening.heads()) {
      AuthorityMember member = previous.member(head.authority());
      if (member != null) {
        heads.add(
            new SavedTreeHead(file, member.name(), previous.epoch(), 0, 1, head.head(), null));
      }
    }
    return heads;
  }

  static @Nullable SavedTreeHead find(List<SavedTreeHead> heads, String authority) {
    return heads.stream().filter(each -> each.authority.equals(authority)).findAny().orElse(null);
  }

  /** Returns why no member of this chain validly signed the head, or null if one did. */
  @Nullable String defect(Committee newest) {
    if (signed == null) {
      return null;
    }
    Committee committee = Objects.requireNonNullElse(newest.chain().of(epoch), newest);
    return switch (signed.check(committee, SignatureVerifiers.best())) {
      case GENUINE -> null;
      case OTHER_COMMITTEE ->
          "the tree head is for epoch %d of committee %s, not for this committee"
              .formatted(epoch, signed.signed().committeeId().toHex());
      case UNKNOWN_AUTHORITY ->
          "the tree head names %s, which is not a member of the committee".formatted(authority);
      case BAD_SIGNATURE ->
          "the tree head was not signed by %s: the signature is invalid".formatted(authority);
    };
  }

  /** Returns the epoch that this head belongs to, and rejects a head that is not genuine. */
  AuditedEpoch epochAmong(List<AuditedEpoch> epochs, Committee newest) throws OperatorException {
    String defect = defect(newest);
    if (defect != null) {
      throw OperatorException.configuration(file + ": " + defect);
    }
    for (AuditedEpoch each : epochs) {
      if (each.committee().epoch() == epoch) {
        return each;
      }
    }
    throw OperatorException.configuration(
        "%s: the tree head is for epoch %d, whose journal is missing or not selected"
            .formatted(file, epoch));
  }

  /** Returns one of the shards' heads to which this head from an opening commits. */
  SavedTreeHead ofShard(ShardHeads all, int index) {
    TreeHead part = all.heads().get(index);
    // Only the combined head's time is covered by the opening.
    TreeHead sealed = new TreeHead(part.treeSize(), head.timestampMicros(), part.root());
    return new SavedTreeHead(file, authority, epoch, index, all.heads().size(), sealed, null);
  }

  /** Returns the copy of the journal that this head describes, and rejects it if there is none. */
  JournalCopy shardAmong(List<JournalCopy> copies) throws OperatorException {
    for (JournalCopy copy : copies) {
      if (copy.shard() == shard && copy.shards() == shards) {
        return copy;
      }
    }
    throw OperatorException.configuration(
        "%s: the tree head is for shard %d of %d, whose journal is not in the data"
            .formatted(file, shard, shards));
  }

  /** Rejects the head unless it is that of the authority that owns this data. */
  void requireOwner(OfflineDataDirectory data, Committee committee) throws OperatorException {
    if (!ownerOf(data, committee).equals(authority)) {
      throw OperatorException.configuration(
          "%s: the tree head was signed by %s, but the data belongs to %s"
              .formatted(file, authority, data.name()));
    }
  }

  /** Returns the name under which the committee lists the key that owns the data. */
  static String ownerOf(OfflineDataDirectory data, Committee committee) {
    return committee.members().get(committee.indexOf(data.key())).name();
  }

  /** Describes the violation of a journal that is shorter than the signed tree. */
  String describeTruncation(long end) {
    return ("%s signed a tree of %d changes on %s, but the journal ends at %d: either this is"
            + " an older copy, or the authority lost changes that it had reported. Keep %s as"
            + " evidence")
        .formatted(authority, head().treeSize(), time(), end, file);
  }

  /** Describes the violation of a journal whose root differs from the signed root. */
  String describeRootMismatch(Digest found) {
    return ("%s signed the root %s over the first %d changes on %s, but the journal has %s: its"
            + " history was rewritten, or continued from an older copy. Keep %s as evidence")
        .formatted(
            authority, head().root().toHex(), head().treeSize(), time(), found.toHex(), file);
  }

  /** Returns the signing time, labelled as the authority's own claim. */
  String time() {
    return Instant.EPOCH.plus(head().timestampMicros(), ChronoUnit.MICROS) + " by its clock";
  }
}

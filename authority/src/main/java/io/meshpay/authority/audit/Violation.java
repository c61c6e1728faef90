package io.meshpay.authority.audit;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.JournalCopy;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.read.JournalRecord;
import java.nio.file.Path;

/**
 * An audit finding: what is wrong with a journal, and where.
 *
 * @param code the machine-readable category
 * @param position the journal position of the invalid change; for corrupt data, the position of the
 *     change that should have been there
 * @param file the segment's file name
 * @param offset the byte offset in the segment
 */
record Violation(Code code, long position, String file, long offset, String what) {
  /** Distinguishes misbehaviour from corruption. */
  enum Code {
    /** The authority broke a rule, or contradicted something that it signed. */
    VIOLATION,
    /** The files changed after they were written, through a disk fault or tampering. */
    DAMAGED
  }

  private static final String CORRUPTION_ADVICE =
      ". The files changed after the authority wrote them. Keep them, and verify" + " another copy";

  Violation(long position, String file, long offset, String what) {
    this(Code.VIOLATION, position, file, offset, what);
  }

  static Violation of(JournalRecord record, String what) {
    return new Violation(record.position(), record.file(), record.offset(), what);
  }

  /**
   * Creates a violation for a corrupt record.
   *
   * @param next the position after the last valid change that was read
   */
  static Violation of(long next, JournalCorruptException damage) {
    long position = Math.max(next, damage.segment());
    return new Violation(
        Code.DAMAGED,
        position,
        damage.file(),
        damage.offset(),
        damage.detail() + CORRUPTION_ADVICE);
  }

  /** Creates a violation of an invariant that spans several shards. */
  static Violation ofAllShards(String what) {
    return new Violation(0, JournalCopy.SHARDS, 0, what);
  }

  /** Names the file relative to the epoch's directory, if it belongs to a replica. */
  Violation inShard(JournalCopy copy) {
    return copy.isReplica() || copy.isSharded()
        ? withFile(JournalCopy.SHARDS + "/" + copy.shard() + "/" + file)
        : this;
  }

  /** Names a segment by its absolute path, where several copies of it are audited. */
  Violation in(Path folder) {
    return withFile(
        folder.toAbsolutePath().resolve(DataDirectory.JOURNAL).resolve(file).toString());
  }

  private Violation withFile(String name) {
    return new Violation(code, position, name, offset, what);
  }

  /** Names the file relative to the data directory, if it belongs to a later epoch. */
  Violation inEpoch(Committee committee) {
    String prefix = EpochDirectories.EPOCHS + "/";
    return committee.epoch() == committee.genesisEpoch()
            || file.startsWith(prefix)
            || Path.of(file).isAbsolute()
        ? this
        : withFile(prefix + committee.epoch() + "/" + file);
  }

  /** Describes corruption at an unknown position. */
  static String describe(JournalCorruptException damage) {
    return "%s at byte %d: %s%s"
        .formatted(damage.file(), damage.offset(), damage.detail(), CORRUPTION_ADVICE);
  }

  /** Returns a one-line, human-readable description. */
  String describe() {
    return "%s at position %d, %s at byte %d: %s"
        .formatted(code == Code.DAMAGED ? "damage" : "violation", position, file, offset, what);
  }
}

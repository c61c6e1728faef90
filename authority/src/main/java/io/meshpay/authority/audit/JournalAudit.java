package io.meshpay.authority.audit;

import io.meshpay.authority.data.JournalCopy;
import io.meshpay.authority.data.OfflineDataDirectory;
import io.meshpay.core.data.CleanStop;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.read.JournalEnd;
import io.meshpay.state.journal.read.JournalMerkleVerifier;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.read.JournalRecord;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.rules.CrossShardCredits;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.snapshot.SnapshotCorruptException;
import io.meshpay.state.snapshot.SnapshotStore;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Audits one epoch of an authority's or a shard's journal in one pass. If early segments are
 * missing, the audit starts from the oldest valid snapshot that covers them. Checks that must run
 * sequentially (Merkle tree, sequence numbers, balances) use the calling thread; signature checks
 * run in parallel. The audit stops at the earliest violation in the journal. If one position has
 * several violations, an invalid signature takes precedence.
 */
final class JournalAudit {
  /** Receives progress updates. */
  @FunctionalInterface
  interface Progress {
    /**
     * Reports that everything up to a position is verified.
     *
     * @param end the journal's last position, or 0 while unknown
     */
    void verified(long position, long end);
  }

  private final OfflineDataDirectory data;
  private final JournalCopy copy;
  private final Committee committee;
  private final List<Order> carried;
  private final EpochEndCheck endCheck;

  /**
   * Each token's supply, from the genesis file if there is one, or else from the opening. For a
   * shard, it is the shard's part at the start.
   */
  private final Map<Integer, BigInteger> supplies = new HashMap<>();

  private final String supplySource;
  private final List<SavedTreeHead> heads;
  private final Progress progress;
  private final JournalMerkleVerifier tree = new JournalMerkleVerifier();
  private LedgerReplayCheck rules;
  private final Map<Long, Digest> snapshots = new HashMap<>();

  /** The number of tree heads reached so far, and the number of them that could be compared. */
  private int headsPassed;

  private int headsCompared;

  private long firstPosition = 1;
  private long trustedPosition;
  private long visited;
  private long endPosition;

  /**
   * @param genesis required for the genesis epoch
   * @param heads tree heads signed by this authority, which the journal must match
   */
  JournalAudit(
      OfflineDataDirectory data,
      JournalCopy copy,
      AuditedEpoch epoch,
      @Nullable Genesis genesis,
      List<SavedTreeHead> heads,
      EpochEndCheck endCheck,
      Progress progress)
      throws IOException {
    this.data = data;
    this.copy = copy;
    this.endCheck = endCheck;
    this.progress = progress;
    committee = epoch.committee();
    Shard shard = Shard.of(ShardMap.of(committee, copy.shards()), copy.shard());
    VerifiedEpochGenesis opening = epoch.readOpening();
    carried = opening == null ? List.of() : opening.opening().carried();
    rules =
        opening == null
            ? LedgerReplayCheck.atGenesis(committee, Objects.requireNonNull(genesis), shard)
            : atOpening(committee, opening, shard);
    for (Token token : committee.tokens()) {
      int id = token.id();
      supplies.put(
          id,
          genesis == null || copy.isSharded()
              ? rules.total(id)
              : BigInteger.valueOf(genesis.supply(id)));
    }
    supplySource = genesis == null ? "the opening" : "genesis";
    this.heads =
        Stream.concat(heads.stream(), Stream.ofNullable(endCheck.reportedHead(copy.shard())))
            .sorted(Comparator.comparingLong(saved -> saved.head().treeSize()))
            .collect(Collectors.toCollection(ArrayList::new));
  }

  private static LedgerReplayCheck atOpening(
      Committee committee, VerifiedEpochGenesis opening, Shard shard) throws ViolationException {
    String defect =
        opening.defect(Objects.requireNonNull(committee.chain().of(committee.epoch() - 1)));
    if (defect != null) {
      throw new ViolationException(new Violation(0, EpochDirectories.OPENING, 0, defect));
    }
    return LedgerReplayCheck.atOpening(committee, opening, shard);
  }

  /**
   * Runs the audit.
   *
   * @param threads the number of signature verification threads
   * @throws ViolationException at the first violation
   * @throws OperatorException if the journal is missing or belongs to another authority
   * @throws IOException if the disk fails
   */
  AuditReport run(int threads) throws OperatorException, IOException {
    try (JournalReader reader = JournalReader.open(data.journal(), data.journalIdentity());
        ParallelSignatureCheck signatures =
            new ParallelSignatureCheck(
                committee, threads, position -> progress.verified(position, endPosition))) {
      CleanStop cleanStop = data.cleanStop();
      readSnapshots();
      startAtFirstPosition(reader);
      JournalEnd end = findEnd(reader, cleanStop, signatures);
      endPosition = end.position();
      checkInitialState(end);
      visitAll(reader, end.position(), signatures);
      boolean isBehind = endCheck.isBehind(copy, endPosition);
      if (isBehind) {
        // A follower need not reach the head that its leader reported.
        heads.removeIf(head -> head.signed() == null && head.head().treeSize() > endPosition);
      }
      checkEnd(end, cleanStop);
      if (!isBehind) {
        endCheck.addFinalState(rules.ledger());
      }
      EpochEndCheck.Result ending = endCheck.compare();
      String contradiction = copy.isSharded() ? null : endCheck.checkClaim(ending);
      if (contradiction != null) {
        throw atEnd(end, contradiction);
      }
      return AuditReport.of(
          data,
          new AuditReport.Epoch(committee, ending, carried.size(), supplySource),
          rules,
          new AuditReport.Start(firstPosition, trustedPosition),
          end,
          cleanStop,
          headsCompared,
          signatures.signatures());
    } catch (JournalCorruptException e) {
      throw new ViolationException(Violation.of(visited + 1, e));
    }
  }

  /** Returns the sum of the balances with which the journal started, by token. */
  Map<Integer, BigInteger> supplies() {
    return supplies;
  }

  /** Returns, by shard, where the credits to and from it end. Call after {@link #run}. */
  List<CreditCheck.LastCredits> lastCredits() {
    CrossShardCredits credits = rules.ledger().credits();
    return IntStream.range(0, copy.shards())
        .mapToObj(other ->
            other == copy.shard()
                ? new CreditCheck.LastCredits(0, 0)
                : new CreditCheck.LastCredits(credits.lastSent(other), credits.watermark(other)))
        .toList();
  }

  /** Positions the audit at the first change, trusting a snapshot if early segments are missing. */
  private void startAtFirstPosition(JournalReader reader) throws OperatorException, IOException {
    firstPosition = reader.firstPosition();
    visited = firstPosition - 1;
    tree.startAt(reader);

    if (firstPosition > 1) {
      startAtSnapshot(data.snapshots());
    }
  }

  private void startAtSnapshot(@Nullable SnapshotStore found)
      throws OperatorException, IOException {
    for (long position : found == null ? List.<Long>of() : found.positions().reversed()) {
      LedgerReplayCheck there =
          found == null || position < firstPosition - 1
              ? null
              : LedgerReplayCheck.atSnapshot(
                  committee, carried, rules.ledger().shard(), found, position);
      if (there != null) {
        rules = there;
        if (copy.isSharded()) {
          supplies.forEach(there::assumeOpeningSupply);
        }
        trustedPosition = position;
        return;
      }
    }
    throw OperatorException.configuration(
        "positions 1 to %d of the journal are missing, and no valid snapshot covers them:"
                .formatted(firstPosition - 1)
            + " specify the archive with --archive, or restore the segments");
  }

  private void readSnapshots() throws IOException {
    SnapshotStore found = data.snapshots();
    if (found == null) {
      return;
    }
    for (long position : found.positions()) {
      try {
        snapshots.put(position, found.describe(position).stateDigest());
      } catch (SnapshotCorruptException e) {
        // The authority also ignores a corrupt snapshot, so no state depends on it.
      }
    }
  }

  private JournalEnd findEnd(
      JournalReader reader, @Nullable CleanStop cleanStop, ParallelSignatureCheck signatures)
      throws IOException {
    long knownDurable = cleanStop == null ? 0 : cleanStop.journalPosition();
    for (long position : snapshots.keySet()) {
      knownDurable = Math.max(knownDurable, position);
    }
    try {
      return reader.findEnd(knownDurable);
    } catch (JournalCorruptException atTheEnd) {
      // Look for an earlier violation, which must be reported first.
      try {
        visitAll(reader, Long.MAX_VALUE, signatures);
      } catch (JournalCorruptException first) {
        boolean isSame =
            first.file().equals(atTheEnd.file()) && first.offset() >= atTheEnd.offset();
        throw isSame ? atTheEnd : first;
      }
      throw atTheEnd;
    }
  }

  /** Checks genesis, or the snapshot that replaces it, before the first change is applied. */
  private void checkInitialState(JournalEnd end) throws IOException {
    long before = firstPosition - 1;
    String contradiction = checkHeads(before);
    if (contradiction == null && before == 0) {
      contradiction = checkState(before);
    }
    if (contradiction != null) {
      throw new ViolationException(new Violation(before, end.file(), 0, contradiction));
    }
  }

  private void visitAll(JournalReader reader, long to, ParallelSignatureCheck signatures)
      throws IOException {
    try {
      reader.forEach(firstPosition, to, record -> visit(record, signatures));
    } catch (ViolationException | JournalCorruptException later) {
      signatures.awaitAll(); // An earlier change may have an invalid signature.
      throw later;
    }
    signatures.awaitAll();
  }

  private void visit(JournalRecord record, ParallelSignatureCheck signatures) throws IOException {
    tree.add(record);
    signatures.add(record);
    if (record.position() > trustedPosition) {
      checkRules(record);
    }
    visited = record.position();
    String contradiction = checkHeads(visited);
    if (contradiction != null) {
      throw new ViolationException(Violation.of(record, contradiction));
    }
  }

  private void checkRules(JournalRecord record) throws IOException {
    String broken = rules.apply(record);
    if (broken == null) {
      broken = endCheck.checkExecution(record);
    }
    if (broken != null) {
      throw new ViolationException(Violation.of(record, broken));
    }
    String contradiction = checkState(record.position());
    if (contradiction != null) {
      throw new ViolationException(Violation.of(record, contradiction));
    }
  }

  private @Nullable String checkState(long position) throws IOException {
    String contradiction = checkSnapshot(position);
    return contradiction != null ? contradiction : endCheck.checkReport(rules.ledger());
  }

  private @Nullable String checkSnapshot(long position) throws IOException {
    Digest digest = snapshots.get(position);
    SnapshotStore all = data.snapshots();
    if (digest == null || all == null) {
      return null;
    }
    if (!digest.equals(StateRebuilder.digestOf(rules.ledger()))) {
      return "the snapshot at this position has a different state digest";
    }
    try {
      return rules.matchesSnapshot(all, position)
          ? null
          : "the snapshot at this position has records that do not match the journal";
    } catch (SnapshotCorruptException e) {
      return null; // The authority also ignores a corrupt snapshot, so no state depends on it.
    }
  }

  /**
   * Compares the tree heads of this size with the journal, and describes the first mismatch. Heads
   * that precede the first available change cannot be compared.
   */
  private @Nullable String checkHeads(long treeSize) {
    while (headsPassed < heads.size() && heads.get(headsPassed).head().treeSize() <= treeSize) {
      SavedTreeHead saved = heads.get(headsPassed);
      headsPassed++;
      if (saved.head().treeSize() == treeSize) {
        headsCompared++;
        if (!saved.head().root().equals(tree.root())) {
          return saved.describeRootMismatch(tree.root());
        }
      }
    }
    return null;
  }

  private void checkEnd(JournalEnd end, @Nullable CleanStop cleanStop) throws IOException {
    if (headsPassed < heads.size()) {
      throw atEnd(end, heads.getLast().describeTruncation(end.position()));
    }
    if (!tree.root().equals(end.treeRoot())) {
      throw atEnd(end, "the Merkle peaks in the last segment's header do not match the journal");
    }
    for (Token token : committee.tokens()) {
      BigInteger supply = supplies.getOrDefault(token.id(), BigInteger.ZERO);
      BigInteger total = rules.total(token.id()).add(rules.sentToOtherShards(token.id()));
      if (!total.equals(supply)) {
        throw atEnd(
            end,
            "the balances add up to %s %s, but the supply in %s is %s"
                .formatted(
                    token.format(total), token.symbol(), supplySource, token.format(supply)));
      }
    }
    if (cleanStop == null) {
      return;
    }
    if (cleanStop.journalPosition() != end.position()) {
      throw atEnd(
          end,
          ("the journal continues past position %d, which the last clean stop recorded"
                  + " as its end")
              .formatted(cleanStop.journalPosition()));
    }
    Digest digest = StateRebuilder.digestOf(rules.ledger());
    if (!cleanStop.stateDigest().equals(digest)) {
      throw atEnd(
          end,
          "the journal's state digest is %s, but the last clean stop recorded %s"
              .formatted(digest.toHex(), cleanStop.stateDigest().toHex()));
    }
  }

  private static ViolationException atEnd(JournalEnd end, String what) {
    return new ViolationException(new Violation(end.position(), end.file(), end.offset(), what));
  }
}

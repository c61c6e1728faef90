package io.meshpay.pipeline.lanes;

import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.crypto.SignatureVerifier;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Verifies Ed25519 signatures with SIMD instructions, eight at a time, one per vector lane. It
 * applies the acceptance rule of every {@link SignatureVerifier}: the encoding of S B − k A must
 * equal the bytes of R (RFC 8032, section 5.1.7, cofactorless).
 *
 * <p>A batch is processed one {@link SignatureChunk} at a time, whose groups are divided between
 * the calling thread and a {@link WorkSharingPool}. Once JIT-compiled, verification allocates
 * nothing.
 */
public final class LaneVerifier implements SignatureVerifier {
  /** The cost of building a group's tables, in units of verifying one group. */
  private static final int TABLE_BUILD_COST = 2;

  private final LaneWidth width;
  private final Tables tables;
  private final long baseTable;
  private final long workerScratch;
  private final WorkSharingPool pool;
  private final SignatureChunk chunk;
  private final KeyTablePrecomputer precomputer;

  /** Indexed by worker number; each is created by the thread that uses it. */
  private final @Nullable LaneWorker[] workers;

  private final WorkSharingPool.Work groups =
      new WorkSharingPool.Work() {
        @Override
        public void doPart(int worker, int part) {
          worker(worker).compute(chunk, part);
        }

        @Override
        public void finish(int worker) {
          worker(worker).compare(chunk);
        }
      };

  /**
   * Creates a verifier.
   *
   * @param width the vector width
   * @param keyBytesMax the memory for cached key tables, 1.1 KB per key
   * @param random generates the cache's hash secret
   * @param pool helps with large batches; its load is counted in groups, which take about 0.03 to
   *     0.09 ms each
   * @throws LinkageError if the JVM runs without the module {@code jdk.incubator.vector}
   */
  public LaneVerifier(
      LaneWidth width, long keyBytesMax, RandomGenerator random, WorkSharingPool pool) {
    this.width = width;
    this.pool = pool;
    KeyCache cache = new KeyCache(sets(keyBytesMax), random.longs(4).toArray());
    int temporaryTables = SignatureChunk.ENTRIES_MAX + LaneField.LANES;
    long scratchBytes = pool.workers() * LaneWorker.SCRATCH_BYTES;
    long packedBytes = (temporaryTables + cache.slots()) * KeyTableBuilder.PACKED_BYTES;
    tables = new Tables(BaseTable.BYTES + scratchBytes + packedBytes);
    baseTable = writeBaseTable(width, tables);
    workerScratch = tables.allocate(scratchBytes);
    KeyTableStore keyTables = new KeyTableStore(tables, cache);
    chunk = new SignatureChunk(tables, keyTables);
    precomputer = new KeyTablePrecomputer(tables, keyTables);
    workers = new LaneWorker[pool.workers()];
  }

  /** Returns the number of key tables that fit into the given memory. */
  static int keysMax(long keyBytesMax) {
    return sets(keyBytesMax) * KeyCache.WAYS;
  }

  private static int sets(long keyBytesMax) {
    return Math.clamp(
        keyBytesMax / (KeyCache.WAYS * (KeyTableBuilder.PACKED_BYTES + KeyCache.slotBytes())),
        1,
        1 << 24);
  }

  private static long writeBaseTable(LaneWidth width, Tables tables) {
    LaneField field =
        width.field(
            FieldExponentiation.ELEMENTS
                + Points.ELEMENTS
                + PointDecoder.ELEMENTS
                + BaseTable.ELEMENTS);
    FieldExponentiation powers = new FieldExponentiation(field);
    Points points = new Points(field);
    PointDecoder decoder = new PointDecoder(field, powers, points);
    return BaseTable.write(field, powers, points, decoder, tables);
  }

  @Override
  public String name() {
    return width.verifierName();
  }

  @Override
  public void verify(SignatureBatch batch) {
    for (int from = 0; from < batch.size(); from += SignatureChunk.ENTRIES_MAX) {
      chunk.fill(batch, from, Math.min(batch.size(), from + SignatureChunk.ENTRIES_MAX));
      int count = chunk.groups();
      if (count > 0) {
        verifyGroups(count);
        chunk.cacheTables();
      }
    }
  }

  /** Precomputes the tables of up to eight keys, as long as the cache has empty slots. */
  @Override
  public int prepare(byte[] keys, int next) {
    return precomputer.precompute(worker(0), keys, next);
  }

  private void verifyGroups(int count) {
    boolean isDone = false;
    try {
      pool.work(groups, count, count + TABLE_BUILD_COST * chunk.groupsWithoutTables());
      isDone = true;
    } finally {
      if (!isDone) {
        Arrays.fill(workers, null); // Partial results must not leak into the next batch.
      }
    }
  }

  private LaneWorker worker(int index) {
    LaneWorker worker = workers[index];
    if (worker == null) {
      worker =
          new LaneWorker(
              width, tables, baseTable, workerScratch + index * LaneWorker.SCRATCH_BYTES);
      workers[index] = worker;
    }
    return worker;
  }
}

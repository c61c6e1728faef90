package io.meshpay.core.change.net;

import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.Query;
import io.meshpay.protocol.committee.AuthorityMember;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Downloads a blob of known hash and length from untrusted peers.
 *
 * <p>All peers are asked for the first chunk, so a dead peer costs no time. Those that answer take
 * turns. A turn ends when the peer refuses, stalls or exceeds its time, and each peer's next turn
 * is twice as long, so a slow peer delays the download but cannot prevent it. Each turn resumes the
 * previous one's download until a result has the wrong hash. From then on, every turn starts at the
 * first byte, so that one honest peer suffices.
 */
public final class BlobDownload {
  private static final int CHUNK_BYTES = Answer.BlobChunk.DATA_BYTES;
  private static final int WINDOW_CHUNKS = 48;
  private static final long STALL_MICROS = 500_000;
  private static final long PROBE_MICROS = 50_000;
  private static final int DOUBLINGS_MAX = 16;
  private static final int PROBE_DOUBLINGS_MAX = 5;

  /** A first turn must deliver this rate, which is 2 MB/s. */
  private static final long BYTES_PER_MICRO_MIN = 2;

  private final Requests requests;
  private final Scope scope;
  private final BlobId id;
  private final Consumer<byte[]> onComplete;
  private final int chunks;
  private final Set<AuthorityMember> peers = new HashSet<>();
  private final Queue<Turn> waiting = new ArrayDeque<>();
  private final BitSet received = new BitSet();
  private final byte[] blob;
  private int receivedChunks;
  private boolean hasSeenWrongHash;
  private boolean isTurnRunning;

  /**
   * Prepares a download, which starts with {@link #addPeers}.
   *
   * @param id the caller must bound its length
   */
  public BlobDownload(Requests requests, Scope parent, BlobId id, Consumer<byte[]> onComplete) {
    this.requests = requests;
    this.id = id;
    this.onComplete = onComplete;
    scope = parent.child();
    chunks = Math.max(1, Math.ceilDiv(id.bytes(), CHUNK_BYTES));
    blob = new byte[id.bytes()];
  }

  /** Adds peers that may have the blob, now or later. */
  public void addPeers(Collection<AuthorityMember> candidates) {
    for (AuthorityMember peer : candidates) {
      if (peers.add(peer)) {
        probe(peer, 0, 0);
      }
    }
  }

  public void cancel() {
    scope.cancel();
  }

  private void probe(AuthorityMember peer, int turns, int refusals) {
    requests.query(
        scope,
        peer,
        new Query.Blob(id.hash(), 0),
        answer -> {
          if (!(answer instanceof Answer.BlobChunk(byte[] data)) || data.length != lengthOf(0)) {
            probeLater(peer, turns, refusals + 1);
          } else if (chunks > 1) {
            waiting.add(new Turn(peer, turns));
            startNextTurn();
          } else if (BlobId.of(data).equals(id)) {
            complete(data);
          } else {
            probeLater(peer, turns, refusals + 1);
          }
        });
  }

  private void probeLater(AuthorityMember peer, int turns, int refusals) {
    long delayMicros = PROBE_MICROS << Math.min(turns + refusals, PROBE_DOUBLINGS_MAX);
    requests.after(scope, delayMicros, () -> probe(peer, turns, refusals));
  }

  private void startNextTurn() {
    if (!isTurnRunning && !waiting.isEmpty()) {
      isTurnRunning = true;
      waiting.remove().start();
    }
  }

  private int lengthOf(int chunk) {
    return Math.min(CHUNK_BYTES, id.bytes() - chunk * CHUNK_BYTES);
  }

  private void complete(byte[] bytes) {
    scope.cancel();
    onComplete.accept(bytes);
  }

  /** One peer's time as the only source. */
  private final class Turn {
    private final AuthorityMember peer;
    private final int number;
    private final Scope turn = scope.child();
    private int nextChunk;

    Turn(AuthorityMember peer, int number) {
      this.peer = peer;
      this.number = number;
    }

    void start() {
      if (hasSeenWrongHash) {
        received.clear();
        receivedChunks = 0;
      }
      requests.after(turn, scaled(2 * STALL_MICROS + id.bytes() / BYTES_PER_MICRO_MIN), this::end);
      watchProgress(receivedChunks);
      for (int slot = 0; slot < WINDOW_CHUNKS; slot++) {
        requestNext();
      }
    }

    private long scaled(long micros) {
      return micros << Math.min(number, DOUBLINGS_MAX);
    }

    private void watchProgress(int chunksBefore) {
      requests.after(
          turn,
          scaled(STALL_MICROS),
          () -> {
            if (receivedChunks == chunksBefore) {
              end();
            } else {
              watchProgress(receivedChunks);
            }
          });
    }

    private void requestNext() {
      int chunk = received.nextClearBit(nextChunk);
      if (chunk < chunks) {
        nextChunk = chunk + 1;
        Query query = new Query.Blob(id.hash(), chunk * CHUNK_BYTES);
        requests.query(turn, peer, query, answer -> onChunk(chunk, answer));
      }
    }

    private void onChunk(int chunk, Answer answer) {
      if (!(answer instanceof Answer.BlobChunk(byte[] data)) || data.length != lengthOf(chunk)) {
        end();
        return;
      }
      System.arraycopy(data, 0, blob, chunk * CHUNK_BYTES, data.length);
      received.set(chunk);
      if (++receivedChunks < chunks) {
        requestNext();
      } else if (BlobId.of(blob).equals(id)) {
        complete(blob);
      } else {
        hasSeenWrongHash = true;
        end();
      }
    }

    private void end() {
      turn.cancel();
      isTurnRunning = false;
      probeLater(peer, number + 1, 0);
      startNextTurn();
    }
  }
}

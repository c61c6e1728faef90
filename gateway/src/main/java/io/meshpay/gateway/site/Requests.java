package io.meshpay.gateway.site;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.ledger.TransactionRunner.Decision;
import io.meshpay.protocol.value.Digest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The idempotency table: one key has one outcome.
 *
 * <pre>
 * new -the decision commits-> replied
 * new or open -any step refuses-> refused
 * new -{@link Attempt#open}-> open -the decision commits-> replied
 * </pre>
 *
 * <ul>
 *   <li>A reply commits together with the changes that it reports.
 *   <li>A refusal is stored too, so a late copy of a refused request cannot succeed.
 *   <li>A refusal beyond the {@link WriteQuota} is neither stored nor sent, so its key stays new.
 *   <li>A refused {@linkplain SiteRefusal#ofProof proof} is no outcome: it asks for more input.
 *   <li>Any other exception stores nothing, and the caller repeats the request.
 *   <li>Copies of a request take turns in one process. Between processes, the first commit wins.
 * </ul>
 */
public final class Requests {
  /**
   * What identifies a request.
   *
   * @param fingerprint the hash of all that a repeat must have in common with it
   */
  public record Key(String key, String caller, String fingerprint) {
    /**
     * Returns the key of a request.
     *
     * @param fields the operation's name and arguments, without secrets, which a hash of so few
     *     bits would reveal
     */
    public static Key of(String key, String caller, @Nullable Object... fields) {
      byte[] text = SiteJson.write(Arrays.asList(fields)).getBytes(StandardCharsets.UTF_8);
      return new Key(key, caller, HexFormat.of().formatHex(Digest.newSha256().digest(text)));
    }
  }

  /**
   * A reply. It is stored as JSON, so it must contain no secret.
   *
   * @param isRepeat whether an earlier request has produced it
   */
  public record Outcome<R>(R reply, boolean isRepeat) {}

  /** What a request does outside of a transaction, such as asking a quorum. */
  @FunctionalInterface
  public interface Preparation<R> {
    /** Returns the decision. A refusal means that the request has had no effect, and never will. */
    Decision<R, SiteRefusal> run(Attempt attempt) throws SiteRefusal, LedgerException, IOException;
  }

  /** One run of a request that has no outcome yet. */
  public final class Attempt {
    private final Key key;
    private final boolean isResumed;

    private Attempt(Key key, boolean isResumed) {
      this.key = key;
      this.isResumed = isResumed;
    }

    /** Returns whether an earlier run has opened the request. */
    public boolean isResumed() {
      return isResumed;
    }

    /**
     * Records that the request has been authorized, before a step that a transaction cannot undo.
     */
    public void open() throws LedgerException {
      store(key, null, null);
    }
  }

  private record Row(String fingerprint, @Nullable String refusal, @Nullable String response) {}

  private final TransactionRunner transactions;
  private final KeyedLock locks;
  private final WriteQuota quota;
  private final List<TransactionRunner.Task> beforeRepeat = new CopyOnWriteArrayList<>();

  Requests(TransactionRunner transactions, KeyedLock locks, WriteQuota quota) {
    this.quota = quota;
    this.transactions = transactions;
    this.locks = locks;
  }

  /** Adds what follows a commit, and is therefore missing if that commit only seemed to fail. */
  public void beforeRepeat(TransactionRunner.Task task) {
    beforeRepeat.add(task);
  }

  /** Returns the outcome of a key, and makes the decision first if there is none. */
  public <R> Outcome<R> decide(Key key, Class<R> type, Decision<R, SiteRefusal> decision)
      throws SiteRefusal, LedgerException, IOException {
    return prepareAndDecide(key, type, _ -> decision);
  }

  /** Like {@link #decide}, with a preparation that runs only if the key has no outcome. */
  public <R> Outcome<R> prepareAndDecide(Key key, Class<R> type, Preparation<R> preparation)
      throws SiteRefusal, LedgerException, IOException {
    Outcome<R> outcome;
    try (var _ = locks.acquire("request " + key.key())) {
      Row row = find(key.key());
      outcome = replay(key, row, type);
      if (outcome == null) {
        outcome = run(key, type, preparation, new Attempt(key, row != null));
      }
    }
    if (outcome.isRepeat()) {
      for (TransactionRunner.Task each : beforeRepeat) {
        each.run();
      }
    }
    return outcome;
  }

  private <R> Outcome<R> run(Key key, Class<R> type, Preparation<R> preparation, Attempt attempt)
      throws SiteRefusal, LedgerException, IOException {
    try {
      Decision<R, SiteRefusal> decision = preparation.run(attempt);
      return transactions.atomically(() -> {
        Outcome<R> earlier = replay(key, find(key.key()), type);
        if (earlier != null) {
          return earlier;
        }
        R reply = decision.run();
        store(key, null, SiteJson.write(reply));
        return new Outcome<>(reply, false);
      });
    } catch (SiteRefusal refusal) {
      if (!refusal.isOutcome()) {
        throw refusal;
      }
      refuse(key, refusal);
      return Objects.requireNonNull(replay(key, find(key.key()), type));
    }
  }

  /** An operation that stores its own success, such as a payment in an outbox. */
  @FunctionalInterface
  public interface Payment<R> {
    R run() throws SiteRefusal, LedgerException, IOException;
  }

  /**
   * Runs a payment unless its key has been refused, and stores a refusal.
   *
   * @param key null if the caller has given none
   */
  public <R> R unlessRefused(@Nullable Key key, Payment<R> payment)
      throws SiteRefusal, LedgerException, IOException {
    if (key == null) {
      return payment.run();
    }
    try (var _ = locks.acquire("request " + key.key())) {
      var _ = replay(key, find(key.key()), Request.Done.class);
      try {
        return payment.run();
      } catch (SiteRefusal refusal) {
        if (refusal.isOutcome()) {
          refuse(key, refusal);
        }
        throw refusal;
      }
    }
  }

  /** Checks what a person has entered to authorize a request. */
  @FunctionalInterface
  public interface ProofCheck {
    void run() throws SiteRefusal, LedgerException, IOException;
  }

  /**
   * Checks a proof, and stores a refusal for this key and proof together. A late copy of the
   * request therefore uses up no guess, and stays refused even if the PIN has been removed since.
   * Call it while the request runs, outside of a transaction.
   *
   * @param key null if the caller has given none
   * @param hasher returns a keyed hash of the proof, with the given salt
   */
  public void checkProof(@Nullable Key key, UnaryOperator<String> hasher, ProofCheck check)
      throws SiteRefusal, LedgerException, IOException {
    if (key == null) {
      check.run();
      return;
    }
    Key withProof =
        new Key(
            "proof:" + hasher.apply(key.key() + key.fingerprint()),
            key.caller(),
            key.fingerprint());
    Row row = find(withProof.key());
    if (row != null) {
      throw SiteRefusal.ofProof(
          Objects.requireNonNull(row.refusal()), Objects.requireNonNull(row.response()));
    }
    try {
      check.run();
    } catch (SiteRefusal refusal) {
      refuse(withProof, refusal);
      throw SiteRefusal.ofProof(refusal.code(), String.valueOf(refusal.getMessage()));
    }
  }

  /** Stores a refusal, unless the key has an outcome. */
  public void refuse(Key key, SiteRefusal refusal) throws LedgerException, IOException {
    if (!has(key.key())) {
      quota.take(key.caller());
    }
    adoptRefusal(key, refusal);
  }

  /** Like {@link #adopt}, for a request that was refused. */
  public void adoptRefusal(Key key, SiteRefusal refusal) throws LedgerException {
    store(key, refusal.code(), String.valueOf(refusal.getMessage()));
  }

  /**
   * Stores what a request of an earlier version or a lost ledger has reached, unless the key has an
   * outcome.
   *
   * @param reply null if it has only been opened
   */
  public void adopt(Key key, @Nullable Object reply) throws LedgerException {
    store(key, null, reply == null ? null : SiteJson.write(reply));
  }

  /** Returns whether a request with this key has been opened or has an outcome. */
  public boolean has(String key) throws LedgerException {
    return find(key) != null;
  }

  private static <R> @Nullable Outcome<R> replay(Key key, @Nullable Row row, Class<R> type)
      throws SiteRefusal {
    if (row == null) {
      return null;
    }
    if (!row.fingerprint().equals(key.fingerprint())) {
      throw SiteRefusal.keyReused();
    }
    String response = row.response();
    String refusal = row.refusal();
    if (response != null && refusal != null) {
      throw new SiteRefusal(refusal, response);
    }
    return response == null ? null : new Outcome<>(SiteJson.read(response, type), true);
  }

  private @Nullable Row find(String key) throws LedgerException {
    return transactions.first(
        "SELECT fingerprint, refusal, response FROM request WHERE request_key = ?",
        row -> new Row(row.getString(1), row.getString(2), row.getString(3)),
        key);
  }

  private void store(Key key, @Nullable String refusal, @Nullable String response)
      throws LedgerException {
    transactions.update(
        """
        INSERT INTO request (request_key, fingerprint, caller, refusal, response) VALUES (?, ?, ?, ?, ?)
        ON CONFLICT (request_key) DO UPDATE SET refusal = excluded.refusal, response = excluded.response
        WHERE request.response IS NULL AND request.fingerprint = excluded.fingerprint\
        """,
        key.key(),
        key.fingerprint(),
        key.caller(),
        refusal,
        response);
  }
}

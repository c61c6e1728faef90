package io.meshpay.authority.peer.sync;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.message.ExecutionsResponse.Execution;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.AccountView;
import java.util.List;
import java.util.function.Consumer;

/**
 * Asynchronous access to this authority's ledger for anti-entropy. Callbacks run on the caller's
 * thread, and may be skipped if the pipeline is overloaded.
 */
public interface LocalState {
  /**
   * An authority's journal position and state digest.
   *
   * @param position the position of the last change, which is durable
   * @param digest the digest of the accounts after that change
   */
  record StateSummary(long position, Digest digest) {}

  void read(Consumer<StateSummary> use);

  /** Returns whether the epoch has been stopped for a committee change, which is irreversible. */
  default boolean isStopped() {
    return false;
  }

  /**
   * Returns whether the whole ledger can be reached. It cannot while a shard of a cluster has no
   * leader.
   */
  default boolean isAvailable() {
    return true;
  }

  /**
   * The progress of one account.
   *
   * @param nextSequenceNumber its next sequence number
   * @param openWithdrawal the sequence number of its open withdrawal, or {@link AccountView#NONE}
   */
  record AccountProgress(long nextSequenceNumber, long openWithdrawal) {}

  /** Reads the progress of each account. */
  void progress(List<PublicKey> accounts, Consumer<List<AccountProgress>> use);

  /** Selects those of the listed orders that are withdrawals and have ended here. */
  void endedWithdrawals(List<Execution> listed, Consumer<List<Execution>> use);

  /** Verifies and executes a certificate as if a client had sent it. */
  void execute(Certificate certificate, Consumer<Message.Response> callback);

  /**
   * Verifies and executes a certificate fetched by catch-up, which may use capacity that clients
   * cannot.
   */
  default void executeFetched(Certificate certificate, Consumer<Message.Response> callback) {
    execute(certificate, callback);
  }

  /** Verifies and applies a gateway's receipt as if a client had sent it. */
  void settle(Settlement receipt, Consumer<Message.Response> callback);
}

package io.meshpay.cluster.net;

import java.util.concurrent.CompletableFuture;

/** Remote procedure calls between the machines of a cluster. Thread-safe. */
public interface MachineCalls {
  /** The maximum length of a request or response. */
  int MESSAGE_BYTES_MAX = 8 << 20;

  /** The services of a machine. The ordinal is sent on the wire, so add new ones at the end. */
  enum Service {
    /** The machine's identity, epoch and replicas. It is served whatever the caller's epoch. */
    STATUS,
    /** Operators' commands, such as a handover. */
    ADMIN,
    /** Copies of a replica's data. */
    TRANSFER,
    /** Cross-shard credits. */
    CREDITS,
    /** Queries of a shard's ledger for anti-entropy. */
    LEDGER,
    /** A shard's part in a committee change. */
    CHANGE,
    /**
     * The files of later epochs, approvals and next keys. It is served whatever the caller's epoch.
     */
    EPOCHS,
    /** The statistics of a shard's ledger, for status and metrics. */
    STATISTICS,
    /** The Merkle roots and addresses that the machines compare. */
    SUMMARY
  }

  /** Handles requests. It must not block. A failure reaches the caller with its message. */
  interface Handler {
    CompletableFuture<byte[]> handle(byte[] request);
  }

  /** Registers the one handler of a service. */
  void serve(Service service, Handler handler);

  /**
   * Calls a service, which may be on this machine. Requests to one machine arrive in order. A call
   * fails quickly if the machine is known to be unreachable, and is never retried.
   *
   * @param machine an index into the cluster's machines
   */
  CompletableFuture<byte[]> call(int machine, Service service, byte[] request, long timeoutMillis);
}

package io.meshpay.cluster.replica;

import io.meshpay.authority.StorageComponent;
import io.meshpay.cluster.log.Checkpoint;
import io.meshpay.cluster.net.MachineCalls.Service;
import io.meshpay.cluster.shard.MachineContext;
import io.meshpay.cluster.transfer.ReplicaCopier;
import io.meshpay.cluster.transfer.ReplicaDirectory;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.journal.format.JournalIdentity;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Replaces a replica's data by a copy of another replica. */
final class ReplicaFetcher {
  /** The source scans a whole segment before it responds, and serves one request at a time. */
  private static final long CALL_TIMEOUT_MILLIS = 60_000;

  private static final long CLOSING_POLL_MILLIS = 50;

  private final MachineContext context;
  private final ReplicaDirectory directory;
  private final JournalIdentity identity;
  private final BooleanSupplier isClosing;

  ReplicaFetcher(
      MachineContext context,
      ReplicaDirectory directory,
      JournalIdentity identity,
      BooleanSupplier isClosing) {
    this.context = context;
    this.directory = directory;
    this.identity = identity;
    this.isClosing = isClosing;
  }

  /**
   * Makes one attempt. The replica's data must be closed.
   *
   * @return the checkpoint of the copy
   */
  Checkpoint copyFrom(int machine) throws OperatorException, IOException, InterruptedException {
    directory.installCopy();
    Checkpoint own = directory.hasData() ? directory.readCheckpoint() : null;
    try {
      return new ReplicaCopier(
              directory,
              StorageComponent.identity(context.config(), context.files()),
              identity,
              request -> call(machine, request))
          .copy(own == null ? -1 : own.index());
    } finally {
      directory.installCopy(); // It deletes a partial copy, which may have filled the disk.
    }
  }

  /** Calls a machine's TRANSFER service. */
  byte[] call(int machine, byte[] request) throws IOException, InterruptedException {
    CompletableFuture<byte[]> response =
        context.calls().call(machine, Service.TRANSFER, request, CALL_TIMEOUT_MILLIS);
    while (!isClosing.getAsBoolean()) {
      try {
        return response.get(CLOSING_POLL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (ExecutionException e) {
        throw new IOException(FailureText.describe(e.getCause() == null ? e : e.getCause()), e);
      } catch (TimeoutException stillWaiting) {
        // The call has its own timeout.
      }
    }
    throw new IOException("this machine is stopping");
  }
}

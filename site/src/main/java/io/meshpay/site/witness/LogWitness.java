package io.meshpay.site.witness;

import io.meshpay.gateway.replication.LogCommand;
import io.meshpay.gateway.replication.LogState;
import io.meshpay.protocol.file.FailureText;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** One machine's part of a site's log: its replica, and the server that the gateway asks. */
public final class LogWitness implements Closeable {
  public static final String DIRECTORY = "ledger-log";
  private static final long COMMIT_MILLIS_MAX = 15_000;
  private static final int PAGE_ENTRIES_MAX = 4_096;
  private static final int PAGE_BYTES = 512 << 10;

  private final LogReplica replica;
  private final WitnessServer server;

  /** Starts the witness, which keeps its files below a site's directory. */
  public LogWitness(Path data, WitnessGroup group, WitnessGroup.Member self) throws IOException {
    replica = new LogReplica(group, self, data.resolve(DIRECTORY).resolve(self.machine()));
    server = new WitnessServer(self.clients(), group.sslContext(), this::handle);
    replica.start();
  }

  private byte[] handle(WitnessConnection.Frame request) throws IOException {
    DataInputStream in = request.body();
    try {
      return WitnessConnection.encode(
          WitnessConnection.DONE,
          out -> {
            switch (request.kind()) {
              case WitnessConnection.SUBMIT -> submit(LogCommand.read(in)).write(out);
              case WitnessConnection.ENTRIES -> writeEntries(in.readLong(), out);
              case WitnessConnection.STATUS -> replica.status().write(out);
              case WitnessConnection.JOIN -> replica.admit(in.readUTF());
              case WitnessConnection.RELAY ->
                  replica.relay(in.readUTF(), in.readLong(), in.readAllBytes()).transferTo(out);
              case WitnessConnection.PERMIT -> out.writeUTF(replica.permitRestart(in.readUTF()));
              default -> throw new IOException("does not know this request; upgrade MeshPay there");
            }
          });
    } catch (IOException e) {
      return WitnessConnection.encode(
          WitnessConnection.FAILED,
          out -> {
            out.writeUTF(FailureText.describe(e));
            out.writeUTF(replica.leader());
          });
    }
  }

  private LogState submit(LogCommand command) throws IOException {
    LogReplica.Run run = replica.leading();
    try {
      return run.machine()
          .submit(run.raft(), command)
          .orTimeout(COMMIT_MILLIS_MAX, TimeUnit.MILLISECONDS)
          .join();
    } catch (CancellationException | CompletionException e) {
      throw new IOException("reaches too few of the others", e);
    }
  }

  private void writeEntries(long after, DataOutputStream out) throws IOException {
    LogReplica.Run run = replica.leading();
    for (long index : run.machine().indexesAfter(after, PAGE_ENTRIES_MAX)) {
      byte[] command;
      try {
        command = LogStateMachine.commandOf(run.raft().read(index));
      } catch (IOException e) {
        replica.onFailure(e); // Another witness then leads, and this one checks its files.
        throw e;
      }
      if (out.size() > PAGE_BYTES / 2 && out.size() + command.length > PAGE_BYTES) {
        return;
      }
      out.writeLong(index);
      out.writeInt(command.length);
      out.write(command);
    }
  }

  @Override
  public void close() throws IOException {
    try (replica) {
      server.close();
    }
  }
}

package io.meshpay.cluster.net;

import io.meshpay.cluster.net.MachineCallException.Kind;
import io.meshpay.cluster.net.MachineStreams.Receiver;
import io.vertx.core.Future;
import io.vertx.core.net.NetSocket;
import java.net.ProtocolException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Keeps one outgoing connection to a machine open. Event loop only. */
final class Dialer implements MachineConnection.Owner {
  /** The pause before the next attempt after a mismatch, which only an operator can correct. */
  private static final int MISMATCH_PAUSE_TICKS = 8;

  /** The user of the connection. */
  interface User {
    /** Starts using a connection whose remote side is the expected machine of this cluster. */
    Receiver onConnected(MachineConnection connection, Handshake remote) throws ProtocolException;

    /** Reports a failed attempt or a lost connection. */
    void onFailure(Kind kind, String reason);
  }

  private final MachineAddress machine;
  private final Hello local;
  private final Supplier<Future<NetSocket>> connect;
  private final BiConsumer<NetSocket, Dialer> open;
  private final User user;
  private boolean isBusy;
  private int pauseTicks;

  /**
   * @param open starts a {@link MachineConnection} that this dialer owns
   */
  Dialer(
      MachineAddress machine,
      Hello local,
      Supplier<Future<NetSocket>> connect,
      BiConsumer<NetSocket, Dialer> open,
      User user) {
    this.machine = machine;
    this.local = local;
    this.connect = connect;
    this.open = open;
    this.user = user;
  }

  Hello hello() {
    return local;
  }

  void tick() {
    if (!isBusy && --pauseTicks <= 0) {
      dial();
    }
  }

  /** Connects now, unless a connection is open or being opened. */
  void dial() {
    if (!isBusy) {
      isBusy = true;
      connect
          .get()
          .onSuccess(socket -> open.accept(socket, this))
          .onFailure(failure ->
              failed(MachineConnection.kindOf(failure), MachineConnection.describe(failure)));
    }
  }

  @Override
  public Receiver onHello(MachineConnection opened, Hello remote) throws ProtocolException {
    String mismatch = local.handshake().clusterMismatch(remote.handshake());
    if (mismatch != null) {
      throw new ProtocolException(mismatch);
    }
    if (remote.handshake().machineId() != machine.id()) {
      throw new ProtocolException(
          ("it runs as machine number %d of its cluster file, and is not this %s; check the"
                  + " addresses in the cluster file, and which directory was started there")
              .formatted(remote.handshake().machine() + 1, machine.name()));
    }
    opened.useFor(local.lane());
    return user.onConnected(opened, remote.handshake());
  }

  @Override
  public void onClosed(MachineConnection closed, Kind kind, String reason) {
    failed(kind, reason);
  }

  private void failed(Kind kind, String reason) {
    isBusy = false;
    pauseTicks = kind == Kind.MISMATCH ? MISMATCH_PAUSE_TICKS : 1;
    user.onFailure(kind, reason);
  }
}

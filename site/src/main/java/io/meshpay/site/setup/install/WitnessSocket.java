package io.meshpay.site.setup.install;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Machine;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs an {@link InstallationWitness} over UDP, on the network between the machines. */
public final class WitnessSocket {
  private static final int PORT = 7397;
  private static final int MESSAGE_BYTES_MAX = 256;
  private static final int CLAIM_SECONDS = 2;
  private static final int REFRESH_SECONDS = 60;

  private WitnessSocket() {}

  /** Claims this machine's keys and answers the others' claims, until the process ends. */
  public static void serve(Path data, Consumer<String> log) throws IOException {
    MachineManifest manifest = MachineManifest.read(data);
    InstallationWitness witness = new InstallationWitness(data, manifest, log);
    // The machines of a loopback site share one address, and claim nothing.
    int port = manifest.network().link() == MachineManifest.Link.LOOPBACK ? 0 : PORT;
    try (DatagramSocket socket =
        new DatagramSocket(new InetSocketAddress(manifest.machine().address(), port))) {
      socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(CLAIM_SECONDS));
      for (long dueNanos = System.nanoTime(); ; answer(socket, witness)) {
        if (System.nanoTime() - dueNanos >= 0) {
          for (Machine machine : Admission.witnesses(manifest)) {
            witness.claims().forEach(claim -> send(socket, claim, addressOf(machine)));
          }
          int seconds = witness.isClaiming() ? CLAIM_SECONDS : REFRESH_SECONDS;
          dueNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        }
      }
    }
  }

  private static void answer(DatagramSocket socket, InstallationWitness witness)
      throws IOException {
    DatagramPacket packet = new DatagramPacket(new byte[MESSAGE_BYTES_MAX], MESSAGE_BYTES_MAX);
    try {
      socket.receive(packet);
    } catch (SocketTimeoutException silence) {
      return;
    }
    String answer =
        witness.receive(new String(packet.getData(), 0, packet.getLength(), ISO_8859_1));
    if (answer != null) {
      send(socket, answer, packet.getSocketAddress());
    }
  }

  private static void send(DatagramSocket socket, String message, SocketAddress to) {
    try {
      socket.send(new DatagramPacket(message.getBytes(ISO_8859_1), message.length(), to));
    } catch (IOException unreachable) {
      // Claims are repeated, so this is like any lost datagram.
    }
  }

  private static InetSocketAddress addressOf(Machine machine) {
    return new InetSocketAddress(machine.address(), PORT);
  }
}

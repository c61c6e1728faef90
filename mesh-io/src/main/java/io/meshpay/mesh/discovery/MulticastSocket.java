package io.meshpay.mesh.discovery;

import io.meshpay.mesh.security.GroupCipher;
import io.meshpay.mesh.wifi.MacAddress;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Datagrams to everybody on a mesh, and from anybody. To the kernel's mesh that is one link,
 * however many hops it has (IEEE 802.11-2020, 14.10): link-local multicast reaches all of it.
 */
final class MulticastSocket implements AutoCloseable {
  /** A group of the link that nobody has registered (RFC 4291, section 2.7), "mesh" in ASCII. */
  private static final String GROUP = "ff12::6d65:7368";

  /** The UDP port that all nodes share. */
  static final int PORT = 7399;

  private static final int BYTES_MAX = 1_400;

  /**
   * What came.
   *
   * @param message null if it is none
   */
  record Received(InetSocketAddress from, @Nullable Message message) {}

  private final String interfaceName;
  private final @Nullable GroupCipher cipher;
  private final DatagramChannel channel;
  private final Selector selector;
  private final InetSocketAddress group;
  private final byte[] datagram = new byte[BYTES_MAX];
  private final ByteBuffer received = ByteBuffer.wrap(datagram);

  private MulticastSocket(String interfaceName, @Nullable GroupCipher cipher) throws IOException {
    this.cipher = cipher;
    this.interfaceName = interfaceName;
    NetworkInterface through = requireInterface(interfaceName);
    channel = DatagramChannel.open(StandardProtocolFamily.INET6);
    selector = Selector.open();
    byte[] address = InetAddress.ofLiteral(GROUP).getAddress();
    group = new InetSocketAddress(Inet6Address.getByAddress(null, address, through), PORT);
  }

  /**
   * @param port {@link #PORT} to hear what is said to everybody, 0 for answers alone
   * @param cipher of the mesh; null if it has no key
   */
  static MulticastSocket open(String interfaceName, int port, @Nullable GroupCipher cipher)
      throws IOException {
    MulticastSocket socket = new MulticastSocket(interfaceName, cipher);
    try {
      socket.join(port);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private void join(int port) throws IOException {
    NetworkInterface through = requireInterface(interfaceName);
    // Several programs of a machine may listen, an authority and its operator's wallet, say.
    channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
    channel.setOption(StandardSocketOptions.IP_MULTICAST_IF, through);
    channel.bind(new InetSocketAddress(port));
    channel.join(group.getAddress(), through);
    channel.configureBlocking(false);
    channel.register(selector, SelectionKey.OP_READ);
  }

  /** Whether datagrams to a group can go through an interface: not through the loopback's. */
  static boolean isPossible(String interfaceName) {
    try {
      @Nullable NetworkInterface found = NetworkInterface.getByName(interfaceName);
      // One that isn't there may come: a mesh that is joined later, say.
      return found == null || (found.supportsMulticast() && !found.isLoopback());
    } catch (SocketException gone) {
      return false;
    }
  }

  String interfaceName() {
    return interfaceName;
  }

  private static NetworkInterface requireInterface(String name) throws IOException {
    @Nullable NetworkInterface found = NetworkInterface.getByName(name);
    if (found == null) {
      throw new IOException("there is no network interface " + name + " that is switched on");
    }
    return found;
  }

  /**
   * This machine's link-local address on the interface, without a zone; null if it has none yet.
   */
  @Nullable String ownAddress() throws IOException {
    List<Inet6Address> addresses =
        requireInterface(interfaceName)
            .inetAddresses()
            .filter(each -> each instanceof Inet6Address && each.isLinkLocalAddress())
            .map(Inet6Address.class::cast)
            .toList();
    return addresses.isEmpty() ? null : addresses.getFirst().getHostAddress().replaceAll("%.*", "");
  }

  /** The hardware address of the interface; zeros if it has none, as a tunnel hasn't. */
  MacAddress ownMac() throws IOException {
    byte[] mac = requireInterface(interfaceName).getHardwareAddress();
    return mac == null || mac.length != MacAddress.BYTES ? new MacAddress(0) : MacAddress.of(mac);
  }

  void sendToAll(Message message) throws IOException {
    send(group, message);
  }

  void send(InetSocketAddress to, Message message) throws IOException {
    byte[] frame = MessageCodec.encode(message);
    var _ = channel.send(ByteBuffer.wrap(cipher == null ? frame : cipher.seal(frame)), to);
  }

  /** Waits for a datagram; null if none came in time, or a stranger's, which the cipher counts. */
  @Nullable Received receive(long millisMax) throws IOException {
    InetSocketAddress from = (InetSocketAddress) channel.receive(received.clear());
    if (from == null) {
      selector.select(Math.max(1, millisMax));
      selector.selectedKeys().clear();
      from = (InetSocketAddress) channel.receive(received.clear());
    }
    return from == null ? null : read(from, Arrays.copyOf(datagram, received.position()));
  }

  private @Nullable Received read(InetSocketAddress from, byte[] bytes) {
    byte[] frame = cipher == null ? bytes : cipher.open(Buffers.of(bytes), bytes.length);
    try {
      return frame == null
          ? null
          : new Received(from, MessageCodec.decode(Buffers.of(frame), 0, frame.length));
    } catch (MalformedMessageException e) {
      return new Received(from, null);
    }
  }

  /** Has a thread that waits here go on. */
  void wakeUp() {
    selector.wakeup();
  }

  @Override
  public void close() throws IOException {
    selector.close();
    channel.close();
  }
}

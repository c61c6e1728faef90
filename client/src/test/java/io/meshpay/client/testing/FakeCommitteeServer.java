package io.meshpay.client.testing;

import io.meshpay.mesh.FreePorts;
import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.MeshServer;
import io.meshpay.mesh.UdpServer;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.mesh.transport.TransportChoice;
import io.meshpay.mesh.transport.TransportUnavailableException;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ArrivalResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Serves a committee of {@link FakeAuthority} instances on loopback TCP and UDP sockets. */
public final class FakeCommitteeServer implements AutoCloseable {
  private final MeshVertx mesh;
  private final MeshNetwork network;
  private final List<Member> members = new ArrayList<>();
  private final TestCommittee committee;

  private FakeCommitteeServer(int size) throws TransportUnavailableException {
    mesh =
        MeshVertx.open(
            Vertx.builder().with(new VertxOptions().setEventLoopPoolSize(1)),
            TransportChoice.AUTO,
            null);
    network = new MeshNetwork(mesh, 1);
    int[] ports = freePorts(size);
    for (int i = 0; i < size; i++) {
      Member member = new Member();
      members.add(member);
      member.listen(ports[i]);
    }
    committee = TestCommittee.atPorts(ports);
    for (int i = 0; i < size; i++) {
      members.get(i).authority = new FakeAuthority(committee, i);
    }
  }

  /** An ephemeral TCP port would not do, because a UDP socket may have the same number. */
  private static int[] freePorts(int count) {
    try {
      return FreePorts.onLoopback(count).stream().mapToInt(Integer::intValue).toArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts a committee of this size. */
  public static FakeCommitteeServer start(int size) throws TransportUnavailableException {
    return new FakeCommitteeServer(size);
  }

  /** Returns the committee, with the ports that it listens on. */
  public TestCommittee committee() {
    return committee;
  }

  /** Returns the ports, by authority index. */
  public int[] ports() {
    return members.stream().mapToInt(member -> member.port).toArray();
  }

  /** Gives an account an opening balance at all authorities. */
  public void fund(PublicKey account, long amount) {
    members.forEach(member -> member.authority().fund(account, amount));
  }

  /** Returns an authority. Use it only while no request is in flight. */
  public FakeAuthority authority(int index) {
    return members.get(index).authority();
  }

  /** Returns the number of frames that an authority has received. */
  public int frames(int index) {
    return members.get(index).frames.get();
  }

  /** Closes an authority's connections and stops listening. */
  public void stop(int index) {
    members.get(index).stop();
  }

  /** Listens again, on the same port. */
  public void restart(int index) {
    Member member = members.get(index);
    member.listen(member.port);
  }

  /** Sets whether an authority receives requests without responding. */
  public void setMute(int index, boolean isMute) {
    members.get(index).isMute = isMute;
  }

  /** Sets whether an authority supports ARRIVAL_REQUEST. All do initially. */
  public void setLongPollSupported(int index, boolean isLongPollSupported) {
    members.get(index).isLongPollSupported = isLongPollSupported;
  }

  /** Returns the number of long polls pending at an authority. */
  public int waiting(int index) {
    return members.get(index).waiting.size();
  }

  @Override
  public void close() {
    await(network.close());
    await(mesh.close());
  }

  private static <T> T await(Future<T> future) {
    try {
      return future.toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private final class Member implements FrameReceiver {
    private volatile @Nullable FakeAuthority authority;
    private volatile boolean isMute;
    private volatile boolean isLongPollSupported = true;
    private final Map<ArrivalRequest, Link> waiting = new ConcurrentHashMap<>();
    private final AtomicInteger frames = new AtomicInteger();
    private int port;
    private @Nullable MeshServer tcp;
    private @Nullable UdpServer udp;

    FakeAuthority authority() {
      FakeAuthority found = authority;
      if (found == null) {
        throw new IllegalStateException("not started");
      }
      return found;
    }

    void listen(int wanted) {
      tcp = await(network.listenTcp(address(wanted), this, MeshLimits.DEFAULT));
      port = tcp.port();
      udp = await(network.bindUdp(address(port), this, MeshLimits.DEFAULT));
    }

    private static InetSocketAddress address(int port) {
      return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    void stop() {
      if (tcp != null) {
        await(tcp.close());
      }
      if (udp != null) {
        await(udp.close());
      }
    }

    @Override
    public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
      frames.incrementAndGet();
      try {
        Message message = MessageCodec.decode(buffer, offset, length);
        if (isLongPollSupported && message instanceof ArrivalRequest request) {
          waiting.put(authority().begin(request), link);
        } else if (!isMute && message instanceof Message.Request request) {
          answer(link, request, authority().answer(request));
        }
        completeLongPolls();
      } catch (MalformedMessageException e) {
        throw new AssertionError(e);
      } finally {
        link.completed(1);
      }
    }

    private void completeLongPolls() {
      waiting
          .entrySet()
          .removeIf(
              each -> {
                ArrivalResponse response = isMute ? null : authority().arrived(each.getKey());
                if (response != null) {
                  answer(each.getValue(), each.getKey(), response);
                }
                return response != null;
              });
    }

    private static void answer(Link link, Message.Request request, Message.Response response) {
      byte[] bytes = MessageCodec.encode(response);
      if (bytes.length > link.messageBytesMax()) {
        bytes =
            MessageCodec.encode(
                FakeAuthority.error(request, ErrorCode.MESSAGE_TOO_LARGE, bytes.length));
      }
      link.send(new UnsafeBuffer(bytes), 0, bytes.length);
      link.flush();
    }

    @Override
    public void onUnframed(Link link, long claimedBytes) {}
  }
}

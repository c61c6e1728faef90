package io.meshpay.mesh.netlink;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A Linux netlink socket (netlink(7)). The JDK has none, so this class makes the system calls
 * through the Foreign Function API.
 */
public final class LinuxNetlinkSocket implements NetlinkSocket {
  /** The kernel subsystem that a socket connects to. */
  public enum Protocol {
    /** Interfaces and addresses. */
    ROUTE(0),
    /** Generic netlink, which newer subsystems such as Wi-Fi use. */
    GENERIC(16);

    private final int number;

    Protocol(int number) {
      this.number = number;
    }
  }

  private static final int AF_NETLINK = 16;
  private static final int SOCK_RAW = 3;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int SOL_SOCKET = 1;
  private static final int SO_RCVBUF = 8;
  private static final int SOL_NETLINK = 270;
  private static final int ADD_MEMBERSHIP = 1;

  /** Options that omit the request from error responses and add a textual message. */
  private static final int CAP_ACK = 10;

  private static final int EXT_ACK = 11;
  private static final short POLLIN = 1;

  /**
   * The size of struct sockaddr_nl: the family, followed by zeros for the kernel and for no group.
   */
  private static final int ADDRESS_BYTES = 12;

  /** The kernel sends at most 32 KiB per datagram of a dump. */
  private static final int RECEIVE_BYTES = 1 << 15;

  /** Large, because events arrive in bursts while a mesh forms. */
  private static final int QUEUE_BYTES = 1 << 20;

  private final Arena memory = Arena.ofShared();
  private final MemorySegment state = memory.allocate(Syscalls.STATE);
  private final MemorySegment buffer = memory.allocate(RECEIVE_BYTES, Long.BYTES);
  private final MemorySegment pollFd = memory.allocate(Long.BYTES, Integer.BYTES);
  private final int descriptor;
  private boolean isClosed;

  /** The system call handles, resolved lazily because only Linux has them. */
  private static final class Syscalls {
    static final MemoryLayout STATE = Linker.Option.captureStateLayout();

    private static final VarHandle ERRNO =
        STATE.varHandle(MemoryLayout.PathElement.groupElement("errno"));

    static final MethodHandle SOCKET = call("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
    static final MethodHandle BIND = call("bind", JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT);
    static final MethodHandle CLOSE = call("close", JAVA_INT, JAVA_INT);
    static final MethodHandle POLL = call("poll", JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT);
    static final MethodHandle SEND =
        call("send", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT);
    static final MethodHandle RECEIVE =
        call("recv", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT);
    static final MethodHandle SET_OPTION =
        call("setsockopt", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT);

    static final MethodHandle INTERFACE_INDEX = call("if_nametoindex", JAVA_INT, ADDRESS);

    private static MethodHandle call(String name, MemoryLayout result, MemoryLayout... parameters) {
      SymbolLookup system = Linker.nativeLinker().defaultLookup();
      return Linker.nativeLinker()
          .downcallHandle(
              system.findOrThrow(name),
              FunctionDescriptor.of(result, parameters),
              Linker.Option.captureCallState("errno"));
    }

    static Errno errno(MemorySegment state) {
      return new Errno((int) ERRNO.get(state, 0L));
    }
  }

  private LinuxNetlinkSocket(Protocol protocol) throws IOException {
    try {
      descriptor =
          (int)
              Syscalls.SOCKET.invokeExact(
                  state, AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, protocol.number);
    } catch (Throwable thrown) {
      throw failure(thrown);
    }
    check(descriptor, "cannot open a netlink socket");
  }

  /** Opens and binds a socket. */
  public static LinuxNetlinkSocket open(Protocol protocol) throws IOException {
    requireLinux();
    LinuxNetlinkSocket socket = new LinuxNetlinkSocket(protocol);
    try {
      socket.bind();
      socket.set(SOL_SOCKET, SO_RCVBUF, QUEUE_BYTES);
      socket.set(SOL_NETLINK, CAP_ACK, 1);
      socket.set(SOL_NETLINK, EXT_ACK, 1);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /**
   * Returns the kernel's index of a network interface. The JDK reports only interfaces that have an
   * address.
   *
   * @return 0 if there is no interface of that name
   */
  public static int interfaceIndex(String name) throws IOException {
    requireLinux();
    try (Arena call = Arena.ofConfined()) {
      return (int)
          Syscalls.INTERFACE_INDEX.invokeExact(
              call.allocate(Syscalls.STATE), call.allocateFrom(name));
    } catch (Throwable thrown) {
      throw failure(thrown);
    }
  }

  private static void requireLinux() throws IOException {
    String system = System.getProperty("os.name");
    if (!system.toLowerCase(Locale.ROOT).startsWith("linux")) {
      throw new IOException("this operation needs Linux, but the operating system is " + system);
    }
  }

  private void bind() throws IOException {
    try (Arena call = Arena.ofConfined()) {
      MemorySegment address = call.allocate(ADDRESS_BYTES, Integer.BYTES);
      address.set(JAVA_SHORT, 0, (short) AF_NETLINK);
      check((int) Syscalls.BIND.invokeExact(state, descriptor, address, ADDRESS_BYTES), "bind");
    } catch (Throwable thrown) {
      throw failure(thrown);
    }
  }

  private void set(int level, int option, int value) throws IOException {
    try (Arena call = Arena.ofConfined()) {
      MemorySegment number = call.allocateFrom(JAVA_INT, value);
      check(
          (int)
              Syscalls.SET_OPTION.invokeExact(
                  state, descriptor, level, option, number, Integer.BYTES),
          "cannot set a netlink socket option");
    } catch (Throwable thrown) {
      throw failure(thrown);
    }
  }

  @Override
  public void subscribe(int group) throws IOException {
    set(SOL_NETLINK, ADD_MEMBERSHIP, group);
  }

  @Override
  public void send(ByteBuffer message) throws IOException {
    try (Arena call = Arena.ofConfined()) {
      long length = message.remaining();
      MemorySegment bytes = call.allocate(length, Integer.BYTES);
      bytes.copyFrom(MemorySegment.ofBuffer(message));
      check((long) Syscalls.SEND.invokeExact(state, descriptor, bytes, length, 0), "send");
    } catch (Throwable thrown) {
      throw failure(thrown);
    }
  }

  @Override
  public @Nullable ByteBuffer receive(int millisMax) throws IOException {
    try {
      pollFd.set(JAVA_INT, 0, descriptor);
      pollFd.set(JAVA_SHORT, Integer.BYTES, POLLIN);
      if (check((int) Syscalls.POLL.invokeExact(state, pollFd, 1L, millisMax), "poll") == 0) {
        return null;
      }
      long length =
          check(
              (long) Syscalls.RECEIVE.invokeExact(state, descriptor, buffer, buffer.byteSize(), 0),
              "receive");
      return buffer.asSlice(0, length).asByteBuffer().order(ByteOrder.nativeOrder());
    } catch (Throwable thrown) {
      throw failure(thrown);
    }
  }

  private long check(long result, String what) throws NetlinkException {
    if (result < 0) {
      throw new NetlinkException(what, Syscalls.errno(state), "");
    }
    return result;
  }

  /** Passes on a failed check, and wraps what method handles declare but never throw here. */
  private static IOException failure(Throwable thrown) {
    if (thrown instanceof Error error) {
      throw error;
    }
    return thrown instanceof IOException checked ? checked : new IOException(thrown);
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      try {
        int _ = (int) Syscalls.CLOSE.invokeExact(state, descriptor);
      } catch (Throwable thrown) {
        throw new IllegalStateException(thrown);
      }
      memory.close();
    }
  }
}

package io.meshpay.load.target;

import io.meshpay.load.target.StubAuthority.Fault.Kind;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.ShardMapResponse;
import io.meshpay.protocol.order.OrderDigest;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.ConfirmationRequestDecoder;
import io.meshpay.protocol.sbe.ConfirmationResponseEncoder;
import io.meshpay.protocol.sbe.ErrorEncoder;
import io.meshpay.protocol.sbe.MessageHeaderEncoder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.ShardMapRequestDecoder;
import io.meshpay.protocol.sbe.TransferCertificateDecoder;
import io.meshpay.protocol.sbe.TransferRequestDecoder;
import io.meshpay.protocol.sbe.TransferResponseEncoder;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A stub authority for load generator tests. It returns unsigned votes and acknowledgements for the
 * right orders as fast as possible, and a {@link Fault} can alter its responses.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class StubAuthority implements AutoCloseable {
  private static final int ORDER_OFFSET =
      Layout.HEADER_BYTES + TransferRequestDecoder.orderEncodingOffset();
  private static final int CERTIFIED_ORDER_OFFSET =
      Layout.HEADER_BYTES
          + ConfirmationRequestDecoder.BLOCK_LENGTH
          + Layout.VAR_DATA_LENGTH_BYTES
          + Layout.HEADER_BYTES
          + TransferCertificateDecoder.orderEncodingOffset();

  private final EventLoopGroup group =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final Channel server;
  private final Fault fault;
  private final ResponseDelay delay;

  /** The next sequence number of each payer, by the first bytes of its key. */
  private final Map<Long, Long> numbers;

  /** The orders and certificates received. */
  final AtomicLong requests = new AtomicLong();

  /** The shard map to report. */
  volatile List<Integer> leaders = List.of(0);

  /** Alters the k-th response, counted from 1. */
  @FunctionalInterface
  interface Fault {
    /** Always responds correctly. */
    Fault NONE = (context, number) -> Kind.RIGHT;

    Kind kind(ChannelHandlerContext context, long number);

    /** The kind of response. */
    enum Kind {
      RIGHT,
      SILENT,
      OVERLOADED,
      /** Executes a certificate, but responds with OVERLOADED. */
      EXECUTED_UNSEEN,
      BAD_SIGNATURE_CODE,
      OTHER_ORDER,
      MALFORMED,
      CLOSE
    }
  }

  /** Determines the delay of each response. */
  @FunctionalInterface
  interface ResponseDelay {
    /** No delay. */
    ResponseDelay FULL = (payer, number, isOrder) -> 0;

    /**
     * Returns a response's delay in nanoseconds.
     *
     * @param payer the first bytes of the payer's key
     * @param number the order's sequence number
     * @param isOrder true for a vote, false for an acknowledgement
     */
    long holdNanos(long payer, long number, boolean isOrder);
  }

  StubAuthority(Fault fault) {
    this(fault, ResponseDelay.FULL);
  }

  StubAuthority(Fault fault, ResponseDelay delay) {
    this(fault, delay, new HashMap<>());
  }

  /** Creates one machine of a cluster, whose machines share a thread-safe map. */
  StubAuthority(Fault fault, ResponseDelay delay, Map<Long, Long> numbers) {
    this.numbers = numbers;
    this.fault = fault;
    this.delay = delay;
    server =
        new ServerBootstrap()
            .group(group)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel
                        .pipeline()
                        .addLast(
                            new LengthFieldBasedFrameDecoder(
                                ByteOrder.LITTLE_ENDIAN, 65_536, 0, 4, 0, 4, true),
                            new RequestHandler());
                  }
                })
            .bind(InetAddress.getLoopbackAddress(), 0)
            .syncUninterruptibly()
            .channel();
  }

  InetSocketAddress address() {
    return (InetSocketAddress) server.localAddress();
  }

  @Override
  public void close() {
    group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  /** Runs a stub as a process, and prints its port. */
  public static void main(String[] arguments) throws InterruptedException {
    try (StubAuthority stub = new StubAuthority(Fault.NONE)) {
      System.out.println(stub.address().getPort());
      stub.server.closeFuture().await();
    }
  }

  private final class RequestHandler extends ChannelInboundHandlerAdapter {
    private static final int RESPONSE_BYTES = 120;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final OrderDigest digest = new OrderDigest();
    private final UnsafeBuffer request = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer responseBuffer = new UnsafeBuffer(new byte[256]);
    private long responses;
    private long holdNanos;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf frame = (ByteBuf) message;
      byte[] bytes = new byte[frame.readableBytes()];
      frame.readBytes(bytes);
      frame.release();
      request.wrap(bytes);
      long id = request.getLong(Layout.HEADER_BYTES, ByteOrder.LITTLE_ENDIAN);
      if (Layout.template(request, 0, bytes.length) == ShardMapRequestDecoder.TEMPLATE_ID) {
        write(
            context, MessageCodec.encode(new ShardMapResponse(id, 1, leaders), responseBuffer, 0));
        return;
      }
      requests.incrementAndGet();
      boolean isOrder =
          Layout.template(request, 0, bytes.length) == TransferRequestDecoder.TEMPLATE_ID;
      Kind kind = fault.kind(context, ++responses);
      switch (kind) {
        case RIGHT -> {
          ErrorCode refusal = take(isOrder);
          if (refusal == null) {
            sign(context, id, isOrder, 0);
          } else {
            refuse(context, id, refusal);
          }
        }
        case OTHER_ORDER -> sign(context, id, isOrder, 1);
        case OVERLOADED -> refuse(context, id, ErrorCode.OVERLOADED);
        case EXECUTED_UNSEEN -> {
          var _ = take(isOrder);
          refuse(context, id, ErrorCode.OVERLOADED);
        }
        case BAD_SIGNATURE_CODE -> refuse(context, id, ErrorCode.BAD_SIGNATURE);
        case MALFORMED -> {
          responseBuffer.setMemory(0, 16, (byte) 0);
          write(context, 16);
        }
        case SILENT -> {}
        case CLOSE -> context.close();
      }
    }

    /**
     * Executes a certificate that is next in sequence; returns the error for a wrong sequence
     * number, or null.
     */
    private @Nullable ErrorCode take(boolean isOrder) {
      int order = isOrder ? ORDER_OFFSET : CERTIFIED_ORDER_OFFSET;
      long payer = request.getLong(order + TransferOrder.SENDER_OFFSET);
      long number =
          request.getLong(order + TransferOrder.SEQUENCE_NUMBER_OFFSET, ByteOrder.LITTLE_ENDIAN);
      holdNanos = delay.holdNanos(payer, number, isOrder);
      long next = numbers.getOrDefault(payer, 0L);
      if (number > next) {
        return isOrder ? ErrorCode.SEQUENCE_TOO_HIGH : ErrorCode.MISSING_PREDECESSOR;
      }
      if (isOrder) {
        return number < next ? ErrorCode.SEQUENCE_ALREADY_USED : null;
      }
      numbers.put(payer, Math.max(next, number + 1));
      return null;
    }

    private void sign(ChannelHandlerContext context, long id, boolean isOrder, int flip) {
      int digestOffset;
      if (isOrder) {
        TransferResponseEncoder vote =
            new TransferResponseEncoder().wrapAndApplyHeader(responseBuffer, 0, header);
        vote.requestId(id).vote().authority(0).leafIndex(0).leafCount(1);
        vote.putPath(new byte[0], 0, 0);
        digestOffset = vote.offset() + TransferResponseEncoder.orderDigestEncodingOffset();
      } else {
        ConfirmationResponseEncoder response =
            new ConfirmationResponseEncoder().wrapAndApplyHeader(responseBuffer, 0, header);
        response.requestId(id).acknowledgement().authority(0).leafIndex(0).leafCount(1);
        response.putPath(new byte[0], 0, 0);
        digestOffset = response.offset() + ConfirmationResponseEncoder.orderDigestEncodingOffset();
      }
      digest.compute(
          OrderKind.TRANSFER,
          request,
          isOrder ? ORDER_OFFSET : CERTIFIED_ORDER_OFFSET,
          responseBuffer,
          digestOffset);
      responseBuffer.putByte(digestOffset, (byte) (responseBuffer.getByte(digestOffset) ^ flip));
      write(context, RESPONSE_BYTES);
    }

    private void refuse(ChannelHandlerContext context, long id, ErrorCode code) {
      ErrorEncoder error = new ErrorEncoder().wrapAndApplyHeader(responseBuffer, 0, header);
      error
          .requestId(id)
          .code(code.number())
          .requestTemplateId(0)
          .detail(0)
          .pendingKind(OrderKind.NONE);
      error.putPendingOrder(new byte[0], 0, 0);
      write(context, Layout.HEADER_BYTES + error.encodedLength());
    }

    private void write(ChannelHandlerContext context, int bytes) {
      ByteBuf out = context.alloc().directBuffer(4 + bytes);
      out.writeIntLE(bytes);
      out.writeBytes(responseBuffer.byteArray(), 0, bytes);
      if (holdNanos == 0) {
        context.write(out);
      } else {
        context
            .executor()
            .schedule(() -> context.writeAndFlush(out), holdNanos, TimeUnit.NANOSECONDS);
      }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      context.flush();
    }
  }
}

package io.meshpay.system.harness;

import io.meshpay.client.relay.ReadMessage.ChallengeRequest;
import io.meshpay.client.relay.ReadMessage.ChallengeResponse;
import io.meshpay.client.relay.ReadMessage.ProofRequest;
import io.meshpay.client.relay.ReadMessage.ProofResponse;
import io.meshpay.client.relay.ReadMessageCodec;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.PayoutRequest;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.message.VoidRequest;
import io.meshpay.protocol.message.WithdrawalRequest;
import io.meshpay.protocol.message.WithdrawalResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A phone at a web node, with the payment flow of docs/spec/client-rules.md. It repeats each
 * request until it succeeds, on a new WebSocket if necessary. Not thread-safe.
 */
public final class RelayPhone implements AutoCloseable {
  private static final int TOKEN = 1;
  private static final int NODE_BYTES = 2;
  private static final int REQUEST_ID = NODE_BYTES + 8;
  private static final long RESPONSE_SECONDS = 5;
  private static final long BACKOFF_MILLIS = 100;

  /** The votes that authorities have deferred because of the payer's quota. */
  public final AtomicLong deferrals = new AtomicLong();

  private final Committee committee;
  private final String origin;
  private final List<Integer> authorities;
  private final Map<Long, CompletableFuture<byte[]>> pending = new ConcurrentHashMap<>();
  private final HttpClient http;
  private @Nullable WebSocket socket;
  private int connections;

  public RelayPhone(HttpClient http, String origin, Committee committee) {
    this.http = http;
    this.committee = committee;
    this.origin = origin;
    authorities = new ArrayList<>(IntStream.range(0, committee.members().size()).boxed().toList());
  }

  /** Stops asking an authority that is down, for which every request would wait in vain. */
  void skip(String authority) {
    authorities.removeIf(each -> committee.members().get(each).name().equals(authority));
  }

  /** Returns how many WebSockets the phone has tried to open. */
  public int connections() {
    return connections;
  }

  private WebSocket socket() throws IOException, InterruptedException {
    if (socket == null) {
      connections++;
      URI relay = URI.create(origin.replace("http", "ws") + "/relay");
      socket = await(http.newWebSocketBuilder().buildAsync(relay, new Responses()));
    }
    return socket;
  }

  private static <T> T await(CompletableFuture<T> result) throws IOException, InterruptedException {
    try {
      return result.get();
    } catch (ExecutionException e) {
      throw new IOException("the WebSocket is closed", e.getCause());
    }
  }

  /** Sends any bytes under a fresh request id, if they are long enough to have one. */
  public CompletableFuture<byte[]> send(int node, byte[] message)
      throws IOException, InterruptedException {
    ByteBuffer frame =
        ByteBuffer.allocate(NODE_BYTES + message.length).order(ByteOrder.LITTLE_ENDIAN);
    long changes = committee.epoch() - committee.genesisEpoch();
    frame.putShort((short) (changes << Byte.SIZE | node)).put(message).flip();
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    if (frame.limit() >= REQUEST_ID + Long.BYTES) {
      long id = ThreadLocalRandom.current().nextLong();
      frame.putLong(REQUEST_ID, id);
      pending.put(id, response);
    }
    await(socket().sendBinary(frame, true));
    return response;
  }

  /** Repeats a request at some nodes until enough of them have given an acceptable response. */
  private <T> Collection<T> collect(
      List<Integer> nodes, long needed, byte[] request, Function<byte[], @Nullable T> accept)
      throws InterruptedException {
    Map<Integer, T> accepted = new HashMap<>();
    while (true) {
      try {
        Map<Integer, CompletableFuture<byte[]>> responses = new HashMap<>();
        for (int node : nodes) {
          if (!accepted.containsKey(node)) {
            responses.put(node, send(node, request));
          }
        }
        for (Map.Entry<Integer, CompletableFuture<byte[]>> each : responses.entrySet()) {
          T value = accept.apply(each.getValue().get(RESPONSE_SECONDS, TimeUnit.SECONDS));
          if (value != null) {
            accepted.put(each.getKey(), value);
          }
        }
      } catch (IOException _) {
        close();
      } catch (TimeoutException | ExecutionException _) {
        // The next round repeats the request.
      }
      if (accepted.size() >= needed) {
        return accepted.values();
      }
      TimeUnit.MILLISECONDS.sleep(BACKOFF_MILLIS);
    }
  }

  private <T> Collection<T> atQuorum(Message request, Function<Message, @Nullable T> accept)
      throws InterruptedException {
    byte[] encoded = MessageCodec.encode(request);
    return collect(authorities, committee.quorum(), encoded, bytes -> accept.apply(decode(bytes)));
  }

  private <T> T atNode(
      int node, byte[] request, Class<T> type, Function<byte[], @Nullable Object> decoder)
      throws InterruptedException {
    Collection<T> responses =
        collect(
            List.of(node),
            1,
            request,
            bytes ->
                type.isInstance(decoder.apply(bytes)) ? type.cast(decoder.apply(bytes)) : null);
    return responses.iterator().next();
  }

  private static Message decode(byte[] bytes) {
    try {
      return MessageCodec.decode(Buffers.of(bytes), 0, bytes.length);
    } catch (MalformedMessageException e) {
      throw new AssertionError("the web node sent a malformed message", e);
    }
  }

  /** Proves an account on the current WebSocket, and returns the proof. */
  public byte[] prove(Signer owner) throws InterruptedException {
    byte[] request = ReadMessageCodec.encode(new ChallengeRequest(0));
    while (true) {
      ChallengeResponse issued =
          atNode(0, request, ChallengeResponse.class, ReadMessageCodec::decode);
      int connection = connections;
      byte[] proof =
          ReadMessageCodec.encode(
              ProofRequest.sign(0, owner, committee.signingContext(), issued.challenge(), origin));
      // A new WebSocket has another challenge, so its refusal ends the attempt too.
      collect(
          List.of(0),
          1,
          proof,
          bytes ->
              ReadMessageCodec.decode(bytes) instanceof ProofResponse || connections > connection
                  ? bytes
                  : null);
      if (connections == connection) {
        return proof;
      }
    }
  }

  /** Waits until a quorum reports exactly this balance, and nothing locked. */
  public void awaitBalance(Signer owner, long units) throws InterruptedException {
    prove(owner);
    atQuorum(
        new AccountInfoRequest(0, owner.publicKey()),
        response ->
            response instanceof AccountInfoResponse account
                    && account.info().balances().stream()
                        .anyMatch(each ->
                            each.balance().longValue() == units && each.locked().signum() == 0)
                ? account
                : null);
  }

  public Certificate pay(Signer payer, long number, PublicKey payee, long units)
      throws InterruptedException {
    return pay(payer, number, payee, units, 0);
  }

  /** Pays with the time that the phone's clock shows. */
  public Certificate pay(Signer payer, long number, PublicKey payee, long units, long nowMicros)
      throws InterruptedException {
    TransferOrder order =
        TransferOrder.sign(
            payer,
            committee.signingContext(),
            UUID.randomUUID(),
            payee,
            TOKEN,
            units,
            number,
            nowMicros);
    return execute(order, new TransferRequest(0, committee.epoch(), order));
  }

  /** Withdraws, and has the gateway settle or void the withdrawal. */
  public Settlement withdraw(
      Signer payer, long number, long units, String recipient, boolean cancels)
      throws InterruptedException {
    long nowMicros = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
    Certificate certificate = lock(payer, number, units, recipient, nowMicros);
    return end(
        cancels
            ? VoidRequest.sign(0, certificate, payer, committee.signingContext())
            : new ConfirmationRequest(0, certificate));
  }

  /** Withdraws as the wallet page does, which shows bank details only to the gateway. */
  public Settlement withdrawPrivately(
      Signer payer, long number, long units, String recipient, long nowMicros)
      throws InterruptedException {
    PayoutDetails details = PayoutDetails.conceal(recipient);
    if (details == null) {
      return end(new ConfirmationRequest(0, lock(payer, number, units, recipient, nowMicros)));
    }
    Certificate certificate = lock(payer, number, units, details.commitment(), nowMicros);
    byte[] sealed =
        details.seal((WithdrawalOrder) certificate.order(), committee.issuers().getFirst());
    return end(new PayoutRequest(0, sealed, certificate));
  }

  private Certificate lock(Signer payer, long number, long units, String recipient, long nowMicros)
      throws InterruptedException {
    WithdrawalOrder order =
        WithdrawalOrder.sign(
            payer,
            committee.signingContext(),
            UUID.randomUUID(),
            TOKEN,
            units,
            number,
            nowMicros,
            nowMicros + TimeUnit.HOURS.toMicros(1),
            recipient);
    return execute(order, new WithdrawalRequest(0, committee.epoch(), order));
  }

  private Settlement end(Message request) throws InterruptedException {
    Settlement receipt =
        atNode(
                committee.members().size(),
                MessageCodec.encode(request),
                SettlementResponse.class,
                RelayPhone::decode)
            .receipt();
    acknowledge(receipt);
    return receipt;
  }

  private Certificate execute(Order order, Message request) throws InterruptedException {
    List<SignedLeaf> votes = new ArrayList<>(atQuorum(request, this::voteIn));
    Certificate certificate = Certificate.of(committee, order, votes, 0);
    acknowledge(new ConfirmationRequest(0, certificate));
    return certificate;
  }

  private @Nullable SignedLeaf voteIn(Message response) {
    if (response instanceof ErrorMessage error && isDeferral(error)) {
      deferrals.incrementAndGet();
    }
    return switch (response) {
      case TransferResponse transfer -> transfer.vote();
      case WithdrawalResponse withdrawal -> withdrawal.vote();
      default -> null;
    };
  }

  /**
   * A long wait for quota is reported as ACCOUNTS_FULL ("Account quotas" in
   * docs/reference/limits.md).
   */
  private static boolean isDeferral(ErrorMessage error) {
    return error.code() == ErrorCode.ACCOUNTS_FULL
        || (error.code() == ErrorCode.OVERLOADED && error.detail() != 0);
  }

  private void acknowledge(Message request) throws InterruptedException {
    atQuorum(request, response -> response instanceof ConfirmationResponse ? response : null);
  }

  private final class Responses implements WebSocket.Listener {
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();

    @Override
    public @Nullable CompletionStage<?> onBinary(WebSocket from, ByteBuffer data, boolean isLast) {
      byte[] part = new byte[data.remaining()];
      data.get(part);
      received.writeBytes(part);
      if (isLast) {
        byte[] frame = received.toByteArray();
        received.reset();
        CompletableFuture<byte[]> response =
            pending.remove(
                ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN).getLong(REQUEST_ID));
        if (response != null) {
          response.complete(Arrays.copyOfRange(frame, NODE_BYTES, frame.length));
        }
      }
      from.request(1);
      return null;
    }
  }

  @Override
  public void close() {
    if (socket != null) {
      socket.abort();
      socket = null;
    }
  }
}

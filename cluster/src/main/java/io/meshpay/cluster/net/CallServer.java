package io.meshpay.cluster.net;

import io.meshpay.cluster.net.MachineCalls.Handler;
import io.meshpay.cluster.net.MachineCalls.Service;
import io.meshpay.cluster.net.MachineStreams.Receiver;
import io.meshpay.cluster.net.MachineStreams.Stream;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Passes incoming calls to the handlers of a machine's services. Thread-safe. */
final class CallServer {
  private static final Service[] SERVICES = Service.values();

  private final Map<Service, Handler> handlers = new ConcurrentHashMap<>();

  /** Returns whether both sides need the same epoch, shard count and member key. */
  static boolean isEpochBound(Service service) {
    return service != Service.STATUS && service != Service.ADMIN && service != Service.EPOCHS;
  }

  void serve(Service service, Handler handler) {
    if (handlers.putIfAbsent(service, handler) != null) {
      throw new IllegalStateException("service " + service + " already has a handler");
    }
  }

  /**
   * Returns the receiver for an accepted connection.
   *
   * @param epochMismatch why the caller may not use epoch-bound services, or null if it may
   */
  Receiver accept(Stream stream, @Nullable String epochMismatch) {
    Consumer<CallMessage> respond =
        response -> {
          if (!response.sendOn(stream)) {
            stream.close("it does not read its responses");
          }
        };
    return new Receiver() {
      @Override
      public void onMessage(DirectBuffer buffer, int offset, int length) throws ProtocolException {
        handle(CallMessage.decode(buffer, offset, length), epochMismatch, respond);
      }

      @Override
      public void onClosed(String reason) {}
    };
  }

  void handle(CallMessage request, @Nullable String epochMismatch, Consumer<CallMessage> respond) {
    var _ =
        invoke(request, epochMismatch)
            .thenApply(CallServer::checkSize)
            .whenComplete((body, failure) ->
                respond.accept(
                    failure == null
                        ? new CallMessage(request.id(), CallMessage.SUCCEEDED, body)
                        : new CallMessage(request.id(), CallMessage.FAILED, text(failure))));
  }

  private CompletableFuture<byte[]> invoke(CallMessage request, @Nullable String epochMismatch) {
    if (request.code() >= SERVICES.length) {
      return refusal("this release has no service number " + request.code() + "; upgrade it");
    }
    Service service = SERVICES[request.code()];
    if (epochMismatch != null && isEpochBound(service)) {
      return refusal("the caller is refused: " + epochMismatch);
    }
    Handler handler = handlers.get(service);
    if (handler == null) {
      return refusal("service " + service + " is not running");
    }
    try {
      return handler.handle(request.body());
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static CompletableFuture<byte[]> refusal(String reason) {
    return CompletableFuture.failedFuture(new IllegalStateException(reason));
  }

  private static byte[] checkSize(byte[] body) {
    if (body.length > MachineCalls.MESSAGE_BYTES_MAX) {
      throw new IllegalStateException("the response is too large: " + body.length + " bytes");
    }
    return body;
  }

  private static byte[] text(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    String message = cause.getMessage();
    return (message == null ? cause.toString() : message).getBytes(StandardCharsets.UTF_8);
  }
}

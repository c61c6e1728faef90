package io.meshpay.cluster.member;

import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Decodes the requests of the LEDGER service and passes them to the operations' handlers. */
final class LedgerService implements MachineCalls.Handler {
  /** Handles one operation without blocking. */
  interface Operation<Q, R> {
    CompletableFuture<R> handle(int shard, Q request) throws IOException;
  }

  /** A decoded request. It runs only if nothing follows it in the message. */
  private interface Invocation {
    CompletableFuture<byte[]> run() throws IOException;
  }

  private final Map<Integer, Function<FieldReader, Invocation>> operations = new HashMap<>();

  /** Adds an operation. Call before the service is registered. */
  <Q, R> void serve(LedgerCall<Q, R> call, Operation<Q, R> operation) {
    operations.put(
        call.code(),
        in -> {
          int shard = in.u8();
          Q request = call.request().read().apply(in);
          return () -> operation.handle(shard, request).thenApply(call::encodeResponse);
        });
  }

  @Override
  public CompletableFuture<byte[]> handle(byte[] request) {
    try {
      return FieldReader.parse(request, "request to the ledger service", this::read).run();
    } catch (InvalidChangeException | IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private Invocation read(FieldReader in) {
    int code = in.u8();
    Function<FieldReader, Invocation> operation = operations.get(code);
    if (operation == null) {
      throw new IllegalArgumentException("operation " + code + " is unknown");
    }
    return operation.apply(in);
  }
}

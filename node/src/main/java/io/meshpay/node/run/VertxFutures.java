package io.meshpay.node.run;

import io.meshpay.protocol.file.FailureText;
import io.vertx.core.Future;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Blocking waits for Vert.x futures, for use on the startup or shutdown thread and never on an
 * event loop.
 */
public final class VertxFutures {
  /** The first bind loads the server's classes, which is slow while a small machine is booting. */
  private static final long BIND_MILLIS = 120_000;

  private VertxFutures() {}

  /**
   * Waits for a port to be bound.
   *
   * @param what such as {@code TCP 127.0.0.1:7400}
   */
  public static <T> T bound(Future<T> binding, String what)
      throws OperatorException, InterruptedException {
    try {
      return await(binding, BIND_MILLIS);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      String reason = cause == null ? e.toString() : FailureText.describe(cause);
      throw OperatorException.refused(
          "cannot listen on %s: %s".formatted(what, explainBindError(reason)));
    } catch (TimeoutException e) {
      throw OperatorException.refused("cannot listen on " + what + ": timed out");
    }
  }

  /** Explains the bind(2) errors EADDRINUSE and EADDRNOTAVAIL. */
  private static String explainBindError(String reason) {
    if (reason.contains("Address already in use")) {
      return "the port is in use";
    }
    return reason.contains("Cannot assign requested address")
        ? "no interface of this machine has that address"
        : reason;
  }

  public static <T> T await(Future<T> future, long timeoutMillis)
      throws ExecutionException, InterruptedException, TimeoutException {
    return future
        .toCompletionStage()
        .toCompletableFuture()
        .get(timeoutMillis, TimeUnit.MILLISECONDS);
  }
}

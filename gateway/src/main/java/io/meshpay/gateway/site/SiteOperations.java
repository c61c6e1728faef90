package io.meshpay.gateway.site;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The site operations that a gateway serves, by path. */
public final class SiteOperations {
  private final Map<String, SiteOperation> byPath = new ConcurrentHashMap<>();

  private final Supplier<TransactionRunner.Task> confirmations;

  /** Creates an empty set, for a gateway that serves none. */
  public SiteOperations() {
    confirmations = () -> () -> {};
  }

  /**
   * Creates the operations of a ledger. A machine that has been replaced has stale data until it
   * notices, so every reply and refusal is confirmed first.
   */
  public SiteOperations(TransactionRunner ledger) {
    confirmations = ledger::beginReads;
  }

  /**
   * Answers one kind of request. It may block, and may run on several threads at once.
   *
   * <p>An {@link IllegalArgumentException} means that the request is malformed, and a {@link
   * SiteRefusal} that it has changed nothing. After any other exception, the outcome is unknown and
   * the caller repeats the request.
   */
  @FunctionalInterface
  public interface Handler<Q, R> {
    /**
     * Returns the reply.
     *
     * @param caller a till's or cashier's login code, or an organiser's name; empty if none was
     *     given
     */
    R handle(String caller, Q request) throws SiteRefusal, LedgerException, IOException;
  }

  /** Serves an operation at the path that its request declares. */
  public <R, Q extends Request<R>> SiteOperations serve(Class<Q> type, Handler<Q, R> handler) {
    String path = new Operation(type).path();
    SiteOperation operation =
        (caller, body) -> {
          TransactionRunner.Task confirmation = confirmations.get();
          R reply;
          try {
            reply = handler.handle(caller, SiteJson.readRequest(body, type));
          } catch (SiteRefusal refusal) {
            confirmation.run();
            throw refusal;
          }
          confirmation.run();
          return SiteJson.toTree(reply);
        };
    if (byPath.putIfAbsent(path, operation) != null) {
      throw new IllegalStateException(path + " is registered twice");
    }
    return this;
  }

  /** Returns the operation at this path, or null. */
  public @Nullable SiteOperation at(String path) {
    return byPath.get(path);
  }
}

package io.meshpay.gateway.site;

import io.meshpay.gateway.ledger.LedgerException;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The site operations that a gateway serves, by path. A gateway without a site has none. */
public final class SiteOperations {
  private final Map<String, SiteOperation> byPath = new ConcurrentHashMap<>();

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
     * @param caller a till's or cashier's login code, or an organiser's name; empty if none was
     *     given
     */
    R handle(String caller, Q request) throws SiteRefusal, LedgerException, IOException;
  }

  /** Serves an operation at the path that its request declares. */
  public <R, Q extends Request<R>> SiteOperations serve(Class<Q> type, Handler<Q, R> handler) {
    return add(
        new Operation(type).path(),
        request ->
            SiteJson.toTree(
                handler.handle(
                    request.caller(), SiteJson.readRequest(request.body().toString(), type))));
  }

  /** Serves an operation at {@code /till/NAME}. The operation must verify the caller's login. */
  public SiteOperations till(String name, SiteOperation operation) {
    return add("/till/" + name, operation);
  }

  /** Serves an operation at {@code /desk/NAME}. The web node has authenticated the cashier. */
  public SiteOperations desk(String name, SiteOperation operation) {
    return add("/desk/" + name, operation);
  }

  /** Serves an operation at {@code /console/NAME}. The web node has authenticated the caller. */
  public SiteOperations console(String name, SiteOperation operation) {
    return add("/console/" + name, operation);
  }

  /** Returns the operation at this path, or null. */
  public @Nullable SiteOperation at(String path) {
    return byPath.get(path);
  }

  private SiteOperations add(String path, SiteOperation operation) {
    if (byPath.putIfAbsent(path, operation) != null) {
      throw new IllegalStateException(path + " is registered twice");
    }
    return this;
  }
}

package io.meshpay.gateway.site;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The site operations that a gateway serves, by path. A gateway without a site has none. */
public final class SiteOperations {
  private final Map<String, SiteOperation> byPath = new ConcurrentHashMap<>();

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

package io.meshpay.web.server;

import io.meshpay.web.config.Loopback;
import io.meshpay.web.config.WebConfig;
import io.vertx.core.MultiMap;
import java.net.URI;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The rules that protect the pages in a browser: security headers and the origin check. */
final class BrowserPolicy {
  private static final String CONTENT_SECURITY_POLICY =
      "default-src 'self'; img-src 'self' data: blob:; object-src 'none'; frame-src 'none';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'; connect-src 'self'";

  /** The origins that a policy can name, which excludes IPv6 literals (CSP Level 3, 2.3.1). */
  private static final Pattern HOST_SOURCE = Pattern.compile("https?://[A-Za-z0-9.-]+(:\\d+)?");

  private final WebConfig config;
  private final MultiMap headers = MultiMap.caseInsensitiveMultiMap();

  BrowserPolicy(WebConfig config) {
    this.config = config;
    headers
        .add("X-Content-Type-Options", "nosniff")
        .add("X-Frame-Options", "DENY")
        .add("Referrer-Policy", "same-origin")
        .add("Cross-Origin-Resource-Policy", "same-origin")
        .add("Permissions-Policy", "camera=(self), microphone=(), geolocation=()")
        .add("Cache-Control", "no-store");
    // The node's own listener is plain HTTP if a proxy terminates TLS.
    if (config.origin().startsWith("https:")) {
      headers
          .add("Strict-Transport-Security", "max-age=31536000")
          .add("Cross-Origin-Opener-Policy", "same-origin");
    }
  }

  /**
   * Adds the headers of every response. A handler may replace Cache-Control.
   *
   * @param host the request's Host header
   */
  void addHeaders(MultiMap response, @Nullable String host) {
    // 'self' includes WebSockets (CSP Level 3, 6.7.2.8), but not in early iOS 15 (WebKit bug
    // 201591).
    String policy = CONTENT_SECURITY_POLICY + webSocketSource(String.valueOf(config.url()));
    String requested = config.scheme() + "://" + host;
    if (!requested.equals(String.valueOf(config.url())) && allows(requested, host)) {
      policy += webSocketSource(requested);
    }
    response.addAll(headers).add("Content-Security-Policy", policy);
  }

  private static String webSocketSource(String origin) {
    return HOST_SOURCE.matcher(origin).matches() ? " ws" + origin.substring("http".length()) : "";
  }

  /**
   * Returns whether a request comes from this site's own pages. Browsers send Origin with every
   * WebSocket handshake and every POST, and scripts cannot forge it, so a request without one does
   * not come from another site's script.
   *
   * <p>An Origin that merely matches Host is not enough, because another site can point its own
   * name at this node (DNS rebinding). It is accepted only for loopback names and in demo mode.
   *
   * @param origin the Origin header
   * @param host the Host header
   */
  boolean allows(@Nullable String origin, @Nullable String host) {
    URI url = config.url();
    if (origin == null || (url != null && origin.equals(url.toString()))) {
      return true;
    }
    return host != null
        && origin.equals(config.scheme() + "://" + host)
        && (config.isDemo() || Loopback.includes(host.replaceFirst(":\\d+$", "")));
  }
}

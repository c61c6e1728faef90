package io.meshpay.web.relay;

import io.meshpay.web.config.Loopback;
import io.meshpay.web.config.WebConfig;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Who may read accounts through a relay.
 *
 * @param isOwnerOnly whether an account is served only after a proof with its read key
 * @param url the origin that phones open; null if none is configured
 */
public record ReadPolicy(boolean isOwnerOnly, @Nullable URI url, boolean isDemo) {
  public static final ReadPolicy PUBLIC = new ReadPolicy(false, null, false);

  public static ReadPolicy of(WebConfig config) {
    return new ReadPolicy(config.reads() == WebConfig.Reads.OWNER, config.url(), config.isDemo());
  }

  /**
   * Returns whether a proof for this origin was meant for this node. Otherwise, another web node
   * could pass this node's challenge to its own visitors, and read their accounts here. The Host
   * header would not do, because that node chooses it.
   */
  boolean isOwnOrigin(String origin) {
    return isDemo
        || (url != null && origin.equals(url.toString()))
        || Loopback.includes(origin.replaceFirst("^https?://", "").replaceFirst(":\\d+$", ""));
  }
}

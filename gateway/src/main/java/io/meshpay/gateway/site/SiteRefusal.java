package io.meshpay.gateway.site;

/** A site operation was refused, and the request has moved no money. */
public final class SiteRefusal extends Exception {
  /** The code for a login that is unknown or revoked. */
  public static final String UNAUTHORIZED = "UNAUTHORIZED";

  private static final long serialVersionUID = 1;

  private final String code;

  /**
   * @param code the machine-readable cause, which the pages translate
   */
  public SiteRefusal(String code, String message) {
    super(message);
    this.code = code;
  }

  /** Refuses an idempotency key that another request has used. */
  public static SiteRefusal keyReused() {
    return new SiteRefusal(
        "KEY_REUSED", "idempotency key reused with a different request; use a new key");
  }

  public String code() {
    return code;
  }
}

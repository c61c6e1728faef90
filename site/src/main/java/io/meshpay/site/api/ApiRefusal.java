package io.meshpay.site.api;

import org.jspecify.annotations.Nullable;

/** A request was refused and changed nothing. The page translates the code. */
public final class ApiRefusal extends Exception {
  private static final long serialVersionUID = 1;

  private final int status;
  private final String code;

  public ApiRefusal(int status, String code, @Nullable String message) {
    super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    this.status = status;
    this.code = code;
  }

  /** The request is malformed, so no attempt to send it can have taken effect. */
  public static ApiRefusal invalid(@Nullable String message) {
    return new ApiRefusal(400, "INVALID_REQUEST", message);
  }

  public static ApiRefusal unauthorized() {
    return new ApiRefusal(
        401, "UNAUTHORIZED", "the login is unknown or revoked; ask the operator for a new link");
  }

  /** The request is well formed, but the current state does not allow it. */
  public static ApiRefusal conflict(String code, @Nullable String message) {
    return new ApiRefusal(409, code, message);
  }

  /** Returns the HTTP status. */
  public int status() {
    return status;
  }

  public String code() {
    return code;
  }
}

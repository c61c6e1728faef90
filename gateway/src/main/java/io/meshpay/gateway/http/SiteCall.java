package io.meshpay.gateway.http;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteOperation;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Calls a site operation for an HTTP request, and maps its outcome to a response. */
final class SiteCall {
  /** The header with a till's login code, or with the URL-encoded name of an organiser. */
  static final String CALLER = "X-Caller";

  private SiteCall() {}

  static ApiResponse run(SiteOperation operation, @Nullable String caller, byte[] body) {
    try {
      String decoded = caller == null ? "" : URLDecoder.decode(caller, StandardCharsets.UTF_8);
      return new ApiResponse(
          ApiResponse.OK, operation.call(decoded, new String(body, StandardCharsets.UTF_8)));
    } catch (IllegalArgumentException e) {
      return error(ApiResponse.BAD_REQUEST, "INVALID_REQUEST", e);
    } catch (SiteRefusal e) {
      return error(
          e.code().equals(SiteRefusal.UNAUTHORIZED) ? 401 : ApiResponse.CONFLICT, e.code(), e);
    } catch (LedgerException | IOException e) {
      return error(503, "UNAVAILABLE", e);
    }
  }

  private static ApiResponse error(int status, String code, Exception cause) {
    return new ApiResponse(
        status, ApiResponse.object().put("code", code).put("message", FailureText.describe(cause)));
  }
}

package io.meshpay.gateway.http;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteOperation;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.gateway.site.SiteRequest;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Calls a site operation for an HTTP request, and maps its outcome to a response. */
final class SiteCall {
  /** The header with a till's login code, or with the URL-encoded name of an organiser. */
  static final String CALLER = "X-Caller";

  private SiteCall() {}

  static ApiResponse run(SiteOperation operation, @Nullable String caller, byte[] body) {
    try {
      String decoded = caller == null ? "" : URLDecoder.decode(caller, StandardCharsets.UTF_8);
      return new ApiResponse(ApiResponse.OK, operation.call(new SiteRequest(decoded, parse(body))));
    } catch (IllegalArgumentException e) {
      return error(ApiResponse.BAD_REQUEST, "INVALID_REQUEST", e);
    } catch (SiteRefusal e) {
      return error(
          e.code().equals(SiteRefusal.UNAUTHORIZED) ? 401 : ApiResponse.CONFLICT, e.code(), e);
    } catch (LedgerException | IOException e) {
      return error(503, "UNAVAILABLE", e);
    }
  }

  private static ObjectNode parse(byte[] body) {
    try {
      if (JsonMapper.shared().readTree(body) instanceof ObjectNode object) {
        return object;
      }
    } catch (JacksonException e) {
      // Reported below, like JSON that is not an object.
    }
    throw new IllegalArgumentException("the request body must be a JSON object");
  }

  private static ApiResponse error(int status, String code, Exception cause) {
    return new ApiResponse(
        status, ApiResponse.object().put("code", code).put("message", FailureText.describe(cause)));
  }
}

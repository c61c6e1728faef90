package io.meshpay.node.http;

import io.meshpay.mesh.fair.Limit;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.function.Consumer;

/** Reads a request body of bounded size. */
public final class RequestBody {
  private RequestBody() {}

  /**
   * Reads the body, and calls at most one of the handlers. Call it before the body arrives.
   *
   * @param onTooLarge responds with 413. It runs as soon as the announced or received length
   *     exceeds the limit; {@link NodeHttpServer} then closes a connection that goes on sending
   */
  public static void read(
      HttpServerRequest request, int bytesMax, Consumer<Buffer> onBody, Runnable onTooLarge) {
    Runnable refuse =
        () -> {
          request.handler(null).endHandler(null);
          request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
          Limit.HTTP_BODY.reached();
          onTooLarge.run();
        };
    if (announcedBytes(request) > bytesMax) {
      refuse.run();
      return;
    }
    Buffer body = Buffer.buffer();
    request.endHandler(_ -> onBody.accept(body));
    request.handler(part -> {
      if (body.length() + part.length() > bytesMax) {
        refuse.run();
      } else {
        body.appendBuffer(part);
      }
    });
  }

  private static long announcedBytes(HttpServerRequest request) {
    String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
    try {
      return length == null ? 0 : Long.parseLong(length);
    } catch (NumberFormatException e) {
      return 0; // The received length still counts.
    }
  }
}

package io.meshpay.web.server;

import io.meshpay.protocol.value.Digest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** A response body in memory, compressed once and served with an ETag (RFC 9110, 8.8.3). */
final class StaticFile {
  private static final int ETAG_BYTES = 16;

  /** RFC 9110, 12.5.3: a weight of zero means "not acceptable". */
  private static final Pattern ACCEPTS_GZIP =
      Pattern.compile("(?i)\\bgzip\\b(?!\\s*;\\s*q=0(\\.0*)?\\s*(,|$))");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "txt", "text/plain; charset=utf-8",
          "json", "application/json",
          "webmanifest", "application/manifest+json",
          "svg", "image/svg+xml",
          "png", "image/png",
          "ico", "image/x-icon",
          "woff2", "font/woff2");

  private final String contentType;
  private final String cacheControl;
  private final String etag;
  private final Buffer plain;
  private final @Nullable Buffer gzipped;

  /**
   * @param name the path below the site's root. Names in {@code assets/} contain a hash of the
   *     contents, so browsers may cache them forever; they revalidate all other files
   */
  StaticFile(String name, byte[] contents) {
    String extension = name.substring(name.lastIndexOf('.') + 1);
    contentType = TYPES.getOrDefault(extension, "application/octet-stream");
    cacheControl = name.startsWith("assets/") ? "public, max-age=31536000, immutable" : "no-cache";
    // Weak, because both encodings share it.
    etag =
        "W/\""
            + HexFormat.of().formatHex(Digest.newSha256().digest(contents), 0, ETAG_BYTES)
            + "\"";
    plain = Buffer.buffer(contents);
    byte[] compressed = gzip(contents);
    gzipped = compressed.length < contents.length ? Buffer.buffer(compressed) : null;
  }

  void serve(HttpServerRequest request) {
    HttpServerResponse response = request.response();
    if (response.closed()) {
      return;
    }
    response
        .putHeader("Cache-Control", cacheControl)
        .putHeader("ETag", etag)
        .putHeader("Vary", "Accept-Encoding");
    if (header(request, "If-None-Match").contains(etag)) {
      var _ = response.setStatusCode(304).end();
      return;
    }
    Buffer body = plain;
    if (gzipped != null && ACCEPTS_GZIP.matcher(header(request, "Accept-Encoding")).find()) {
      response.putHeader("Content-Encoding", "gzip");
      body = gzipped;
    }
    var _ = response.putHeader("Content-Type", contentType).end(body);
  }

  private static String header(HttpServerRequest request, String name) {
    return Objects.requireNonNullElse(request.getHeader(name), "");
  }

  private static byte[] gzip(byte[] contents) {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new SmallestGzip(compressed)) {
      out.write(contents);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return compressed.toByteArray();
  }

  private static final class SmallestGzip extends GZIPOutputStream {
    SmallestGzip(ByteArrayOutputStream out) throws IOException {
      super(out);
      def.setLevel(Deflater.BEST_COMPRESSION);
    }
  }
}

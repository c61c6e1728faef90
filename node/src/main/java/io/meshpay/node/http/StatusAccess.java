package io.meshpay.node.http;

import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.StatusTokens;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.config.TomlTable;
import io.meshpay.node.config.TomlText;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.tls.PemFiles;
import io.meshpay.node.tls.TlsIdentity;
import io.meshpay.protocol.file.InputFile;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The settings that protect a status port. Without a token file, the port serves its status on
 * loopback, and elsewhere only for one of the mesh key's {@link StatusTokens}.
 *
 * @param tokenFile the file with a bearer token that replaces those defaults; may be null
 * @param tls null for plain HTTP
 */
public record StatusAccess(@Nullable Path tokenFile, @Nullable PemFiles tls) {
  public static final StatusAccess OPEN = new StatusAccess(null, null);

  /** The b64token of RFC 6750, section 2.1, long enough not to be guessed. */
  private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/-]{16,1024}=*");

  private static final int FILE_BYTES_MAX = 4_096;

  /** Reads the settings {@code tokenFile}, {@code certificate} and {@code key}. */
  public static StatusAccess parse(TomlTable table, Path directory) throws OperatorException {
    return new StatusAccess(
        table.optionalPath("tokenFile", directory), PemFiles.parse(table, directory));
  }

  /**
   * Returns the lines of the settings that are set, so that earlier versions can read a file
   * without them.
   */
  public String toToml(Path directory) {
    String token =
        tokenFile == null ? "" : "tokenFile = " + TomlText.quoted(tokenFile, directory) + "\n";
    return tls == null
        ? token
        : "%scertificate = %s\nkey = %s\n"
            .formatted(
                token,
                TomlText.quoted(tls.certificate(), directory),
                TomlText.quoted(tls.key(), directory));
  }

  /** Reads a token file as Prometheus reads a {@code credentials_file}: all of it, trimmed. */
  public static String readToken(Path file) throws OperatorException {
    String token;
    try {
      token =
          new String(InputFile.readWhole(file, FILE_BYTES_MAX), StandardCharsets.US_ASCII).strip();
    } catch (IOException e) {
      throw CommitteeFiles.unreadable(file, "status token", e);
    }
    if (!TOKEN.matcher(token).matches()) {
      throw OperatorException.configuration(
          "%s must contain only a token of 16 to 1,024 letters or digits; generate one with: openssl rand -hex 32"
              .formatted(file));
    }
    return token;
  }

  /** Returns which requests may read the status. The comparison takes constant time. */
  public Predicate<HttpServerRequest> readers(@Nullable MeshKeys meshKeys)
      throws OperatorException {
    List<byte[]> headers =
        (tokenFile == null ? StatusTokens.accepted(meshKeys) : List.of(readToken(tokenFile)))
            .stream().map(token -> ("Bearer " + token).getBytes(StandardCharsets.UTF_8)).toList();
    return request -> {
      byte[] sent =
          String.valueOf(request.getHeader("Authorization")).getBytes(StandardCharsets.UTF_8);
      return (tokenFile == null && NodeHttpServer.isOnLoopback(request))
          || headers.stream().anyMatch(header -> MessageDigest.isEqual(header, sent));
    };
  }

  /** Refuses files that the server could not use. */
  public void checkFiles() throws OperatorException {
    if (tokenFile != null) {
      var _ = readToken(tokenFile);
    }
    if (tls != null) {
      var _ = TlsIdentity.read(tls, null);
    }
  }

  public String scheme() {
    return tls == null ? "http" : "https";
  }

  /** Returns a client for a server whose own files are readable. */
  public StatusClient client(String host, int port) throws OperatorException {
    return new StatusClient(StatusClient.origin(scheme(), host, port), credentials());
  }

  /** Like {@link #client(String, int)}, also for a port that needs the mesh key's token. */
  public StatusClient client(String host, int port, Path committee) throws OperatorException {
    return new StatusClient(
        StatusClient.origin(scheme(), host, port), credentials().orTokenBeside(committee));
  }

  /** Returns the credentials of a client that can read the server's own files. */
  public StatusClient.Credentials credentials() throws OperatorException {
    return new StatusClient.Credentials(
        tokenFile == null ? null : readToken(tokenFile),
        tls == null ? null : TlsIdentity.pinning(tls.certificate()));
  }
}

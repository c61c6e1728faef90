package io.meshpay.web.config;

import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.node.config.EnvironmentSettings;
import io.meshpay.node.config.TomlText;
import io.meshpay.node.run.OperatorException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An operator's choices for a new web node. The node has private reads and no API token, and all
 * its files are in one directory, which can therefore be moved.
 *
 * @param isBehindProxy whether a local reverse proxy terminates TLS
 * @param hasMeshKey whether the node must refuse to start without its mesh key
 */
public record InitialWebConfig(
    String name,
    URI url,
    boolean isBehindProxy,
    String statusHost,
    @Nullable String meshInterface,
    boolean hasMeshKey) {
  private static final int HTTPS_PORT = 443;

  /**
   * Returns the configuration for a directory. It goes through the parser, so that the choices meet
   * the same rules as in a file.
   */
  public WebConfig in(Path directory) throws OperatorException {
    List<String> lines = new ArrayList<>();
    lines.add("name = " + TomlText.quoted(name));
    lines.add("url = " + TomlText.quoted(url.toString()));
    lines.add("committee = 'committee.json'");
    lines.add("status.host = " + TomlText.quoted(statusHost));
    if (isBehindProxy) {
      lines.add("http.forwardedFor = true");
    } else {
      lines.add("http.host = '0.0.0.0'");
      lines.add("http.port = " + (url.getPort() < 0 ? HTTPS_PORT : url.getPort()));
      lines.add("tls = {certificate = 'fullchain.pem', key = 'privkey.pem'}");
    }
    if (meshInterface != null) {
      lines.add("mesh.interface = " + TomlText.quoted(meshInterface));
    }
    if (hasMeshKey) {
      lines.add("mesh.key = " + TomlText.quoted(MeshKeyFile.NAME));
    }
    return WebToml.parse(
        String.join("\n", lines), directory, "invalid option", EnvironmentSettings.NONE);
  }
}

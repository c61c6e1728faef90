package io.meshpay.committee.local;

import io.meshpay.node.http.StatusClient;
import io.meshpay.node.run.OperatorException;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A web node running as a child process in a local cluster. */
public final class WebNodeProcess extends ServerProcess {
  private final WebConfig config;

  public WebNodeProcess(Path config, Path logs) throws IOException, OperatorException {
    WebConfig read = WebConfig.read(config);
    super(
        "web-1",
        List.of("web", "run", "--config", config.toString()),
        logs,
        JavaCommand.SMALL_PROCESS);
    this.config = read;
  }

  /**
   * Waits until the node is connected to a quorum.
   *
   * @throws ClusterException if it exits or is not ready within a minute
   */
  public void awaitReady() throws ClusterException, InterruptedException {
    try (StatusClient http = new StatusClient(config.status().host(), config.status().port())) {
      await(http::isReady);
    }
  }
}

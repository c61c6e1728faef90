package io.meshpay.committee.local;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.node.http.StatusClient;
import io.meshpay.node.run.OperatorException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** An authority running as a child process in a local cluster. */
public final class AuthorityProcess extends ServerProcess {
  private final LocalAuthority authority;
  private final Path logs;
  private final List<String> jvmOptions;
  private final StatusClient http;

  AuthorityProcess(LocalAuthority authority, Path logs, List<String> jvmOptions)
      throws IOException {
    StatusClient client;
    try {
      client =
          authority
              .access()
              .client(
                  authority.httpHost(),
                  authority.httpPort(),
                  AuthorityConfig.read(authority.config()).committee());
    } catch (OperatorException e) {
      throw new IOException(e.getMessage(), e);
    }
    super(
        authority.name(),
        List.of("authority", "run", "--config", authority.config().toString()),
        logs,
        jvmOptions);
    this.authority = authority;
    this.logs = logs;
    this.jvmOptions = jvmOptions;
    http = client;
  }

  public LocalAuthority authority() {
    return authority;
  }

  /** Starts a new process with the same JVM options and log directory. */
  AuthorityProcess restartAs(LocalAuthority successor) throws IOException {
    return new AuthorityProcess(successor, logs, jvmOptions);
  }

  /** Returns the client for its HTTP endpoints. */
  public StatusClient http() {
    return http;
  }

  @Override
  void awaitExit(long timeoutMillis) throws InterruptedException {
    super.awaitExit(timeoutMillis);
    http.close();
  }
}

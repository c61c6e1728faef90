package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.cli.CommandRun;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code meshpay web check} against real authorities and a real gateway. */
final class WebCheckIT {
  @TempDir private Path folder;

  /** Returns the results of the checks that use the network. */
  private String check(int gatewayPort, String tokenFile, int timeoutSeconds) throws Exception {
    String toml =
        "name='a'\ncommittee='c/committee.json'\ndesk={gateway='http://127.0.0.1:%d',tokenFile='%s'}"
            .formatted(gatewayPort, tokenFile);
    Path config = Files.writeString(folder.resolve("web.toml"), toml);
    CommandRun run =
        CommandRun.of(
            "web", "check", "--json", "--config=" + config, "--timeout=" + timeoutSeconds);
    assertEquals(run.out().contains("\"result\":\"error\"") ? 1 : 0, run.exitCode(), run.err());
    return JsonMapper.shared()
        .readTree(run.out())
        .path("checks")
        .valueStream()
        .map(each -> each.path("check").asString() + " " + each.path("result").asString())
        .dropWhile(each -> !each.startsWith("authorities"))
        .collect(Collectors.joining(", "));
  }

  @Test
  void reportsAWrongTokenAndALostQuorum() throws Exception {

    String token = "c/gateway-1/token";
    Files.writeString(folder.resolve("wrong"), "0".repeat(64));
    try (TestSite site = TestSite.committee(folder.resolve("c")).gateways(1).start()) {
      int port = site.gateway().statusOrigin().getPort();
      assertEquals("authorities ok, withdrawals ok, desk ok", check(port, token, 120));
      assertEquals("authorities ok, withdrawals ok, desk error", check(port, "wrong", 120));
      site.stop(site.machines(1, 2));
      assertEquals("authorities error, withdrawals ok, desk ok", check(port, token, 1));
    }
  }
}

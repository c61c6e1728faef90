package io.meshpay.system.committee;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.cli.CommandRun;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("slow")
final class CommitteeStatusCommandTest {
  @TempDir private Path folder;

  @Test
  @Timeout(value = 2, unit = TimeUnit.MINUTES)
  void exitCodeAndMemberListReflectCommitteeHealth() throws Exception {
    try (TestSite site = TestSite.committee(folder).wallets(1).start(each -> each.machines(1, 2))) {
      assertEquals(
          "no_quorum",
          Commands.json(
                  3, "committee status", "--timeout=1", "--committee", site.files().committee())
              .path("status")
              .asString());

      site.authority(3).start();
      assertEquals(
          "[\"does not answer\"]", awaitStatus(site, 1).at("/authorities/3/problems").toString());

      site.authority(4).start();
      assertEquals(
          List.of("VOTING", "VOTING", "VOTING", "VOTING"),
          awaitStatus(site, 0).findValuesAsString("state"));
    }
  }

  /** Polls, because the authorities need time to connect to each other. */
  private static JsonNode awaitStatus(TestSite site, int exitCode) {
    CommandRun last =
        Poll.until(
            () ->
                Commands.run(
                    "committee status --json --timeout=2 --committee", site.files().committee()),
            run -> run.exitCode() == exitCode);
    return JsonMapper.shared().readTree(last.out());
  }
}

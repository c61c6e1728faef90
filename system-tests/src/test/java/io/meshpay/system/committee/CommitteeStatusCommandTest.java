package io.meshpay.system.committee;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.cli.CommandRun;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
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

  @Test
  @Timeout(value = 2, unit = TimeUnit.MINUTES)
  void membersThatOnlyReadAreNoQuorumWithoutAnyStatusPageAndFromOneMembersView() throws Exception {
    try (TestSite site = TestSite.committee(folder.resolve("site")).wallets(1).create()) {
      Path token = Files.writeString(folder.resolve("token"), "0123456789abcdef\n");
      for (Server each : site.authorities()) {
        String settings = Files.readString(each.config());
        Files.writeString(
            each.config(), settings.replace("timings =", "tokenFile = '" + token + "'\ntimings ="));
      }
      site.start();
      // Away from the authorities' directories, the command has no token for their pages.
      Path committee = site.copyCommitteeTo(folder);
      Object[] all = {"--timeout=2", "--committee", committee};
      Object[] one = {
        "--committee", committee, "--from", site.authority(1).statusOrigin(), "--token-file", token
      };
      var _ = await(0, all);
      var _ = await(0, one);
      assertEquals(3, Commands.run("committee status", Arrays.copyOf(one, 4)).exitCode());

      site.stop(site.machines(3, 4));
      // Only a process gets the option through the command "authority run".
      site.authority(3).asProcess().launch("--read-only");
      site.authority(4).launch("--read-only");

      for (Object[] options : List.of(all, one)) {
        List<String> expected = List.of("VOTING", "VOTING", "RECOVERING", "RECOVERING");
        var _ = Poll.until(() -> await(3, options).findValuesAsString("state"), expected::equals);
      }
    }
  }

  private static JsonNode await(int exitCode, Object... options) {
    CommandRun last =
        Poll.until(
            () -> Commands.run("committee status --json", options),
            run -> run.exitCode() == exitCode);
    return JsonMapper.shared().readTree(last.out());
  }

  /** Polls, because the authorities need time to connect to each other. */
  private static JsonNode awaitStatus(TestSite site, int exitCode) {
    return await(exitCode, "--timeout=2", "--committee", site.files().committee());
  }
}

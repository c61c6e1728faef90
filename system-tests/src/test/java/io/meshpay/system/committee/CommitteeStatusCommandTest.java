package io.meshpay.system.committee;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.cli.CommandRun;
import io.meshpay.system.cluster.CommitteeFixture;
import io.meshpay.system.cluster.EmbeddedAuthorities;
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
    CommitteeFixture founded = CommitteeFixture.create(folder.resolve("net"), 1);
    try (var _ = EmbeddedAuthorities.start(founded.members().subList(0, 2))) {
      CommandRun none = status(founded, "1");
      assertEquals(3, none.exitCode(), none.out());
      assertEquals("no_quorum", json(none).path("status").asString());
      try (var _ = EmbeddedAuthorities.start(founded.members().subList(2, 3))) {
        JsonNode absent = await(founded, 1).path("authorities").path(3);
        assertEquals("[\"does not answer\"]", absent.path("problems").toString());
        try (var _ = EmbeddedAuthorities.start(founded.members().subList(3, 4))) {
          assertEquals(
              List.of("VOTING", "VOTING", "VOTING", "VOTING"),
              await(founded, 0).findValuesAsString("state"));
        }
      }
    }
  }

  /** Polls, because the authorities need time to connect to each other. */
  private static JsonNode await(CommitteeFixture founded, int exitCode)
      throws InterruptedException {
    while (!Thread.interrupted()) {
      CommandRun run = status(founded, "2");
      if (run.exitCode() == exitCode) {
        return json(run);
      }
    }
    throw new InterruptedException("never exit code " + exitCode);
  }

  private static CommandRun status(CommitteeFixture founded, String timeoutSeconds) {
    return CommandRun.of(
        "committee",
        "status",
        "--json",
        "--timeout",
        timeoutSeconds,
        "--committee",
        founded.files().committee().toString());
  }

  private static JsonNode json(CommandRun run) {
    return JsonMapper.shared().readTree(run.out());
  }
}

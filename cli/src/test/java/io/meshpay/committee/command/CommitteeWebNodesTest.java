package io.meshpay.committee.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.meshpay.cli.CommandRun;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.protocol.file.FilePermissions;
import io.meshpay.web.config.WebConfig;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code committee create --web}. */
final class CommitteeWebNodesTest {
  @TempDir private Path folder;

  private CommitteeLayout files() {
    return new CommitteeLayout(folder.resolve("c"));
  }

  private int create(String options) {
    List<String> words = new ArrayList<>(List.of("committee", "create", "--dir=" + files().root()));
    words.addAll(List.of(options.split(" ")));
    return CommandRun.of(words.toArray(String[]::new)).exitCode();
  }

  @Test
  void onlyTheFirstWebNodeGetsTheApiToken() throws Exception {
    assertEquals(0, create("--gateways 1 --web 2"));
    WebConfig first = WebConfig.read(files().webConfig(1));
    WebConfig.Desk desk = Objects.requireNonNull(first.desk());
    assertEquals("http://127.0.0.1:7600", first.origin());
    assertEquals(URI.create("http://127.0.0.1:7500"), desk.gateway());
    assertEquals(-1, Files.mismatch(files().gatewayApiToken(1), desk.tokenFile()));
    assertFalse(FilePermissions.isOpenToOthers(desk.tokenFile()));

    WebConfig second = WebConfig.read(files().webConfig(2));
    assertEquals(List.of(7602, 7603), List.of(second.http().port(), second.status().port()));
    assertEquals(WebConfig.Reads.OWNER, first.reads());
    assertEquals(WebConfig.Reads.OWNER, second.reads());
    assertNull(second.desk());
    assertFalse(Files.exists(files().web(2).resolve("token")));
  }

  @Test
  void aWebNodeOnAMeshNeedsOnlyItsOwnDirectory() throws Exception {
    assertEquals(0, create("--mesh mesh0 --web 1"));
    Path machine = Files.move(files().web(1), folder.resolve("machine"));
    WebConfig config = WebConfig.read(machine.resolve("web.toml"));
    assertEquals(-1, Files.mismatch(files().committee(), config.committee()));
    assertEquals(machine, config.committee().getParent());
    assertEquals("mesh0", config.mesh().networkInterface());
    assertNotNull(config.readMeshKeys());
  }

  @Test
  void refusesInvalidCountsAndPortsWithoutWritingAnything() {
    for (String options : List.of("--web -1", "--web 101", "--web 1 --base-port 65400")) {
      assertEquals(2, create(options), options);
      assertFalse(Files.exists(files().root()));
    }
  }
}

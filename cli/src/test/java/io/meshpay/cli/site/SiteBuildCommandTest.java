package io.meshpay.cli.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.tools.site.bundle.Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

final class SiteBuildCommandTest {
  @Test
  void aMarketIsLabelledAsNotFaultTolerant(@TempDir Path directory) throws Exception {
    String dir = "--dir=" + directory;
    Path file = directory.resolve("site.toml");
    assertTrue(CommandRun.of("site", "init", "--profile=market", dir).out().contains("NOT FAULT"));
    assertTrue(Files.readString(file).contains("NOT FAULT TOLERANT"));
    assertEquals("BAD_FILE", CommandRun.runJson(2, "site", "build", dir).path("code").asString());
    assertFalse(Files.exists(directory.resolve("keys")));

    String edited =
        Files.readString(file)
            .replace("Your ", "Our ")
            .replace("pay.your-domain.example", "localhost")
            .replaceAll("(?m)^(certificate|key|iban|visitorRadio) =.*", "");
    Files.writeString(file, edited);
    assertEquals("EXISTS", CommandRun.runJson(2, "site", "init", dir).path("code").asString());
    assertEquals(edited, Files.readString(file));

    CommandRun built = CommandRun.of("site", "build", dir);
    assertTrue(built.out().contains("NOT FAULT TOLERANT"), built::toString);
    assertTrue(built.out().contains("meshpay site install market.zip"), built::toString);
    assertFalse(
        Bundle.read(directory.resolve("bundles/market.zip")).manifest().site().isFaultTolerant());
    JsonNode again = CommandRun.runJson(0, "site", "build", dir);
    assertEquals("unchanged", again.at("/bundles/0/change").asString());
    assertEquals("http://localhost:7405", again.path("url").asString());
  }
}

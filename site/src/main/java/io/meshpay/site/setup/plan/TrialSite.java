package io.meshpay.site.setup.plan;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.mesh.FreePorts;
import io.meshpay.node.config.TomlDocument;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Objects;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads a site file for a trial on this computer. The event, the stalls and their products stay.
 * The domain, the machines and the logins are replaced, so the file may lack them or still have the
 * template's examples.
 */
public final class TrialSite {
  public static final int AUTHORITIES = 4;
  public static final String ORGANISER = "organiser-1";
  public static final String CASHIER = "demo";

  /** The cashier may fill this many wallets in a day, within the range of an amount. */
  private static final long WALLETS = 20;

  private static final long BALANCE_CAP_MAX = 5_000_000;

  private TrialSite() {}

  /** Reads a file, and leaves its directory as it is. */
  public static SiteFile read(Path file, Instant now) throws CommandFailure, IOException {
    Path directory = Objects.requireNonNullElse(file.getParent(), Path.of(""));
    SiteFileReader reader = new SiteFileReader(directory, String.valueOf(file.getFileName()), now);
    return read(reader, reader.parse());
  }

  /** Reads a text whose paths are relative to the current directory. */
  public static SiteFile of(String toml, Instant now) throws CommandFailure, IOException {
    return read(new SiteFileReader(Path.of(""), SiteFile.NAME, now), new TomlDocument(toml));
  }

  private static SiteFile read(SiteFileReader reader, TomlDocument toml)
      throws CommandFailure, IOException {
    if (toml.root() instanceof ObjectNode root) {
      int firstPort = FreePorts.consecutiveOnLoopback(AuthorityPorts.STRIDE * (1 + AUTHORITIES));
      long balanceCap = root.path("event").path("balanceCap").asLong(0);
      long limit = WALLETS * Math.clamp(balanceCap, SiteTemplate.BALANCE_CAP, BALANCE_CAP_MAX);
      root.setAll(replacements(firstPort, limit));
      root.putIfAbsent("organiser", root.objectNode().put("name", "Organiser"));
      if (root.get("organiser") instanceof ObjectNode organiser) {
        organiser.put("logins", ORGANISER).remove("readOnlyLogins");
        if (isExample(organiser.path("iban"))) {
          organiser.remove("iban");
        }
      }
      for (JsonNode named : root.findParents("name")) {
        if (isExample(named.path("name"))) {
          ((ObjectNode) named).put("name", named.path("name").asString() + " (trial)");
        }
      }
    }
    SiteFile site = reader.read(toml);
    if (site.stalls().stream().allMatch(each -> each.tills() == 0)) {
      throw CommandFailure.input(
          "BAD_FILE", "there is no till to try; add a [[stall]], or set its tills to 1");
    }
    return site;
  }

  private static ObjectNode replacements(int firstPort, long cashierLimit) {
    String toml =
        """
        web = { domain = "localhost" }
        network = { link = "loopback", firstPort = %s }
        backup = {}
        cashier = [{ name = "%s", limit = %s }]
        machine = [
          { name = "desk", roles = ["gateway", "desk", "access-point"] },
          { name = "machine-1", roles = ["authority"] },
          { name = "machine-2", roles = ["authority"] },
          { name = "machine-3", roles = ["authority"] },
          { name = "machine-4", roles = ["authority"] },
        ]
        """
            .formatted(firstPort, CASHIER, cashierLimit);
    return (ObjectNode) new TomlDocument(toml).root();
  }

  private static boolean isExample(JsonNode value) {
    return SiteTemplate.PLACEHOLDERS.contains(value.stringValue(""));
  }

  /** Returns this computer's time zone, or UTC if a site file cannot name it. */
  public static ZoneId localZone() {
    ZoneId local = ZoneId.systemDefault();
    return ZoneId.getAvailableZoneIds().contains(local.getId()) ? local : ZoneId.of("UTC");
  }
}

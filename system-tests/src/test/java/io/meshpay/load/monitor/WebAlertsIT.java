package io.meshpay.load.monitor;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.FaultyDisk;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Proves the critical alerts of web nodes and their runbook. */
@EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
final class WebAlertsIT {
  private static final String WEB = "web='web-1'";

  @TempDir private static Path folder;
  @AutoClose private static TestSite site;
  @AutoClose private static TestPrometheus prometheus;

  @BeforeAll
  static void start() throws Exception {
    site = TestSite.committee(folder.resolve("committee")).webNode().create();
    // As on its own machine, the web node has its own copies of these files.
    site.copyCommitteeTo(site.web().file(""));
    Path config = site.web().set("committee", "'committee.json'").config();
    Files.writeString(
        config,
        Files.readString(config)
            .replaceFirst("(?m)^(# )?url = .*", "url = 'https://localhost'")
            .replaceFirst("(?m)^\\[tls].*", "[tls]\ncertificate = 'web.pem'\nkey = 'web.key'"));
    installCertificate(90);
    prometheus = TestPrometheus.start(TestPrometheus.directory(folder.resolve("prometheus"), site));
  }

  @BeforeEach
  void startServers() throws Exception {
    site.start();
  }

  @Test
  void nodeStops(@Proves("MeshPayWebNodeDown") AlertProof alert) throws Exception {
    alert.awaitInactive(prometheus, site);
    site.web().stop();
    alert.awaitFiring(WEB);
    site.web().start();
    alert.awaitEnd();
  }

  @Test
  void quorumIsLost(@Proves("MeshPayWebNoQuorum") AlertProof alert) throws Exception {
    alert.awaitInactive(prometheus, site);
    site.stop(site.machines(3, 4));
    alert.awaitFiring(WEB + ", state='no_quorum'");
    site.authority(3).start();
    alert.awaitEnd();
  }

  @Test
  void meshKeyIsOutdated(@Proves("MeshPayWebNoQuorum") AlertProof alert) throws Exception {
    Server web = site.web();
    alert.awaitInactive(prometheus, site);
    web.stop();
    Files.writeString(web.file("mesh.key"), MeshKeys.generate().toText());
    web.launch();
    alert.awaitFiring(WEB);
    String findings = web.expect(1, "web check").out();
    assertTrue(findings.contains("the network and the mesh key"), findings);
    FileTrees.copy(site.files().meshKey(), web.file("mesh.key"));
    web.stop();
    web.start();
    alert.awaitEnd();
  }

  @Test
  void certificateHasADayLeft(@Proves("MeshPayWebCertificateExpiryImminent") AlertProof alert)
      throws Exception {
    alert.awaitInactive(prometheus, site);
    installCertificate(1);
    alert.awaitFiring(WEB);
    installCertificate(90);
    alert.awaitEnd();
  }

  /** Replaces both files, which a running node reloads. */
  private static void installCertificate(int days) throws Exception {
    FaultyDisk.run(
        Commands.words(
                "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256",
                List.of("-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost"),
                List.of("-out", site.web().file("web.pem"), "-keyout", site.web().file("web.key")),
                List.of("-days", days))
            .toArray());
  }
}

package io.meshpay.site.setup.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.Finding;
import io.meshpay.protocol.file.FilePermissions;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Machine;
import io.meshpay.site.setup.install.LinuxHost.Exit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateRenewalTest {
  private static final MachineManifest DESK =
      ModelHost.manifest(ModelHost.SITE_ID, 1, Path.of("/srv/backups"));

  private ModelHost machine;
  private CertificateRenewal renewal;

  @BeforeEach
  void createRefundHost(@TempDir Path root) throws IOException {
    machine = new ModelHost(root);
    Files.copy(root.resolve("usr/sbin/ip"), root.resolve("usr/sbin/certbot"));
    writePair(machine.data("web-1"), "old");
    Machine only =
        new Machine(
            MachineManifest.REFUND_HOST,
            "127.0.0.1",
            DESK.machine().roles(),
            DESK.machine().services());
    MachineManifest manifest =
        new MachineManifest(
            DESK.site(),
            only.name(),
            List.of(only),
            DESK.network(),
            null,
            DESK.backup(),
            List.of());
    renewal = new CertificateRenewal(machine.host, manifest);
  }

  @Test
  void installsTheFirstCertificateAndEachRenewedOne() throws Exception {
    Path live = machine.host.path("/etc/letsencrypt/live/meshpay");
    List<String> options = new ArrayList<>();
    machine.certbot =
        command -> {
          options.addAll(command);
          writePair(live, "first");
          Path settings = Files.createDirectories(machine.host.path("/etc/letsencrypt/renewal"));
          Files.createFile(settings.resolve("meshpay.conf"));
          return new Exit(0, "");
        };
    machine.active.add("certbot.timer");
    assertEquals(Finding.Result.WARNING, renewal.check().result());

    renewal.enable();
    assertInstalled("first");
    assertTrue(options.contains("--domain=pay.example.net"), options::toString);
    assertEquals(Set.of("certbot.timer"), machine.enabled);
    assertEquals(Finding.Result.OK, renewal.check().result());

    writePair(live, "second");
    machine.host.run("sh", "-c", options.getLast().replace("--deploy-hook=", ""));
    assertInstalled("second");

    machine.active.clear();
    assertEquals(Finding.Result.WARNING, renewal.check().result());
  }

  @Test
  void aRefusalSaysWhatToDoAndChangesNothing() throws Exception {
    assertRefused(new CertificateRenewal(machine.host, DESK), "only a refund host");
    machine.certbot = _ -> new Exit(1, "Some challenges have failed.");
    assertRefused(renewal, "Point pay.example.net at this host");
    Files.delete(machine.host.path("/usr/sbin/certbot"));
    assertRefused(renewal, "apt install certbot");
  }

  private static void writePair(Path directory, String edition) throws IOException {
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("fullchain.pem"), edition + " chain");
    Files.writeString(directory.resolve("privkey.pem"), edition + " key");
  }

  private void assertInstalled(String edition) throws IOException {
    assertEquals(edition + " chain", Files.readString(machine.data("web-1/fullchain.pem")));
    assertEquals(edition + " key", Files.readString(machine.data("web-1/privkey.pem")));
    assertFalse(FilePermissions.isOpenToOthers(machine.data("web-1/privkey.pem")));
  }

  private void assertRefused(CertificateRenewal refused, String advice) throws IOException {
    Map<String, String> before = machine.snapshot();
    String message = assertThrows(CommandFailure.class, refused::enable).toString();
    assertTrue(message.contains(advice), message);
    assertEquals(before, machine.snapshot());
    assertEquals(Set.of(), machine.enabled);
  }
}

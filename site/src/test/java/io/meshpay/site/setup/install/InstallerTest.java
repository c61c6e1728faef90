package io.meshpay.site.setup.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.protocol.file.FilePermissions;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Machine;
import io.meshpay.site.setup.install.Admission.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class InstallerTest {
  private static final String WEB = "meshpay-web@web-1.service";

  @TempDir private Path folder;
  private ModelHost machine;
  private MachineManifest manifest;

  @BeforeEach
  void createMachine() throws IOException {
    machine = new ModelHost(folder.resolve("machine"));
    manifest = ModelHost.manifest(ModelHost.SITE_ID, 1, Path.of("/srv/backups"));
  }

  private Path bundle(String edition) throws IOException {
    Path file = folder.resolve("m1.zip");
    ModelHost.files(edition).build(manifest).write(file);
    return file;
  }

  private Installer.Report install(String edition) throws IOException, CommandFailure {
    return new Installer(machine.host, false).install(bundle(edition), false);
  }

  private void assertRefused(String message) throws IOException {
    Map<String, String> before = machine.snapshot();
    Set<String> active = Set.copyOf(machine.active);
    CommandFailure refusal = assertThrows(CommandFailure.class, () -> install("other"));
    assertTrue(String.valueOf(refusal.getMessage()).contains(message), refusal.getMessage());
    assertEquals(before, machine.snapshot());
    assertEquals(active, machine.active);
  }

  private void assertHasLines(String file, String... lines) throws IOException {
    List<String> found = Files.readAllLines(machine.host.path(file));
    assertTrue(found.containsAll(List.of(lines)), found.toString());
  }

  @Test
  void setsUpEveryRoleAndThenChangesNothing() throws Exception {
    assertTrue(install("first").notes().getFirst().contains("once 3 of these machines"));
    assertEquals(
        Set.of(
            "meshpay-mesh.service",
            "meshpay-access-point.service",
            "meshpay-dns.service",
            "meshpay-clock.socket",
            "meshpay-witness.service",
            "meshpay-authority@authority-1.service",
            "meshpay-gateway@gateway-1.service",
            WEB,
            "meshpay-backup.timer"),
        machine.enabled);
    assertEquals(machine.enabled, machine.active);
    assertHasLines(
        "/etc/meshpay/site/hostapd.conf",
        "ssid2=436166c3a9202431",
        "channel=11",
        "country_code=DE");
    assertHasLines(
        "/etc/meshpay/site/dnsmasq.conf",
        "host-record=pay.example.net,10.77.0.1",
        "dhcp-range=10.77.0.10,10.77.15.254,255.255.240.0,1h");
    assertHasLines(
        "/etc/NetworkManager/conf.d/meshpay.conf",
        "unmanaged-devices+=interface-name:wlan0,interface-name:wlan1,mac:02:00:00:00:00:00,mac:02:00:00:00:00:01");
    assertHasLines("/etc/systemd/sleep.conf.d/meshpay.conf", "AllowSuspend=no");
    assertHasLines(
        "/etc/hosts", "127.0.0.1 localhost", "10.77.0.1 pay.example.net # meshpay site install");
    assertFalse(FilePermissions.isOpenToOthers(machine.host.data()));

    Map<String, String> installed = machine.snapshot();
    assertEquals(List.of(), install("first").changes());
    assertEquals(installed, machine.snapshot());
    assertEquals(List.of(), machine.restarted);
  }

  @Test
  void onlyTheDeskMachineCanSetClocks() throws Exception {
    assertTrue(
        new SystemSettings(manifest)
            .dropIn(SystemSettings.CLOCK)
            .endsWith("[Socket]\nListenStream=/run/meshpay-clock.socket\n"));
    assertTrue(
        new SystemSettings(ModelHost.manifest(ModelHost.SITE_ID, 2, folder))
            .dropIn(SystemSettings.CLOCK)
            .endsWith("=10.78.0.2:7409\nIPAddressDeny=any\nIPAddressAllow=10.78.0.1\n"));
  }

  @Test
  void warnsOfAnAccessPointWithoutAFirewall() throws Exception {
    assertFalse(install("first").notes().toString().contains("nftables"));
    Files.delete(machine.host.path("/usr/sbin/nft"));
    assertTrue(install("second").notes().toString().contains("apt-get install nftables"));
  }

  @Test
  void installingAgainRepairsAFileOfAnotherUser() throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can give files away");
    var _ = install("first");
    Path marker = Files.createFile(machine.data("gateway-1/gateway.ledger-marker"));
    Files.setOwner(
        marker,
        marker.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
    assertEquals(List.of(marker), machine.host.foreignFiles(manifest));
    var _ = install("first");
    assertEquals(List.of(), machine.host.foreignFiles(manifest));
  }

  @Test
  void aDryRunListsTheSameChangesAndMakesNone() throws Exception {
    Map<String, String> before = machine.snapshot();
    List<String> planned =
        new Installer(machine.host, true).install(bundle("first"), false).changes();
    assertEquals(before, machine.snapshot());
    assertEquals(Set.of(), machine.enabled);
    assertFalse(Files.exists(folder.resolve("m1.zip.installed")));
    assertEquals(planned, install("first").changes());
  }

  @Test
  void aNewerBundleKeepsKeysAndRestartsWhatChangedEvenIfItIsInterrupted() throws Exception {
    var _ = install("first");
    for (int programs = 0; machine.programsLeft <= 0 || programs == 0; programs++) {
      machine.restarted.clear();
      machine.programsLeft = programs;
      try {
        var _ = install("edition " + programs);
      } catch (IOException killed) {
        machine.programsLeft = Integer.MAX_VALUE;
        var _ = install("edition " + programs);
        machine.programsLeft = 0;
      }
      assertEquals(List.of(WEB), machine.restarted);
      assertEquals("edition " + programs, Files.readString(machine.data("web-1/web.toml")));
    }
    for (String kept :
        List.of("authority-1/authority.key", "gateway-1/site.secret", "web-1/committee.json")) {
      assertEquals("first", Files.readString(machine.data(kept)));
    }
  }

  @Test
  void undoRemovesTheSetUpAndKeepsTheData() throws Exception {
    Map<String, String> expected = machine.snapshot();
    var _ = install("first");
    Map<String, String> installed = machine.snapshot();
    installed.entrySet().stream()
        .filter(file -> file.getKey().startsWith(LinuxHost.DATA))
        .forEach(file -> expected.put(file.getKey(), file.getValue()));

    var _ = new Installer(machine.host, false).undo();
    assertEquals(expected, machine.snapshot());
    assertEquals(Set.of(), machine.active);
    assertEquals(Set.of(), machine.enabled);
    var _ = install("first");
    assertEquals(installed, machine.snapshot());
  }

  @Test
  void refusesAnotherMachineAnotherSiteAndAClosedSite() throws Exception {
    var _ = install("first");
    manifest = ModelHost.manifest(ModelHost.SITE_ID, 2, folder);
    assertRefused("this machine is m1, not m2");
    manifest = ModelHost.manifest("6".repeat(32), 1, Path.of("/srv/backups"));
    assertRefused("belongs to another site");
    Files.createDirectory(machine.data("closed"));
    assertRefused("has been closed");
  }

  @Test
  void namesWhatIsMissingOrInTheWay() throws Exception {
    StagedDirectory.deleteTree(machine.host.path("/sys/class/net/wlan1"));
    assertRefused("one for the access point; its radios: wlan0 (mesh or access point).");
    machine.plugIn("wlp2s0", 2, "up", "AP");
    machine.plugIn("wlx0123", 3, "down", "AP/VLAN");
    assertRefused("wlp2s0 (access point, but connected), wlx0123 (neither mode).");
    Files.delete(machine.host.path("/usr/sbin/dnsmasq"));
    assertRefused("sudo apt-get install dnsmasq-base");
    Files.createDirectory(machine.data("gateway-1"));
    assertRefused("was not installed from a bundle");
  }

  private void assertRadio(String unit, int number) throws IOException {
    String dropIn =
        Files.readString(machine.host.path("/etc/systemd/system/" + unit + ".d/site.conf"));
    assertTrue(dropIn.endsWith(" RADIO=02:00:00:00:00:0" + number + "\n"), dropIn);
  }

  @Test
  void radiosAreChosenByTheirModesIfTheirNamesDoNotFit() throws Exception {
    machine.plugIn("wlan0", 0, "down", "AP");
    var _ = install("first");
    assertRadio(SystemSettings.MESH, 1);
    assertRadio(SystemSettings.ACCESS_POINT, 0);

    StagedDirectory.deleteTree(machine.host.path("/sys/class/net/wlan1"));
    machine.plugIn("wlx0123", 3, "down", "mesh point");
    Path cablePort = Files.createDirectory(machine.host.path("/sys/class/net/wlan1"));
    assertRefused("wlan1 is no suitable radio, and its name is in use");
    Files.delete(cablePort);
    assertTrue(
        install("first").notes().contains("The radio wlx0123 is used, and renamed to wlan0."));
    assertRadio(SystemSettings.MESH, 3);
    assertRadio(SystemSettings.ACCESS_POINT, 0);
    assertEquals(List.of(SystemSettings.MESH), machine.restarted);
  }

  @Test
  void warnsAboutAnInterfaceThatIfupdownConfigures() throws Exception {
    Path directory = Files.createDirectories(machine.host.path("/etc/network/interfaces.d"));
    Files.writeString(directory.resolve("wifi"), "#iface wlan0 inet dhcp\niface wlan1 inet dhcp\n");
    assertEquals(
        List.of(
            "ifupdown also configures wlan1, and can take it from the site. Remove it from /etc/network/interfaces.d/wifi, and restart the machine."),
        install("first").notes().stream().filter(note -> note.contains("ifupdown")).toList());
  }

  private void dropAuthorities(String... names) {
    List<Machine> kept =
        manifest.machines().stream().filter(each -> !List.of(names).contains(each.name())).toList();
    manifest =
        new MachineManifest(
            manifest.site(),
            "m1",
            kept,
            manifest.network(),
            manifest.accessPoint(),
            manifest.backup(),
            List.of());
  }

  @Test
  void otherAuthoritiesRestartTheLogsUsersButFewerThanFourAreRefused() throws Exception {
    var _ = install("first");
    dropAuthorities("m5");
    var _ = install("first");
    assertEquals(
        List.of("meshpay-witness.service", "meshpay-gateway@gateway-1.service"), machine.restarted);

    dropAuthorities("m4");
    for (String evidence : List.of("gateway-1/gateway.writer-id", "ledger-log")) {
      Files.createFile(machine.data(evidence));
      assertRefused("needs four authority machines, but this bundle has 3");
      Files.delete(machine.data(evidence));
    }
  }

  @Test
  void anAuthorityWithoutAKeyInItsBundleClaimsNothing() throws Exception {
    manifest = ModelHost.manifest(ModelHost.SITE_ID, 5, folder);
    Path file = folder.resolve("m5.zip");
    new Bundle.Builder()
        .add("authority-5/authority.toml", MachineManifest.Policy.REPLACE, "")
        .build(manifest)
        .write(file);
    for (String name : List.of("first", "first", "second")) {
      if (!Files.exists(folder.resolve(name))) {
        machine = new ModelHost(folder.resolve(name));
      }
      assertEquals(
          List.of(
              "authority-5 stays off until it has a key. Run: sudo meshpay site replace m5.zip"),
          new Installer(machine.host, false).install(file, false).notes());
      assertEquals(State.REPLACEMENT, new Admission(machine.data("authority-5")).state());
    }
  }

  @Test
  void aSecondMachineGetsTheBundleOnlyAsAReplacementThatClaimsNoKey() throws Exception {
    var _ = install("first");
    machine = new ModelHost(folder.resolve("second"));
    assertRefused("was installed on another machine");
    var _ = new Installer(machine.host, false).install(bundle("first"), true);
    var _ = install("newer");
    assertEquals(State.REPLACEMENT, new Admission(machine.data("authority-1")).state());
    assertEquals(
        List.of(), new InstallationWitness(machine.host.data(), manifest, _ -> {}).claims());
  }

  @Test
  void aReplacementAdmitsOnlyTheNewMemberOfACommitteeChange() throws Exception {
    Installer installer = new Installer(machine.host, false);
    var _ = installer.install(bundle("first"), true);
    Path directory = machine.data("authority-1");
    for (String key : List.of("first", "new key")) {
      for (boolean hasPlan : List.of(false, true)) {
        StagedDirectory.deleteTree(directory);
        Files.writeString(Files.createDirectory(directory).resolve("authority.key"), key);
        if (hasPlan) {
          Files.createFile(directory.resolve("plan.json"));
        }
        var _ = installer.install(bundle("first"), true);
        assertEquals(
            hasPlan && key.equals("new key") ? State.ADMITTED : State.REPLACEMENT,
            new Admission(directory).state());
        assertEquals(key, Files.readString(directory.resolve("authority.key")));
      }
    }
  }

  @Test
  void aSiteThatGrowsFromOneMachineClaimsTheKeysThatItUses() throws Exception {
    MachineManifest grown = manifest;
    dropAuthorities("m2", "m3", "m4", "m5");
    var _ = install("first");

    manifest = grown;
    var _ = install("first");

    List<String> claims = new InstallationWitness(machine.host.data(), manifest, _ -> {}).claims();
    assertEquals(
        List.of("authority-1", "gateway-1"),
        claims.stream().map(each -> each.split(" ", -1)[2]).toList());
    assertEquals(State.ADMITTED, new Admission(machine.data("authority-1")).state());
    assertEquals(List.of(), install("first").changes());
  }
}

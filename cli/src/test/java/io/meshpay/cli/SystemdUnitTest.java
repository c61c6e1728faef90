package io.meshpay.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that systemd accepts the shipped units, and that an authority runs under their
 * restrictions.
 */
@Tag("system")
final class SystemdUnitTest {
  private static final Path UNIT =
      InstalledCopy.ROOT.resolve("authority/systemd/meshpay-authority@.service");

  private static final Path GATEWAY_UNIT =
      InstalledCopy.ROOT.resolve("gateway/systemd/meshpay-gateway@.service");

  private static final Path WEB_UNIT =
      InstalledCopy.ROOT.resolve("web/systemd/meshpay-web@.service");

  private static final Pattern HTTP = Pattern.compile("HTTP on 127\\.0\\.0\\.1:(\\d+)");

  /**
   * Reproduces the unit's file system: read-only except for the service's directories and a private
   * /tmp, which is mounted noexec as on hardened systems.
   */
  private static final String MOUNTS =
      """
      set -e
      mount --make-rprivate /
      mount -t tmpfs none /mnt
      mkdir /mnt/install /mnt/state /mnt/cache
      mount --bind "$1/install" /mnt/install
      mount --bind "$1/state" /mnt/state
      mount --bind "$1/cache" /mnt/cache
      for folder in opt var/lib var/cache; do
        mount -t tmpfs none "/$folder"
        mkdir "/$folder/meshpay"
      done
      mount --bind /mnt/install /opt/meshpay
      mount --bind /mnt/state /var/lib/meshpay
      mount --bind /mnt/cache /var/cache/meshpay
      mount -o remount,ro,bind /
      mount -t tmpfs -o noexec none /tmp
      shift
      exec "$@"
      """;

  @TempDir private Path folder;

  private static boolean runs(String... command) throws InterruptedException {
    try {
      return new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException notInstalled) {
      return false;
    }
  }

  @Test
  void systemdAcceptsUnits() throws Exception {
    assumeTrue(runs("systemd-analyze", "--version"), "no systemd-analyze here");
    for (Path unit : List.of(UNIT, GATEWAY_UNIT, WEB_UNIT)) {
      assertAccepted(unit);
    }
  }

  private void assertAccepted(Path unit) throws Exception {
    Path copy = folder.resolve(unit.getFileName().toString().replace("@", "@one"));
    Files.writeString(copy, Files.readString(unit).replace("/opt/meshpay/meshpay", "/bin/true"));
    Process verify =
        new ProcessBuilder("systemd-analyze", "verify", copy.toString())
            .redirectErrorStream(true)
            .start();
    String said = new String(verify.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, verify.waitFor(), said);
    assertFalse(said.contains("meshpay-"), said);
  }

  /**
   * The gateway's unit has no writable archive directory, and is otherwise hardened identically.
   */
  @Test
  void aGatewayIsAsHardenedAsAnAuthority() throws Exception {
    assertEquals(hardening(UNIT), hardening(GATEWAY_UNIT));
  }

  @Test
  void aWebNodeDiffersOnlyByTheCapabilityForPort443() throws Exception {
    assertEquals(
        List.of(
            "CapabilityBoundingSet=CAP_NET_BIND_SERVICE",
            "AmbientCapabilities=CAP_NET_BIND_SERVICE"),
        settingsOnlyIn(WEB_UNIT, UNIT));
    assertEquals(List.of("CapabilityBoundingSet="), settingsOnlyIn(UNIT, WEB_UNIT));
  }

  private static List<String> settingsOnlyIn(Path unit, Path other) throws IOException {
    List<String> others = hardening(other);
    return hardening(unit).stream()
        .filter(line -> !line.startsWith("#") && !others.contains(line))
        .toList();
  }

  private static List<String> hardening(Path unit) throws IOException {
    List<String> lines = Files.readAllLines(unit);
    return lines.subList(lines.indexOf("NoNewPrivileges=true"), lines.size());
  }

  @Test
  void authorityRunsUnderUnitMounts() throws Exception {
    assumeTrue(runs("unshare", "-m", "true"), "only root can mount, on Linux");
    Path state = folder.resolve("state");
    Files.createDirectory(folder.resolve("cache"));
    Path _ = InstalledCopy.in(Files.createDirectory(folder.resolve("install")));
    CommandRun created =
        CommandRun.of(
            "committee", "create", "--dir", state.toString(), "--accounts", "2", "--balance", "1");
    assertEquals(0, created.exitCode(), created.err());
    Path config = state.resolve("authority-1/authority.toml");
    Files.writeString(config, Files.readString(config).replaceAll("(?m)^port = \\d+", "port = 0"));
    Path passphrase = Files.writeString(state.resolve("passphrase"), "none\n");
    Files.setPosixFilePermissions(passphrase, PosixFilePermissions.fromString("rw-------"));

    Process authority = underTheMounts(Files.readString(UNIT));
    try (BufferedReader log = authority.inputReader()) {
      String status = status(log);
      assertTrue(status.matches("(?s).*\"transport\" : \"(io_uring|epoll)\".*"), status);
      assertFalse(status.contains("can't be loaded"), status);
      assertFalse(status.contains("jcmd"), status);
      authority.toHandle().destroy();
      assertTrue(authority.waitFor(1, TimeUnit.MINUTES));
      assertEquals(0, authority.exitValue());
    } finally {
      authority.destroyForcibly();
    }
  }

  private Process underTheMounts(String unit) throws IOException {
    Matcher start = Pattern.compile("(?m)^ExecStart=(.*)$").matcher(unit);
    assertTrue(start.find());
    for (String setting : List.of("StateDirectory=meshpay", "CacheDirectory=meshpay")) {
      assertTrue(unit.contains("\n" + setting + "\n"), setting);
    }
    assertTrue(unit.contains("\nPrivateTmp=true\n"), "a /tmp of its own");
    String command =
        start.group(1).replace("%i", "authority-1").replace("/etc/meshpay", "/var/lib/meshpay");
    ProcessBuilder builder =
        new ProcessBuilder("unshare", "-m", "sh", "-c", MOUNTS, "sh", folder.toString());
    builder.command().addAll(List.of(command.split(" ")));
    builder.environment().clear(); // The minimal environment of a service.
    builder.environment().put("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
    builder.environment().put("CACHE_DIRECTORY", "/var/cache/meshpay");
    return builder.redirectErrorStream(true).start();
  }

  private static String status(BufferedReader log) throws Exception {
    StringBuilder said = new StringBuilder();
    for (String line = log.readLine(); line != null; line = log.readLine()) {
      said.append(line).append('\n');
      Matcher http = HTTP.matcher(line);
      if (http.find()) {
        URI uri = URI.create("http://127.0.0.1:" + http.group(1) + "/status");
        try (HttpClient client = HttpClient.newHttpClient()) {
          return client
              .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
              .body();
        }
      }
    }
    throw new AssertionError("it ended:\n" + said);
  }
}

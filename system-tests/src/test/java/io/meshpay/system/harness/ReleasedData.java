package io.meshpay.system.harness;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.meshpay.site.witness.LogWitness;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Unpacks the data that a released version wrote. */
public final class ReleasedData {
  /**
   * The lock for a recorded cluster's ports, which are fixed because its Raft logs contain them.
   */
  public static final String CLUSTER_PORTS = "the recorded cluster's ports";

  /** The lock for the fixed ports of a recorded event that has witnesses. */
  public static final String EVENT_PORTS = "the recorded event's ports";

  private static final Pattern PORT =
      Pattern.compile("(?<=port = |\\.\\d:|localhost:)[1-9]\\d{3,4}\\b");

  /** Later than any recorded order, regardless of the build machine's clock. */
  private static final Instant LATER = Instant.parse("2100-01-01T00:00:00Z");

  private ReleasedData() {}

  /** Unpacks an archive of {@code src/test/resources/released}. */
  public static void unpack(String archive, Path into) throws IOException {
    unzip(
        Objects.requireNonNull(
            ReleasedData.class.getResourceAsStream("/released/" + archive), archive),
        into);
  }

  /** Returns the site of an unpacked committee, event or cluster, on free ports if it can move. */
  public static TestSite open(Path directory) throws IOException {
    TestSite site = TestSite.in(directory);
    boolean isCluster = Files.exists(directory.resolve("machine-1"));
    List<Path> files = FileTrees.walk(directory);
    for (Path file : files) {
      if (file.toString().matches(".*/(authority|gateway|web)\\.toml")) {
        String name = file.getName(file.getNameCount() - 2).toString();
        site.add(isCluster ? "authority-1." + name : name, file);
      }
    }
    if (isCluster) {
      return site;
    }
    // The witnesses' Raft logs contain their addresses, which follow from the authorities' ports.
    if (files.stream().noneMatch(file -> file.endsWith(LogWitness.DIRECTORY))) {
      moveToFreePorts(files);
    }
    if (Files.exists(directory.resolve("desk"))) {
      site.root = directory.resolve("desk");
      return site;
    }
    site.root = directory.resolve("net");
    site.setClock(LATER);
    Path passphrase = site.file("authority-passphrase");
    if (Files.exists(passphrase)) {
      for (Server each : site.authorities()) {
        each.unlockWith(Files.readString(passphrase).strip());
      }
    }
    return site;
  }

  /** Since epochs exist, authorities and wallets keep copies of the committee file. */
  private static void moveToFreePorts(List<Path> files) throws IOException {
    Map<String, String> moves = new HashMap<>();
    for (Path file : files) {
      if (file.toString().matches(".*\\.(toml|json|committee)")) {
        String moved =
            PORT.matcher(Files.readString(file))
                .replaceAll(port ->
                    moves.computeIfAbsent(
                        port.group(), _ -> "" + assertDoesNotThrow(TestSite::freePort)));
        Files.writeString(file, moved);
      }
    }
  }

  /** Unpacks a ZIP file, and closes the stream. */
  public static void unzip(InputStream packed, Path into) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(packed)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = into.resolve(entry.getName());
        Files.createDirectories(entry.isDirectory() ? file : file.resolveSibling(""));
        if (!entry.isDirectory()) {
          Files.copy(zip, file);
          // Keys and passphrases are refused if others can read them.
          Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
      }
    }
  }
}

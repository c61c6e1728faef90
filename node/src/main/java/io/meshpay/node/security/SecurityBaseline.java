package io.meshpay.node.security;

import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.NullKey;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.http.StatusAccess;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.InputFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares a server's optional protections with those that it has run with. A deleted mesh key
 * looks like none, and a lost line or environment variable like a default, so only a record can
 * tell them apart.
 *
 * <p>The file lists one protection per line. It only grows, and a server that never had a
 * protection has none. A protection that the caller does not declare is ignored, because its
 * listener is off or a later version has recorded it. Versions up to 1.1.0 ignore the file.
 */
public final class SecurityBaseline {
  public static final String FILE = "security-baseline";

  private static final int BYTES_MAX = 4_096;
  private static final String HEADER =
      "# This server refuses to start without these protections; see docs/safety/security.md.\n";

  private final Path file;
  private final String settingsName;
  private final Path meshKeyFile;
  private final @Nullable MeshKeys meshKeys;
  private final Set<String> present = new TreeSet<>();

  /** Describes each protection that is off, by its name. */
  private final Map<String, String> absent = new HashMap<>();

  /**
   * @param settingsName the name of the configuration file, for messages
   * @param meshKeys those in {@code meshKeyFile}; null if there is no such file
   */
  public SecurityBaseline(
      Path file, String settingsName, Path meshKeyFile, @Nullable MeshKeys meshKeys) {
    this.file = file;
    this.settingsName = settingsName;
    this.meshKeys = meshKeys;
    this.meshKeyFile = meshKeyFile;
    declare(MeshKeyFile.NAME, !NullKey.isAcceptedBy(meshKeys), describeMissingKey());
  }

  private String describeMissingKey() {
    return "mesh key file "
        + meshKeyFile
        + (meshKeys == null ? " does not exist" : " still admits clients without a key");
  }

  /**
   * Refuses to serve accounts beyond loopback to clients without a mesh key.
   *
   * @param host the address on which the server would listen
   * @param isLedgerPublic the setting {@code mesh.publicLedger}
   */
  public void checkListener(String host, boolean isLedgerPublic) throws OperatorException {
    if (isLedgerPublic || !NullKey.isAcceptedBy(meshKeys)) {
      return;
    }
    InetSocketAddress address = new InetSocketAddress(host, 0);
    if (address.isUnresolved()) {
      throw OperatorException.configuration(
          "mesh.host = " + host + " cannot be resolved to an address");
    }
    if (!address.getAddress().isLoopbackAddress()) {
      throw OperatorException.configuration(
          ("%s, so anyone who reaches %s could read the ledger. Get the committee's mesh.key from"
                  + " another operator. If the committee has none, set publicLedger = true under"
                  + " [mesh] in %s, and add a key as \"meshpay mesh key --help\" describes")
              .formatted(describeMissingKey(), host, settingsName));
    }
  }

  /** Declares a setting without which the server is more open. */
  public void addSetting(String name, boolean isSet) {
    declare(
        name,
        isSet,
        "%s is set neither in %s nor in the environment".formatted(name, settingsName));
  }

  /** Declares the settings of a status port, which are in this section. */
  public void addStatusPort(String section, StatusAccess access) {
    addSetting(section + ".tokenFile", access.tokenFile() != null);
    addSetting(section + ".certificate", access.tls() != null);
  }

  private void declare(String name, boolean isPresent, String absence) {
    if (isPresent) {
      present.add(name);
    } else {
      absent.put(name, absence);
    }
  }

  /** Returns the keys that were checked. Reading their file again might find none. */
  public @Nullable MeshKeys meshKeys() {
    return meshKeys;
  }

  /** Refuses if a recorded protection is off. Changes nothing. */
  public void check() throws OperatorException {
    // Deleting the file gives up all of them, so the message must name each.
    List<String> lost = read().stream().filter(absent::containsKey).map(absent::get).toList();
    if (!lost.isEmpty()) {
      throw OperatorException.configuration(
          ("this server would be less protected than in an earlier run: %s. Restore what is missing;"
                  + " or, to run without all of it on purpose, delete %s")
              .formatted(String.join("; ", lost), file));
    }
  }

  /** Adds the protections of a server that has started, which must stop if this fails. */
  public void record() throws OperatorException {
    try {
      Set<String> names = read();
      if (names.addAll(present)) {
        DurableFiles.replace(file, HEADER + String.join("\n", names) + "\n");
      }
    } catch (IOException e) {
      throw OperatorException.refused(
          ("cannot write %s, without which a later start would not notice a lost secret: %s. Make"
                  + " its directory writable, or free space there")
              .formatted(file, FailureText.describe(e)));
    }
  }

  private Set<String> read() throws OperatorException {
    // The server reports a directory that it cannot use.
    if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      return new TreeSet<>();
    }
    String text;
    try {
      text = new String(InputFile.readWhole(file, BYTES_MAX), StandardCharsets.US_ASCII);
    } catch (IOException e) {
      throw CommitteeFiles.unreadable(file, "security baseline", e);
    }
    if (!text.matches("#.*\n(\\w+\\.\\w+\n)+")) {
      throw OperatorException.configuration(
          "%s is damaged; check that the mesh key and %s are complete, and then delete it"
              .formatted(file, settingsName));
    }
    return new TreeSet<>(text.lines().skip(1).toList());
  }
}

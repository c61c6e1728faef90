package io.meshpay.authority.config;

import io.meshpay.node.config.TomlTable;
import io.meshpay.node.config.TomlText;
import io.meshpay.node.run.OperatorException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The {@code [cluster]} section of the configuration, which makes the process one machine of a
 * cluster.
 *
 * @param file the cluster file, which lists all machines
 * @param machine this machine's name in the cluster file
 * @param tls the file with the cluster's TLS key and certificate
 * @param host the address to bind for traffic between machines, or null for the hosts of this
 *     machine's addresses in the cluster file
 */
public record ClusterSection(Path file, String machine, Path tls, @Nullable String host) {
  public static final String MACHINE_NAME = "[a-z0-9-]{1,32}";
  public static final String MACHINE_NAME_FORM = "1 to 32 characters from a-z, 0-9 and -";

  /** What to do about a machine whose data is lost or damaged. */
  public static final String REPLACE_ADVICE =
      "If this machine's data is lost or damaged, do not restore it: stop the machine, move its data"
          + " directory away, and run `meshpay cluster replace`";

  /** Returns null if the section is absent. */
  static @Nullable ClusterSection parse(TomlTable table, Path folder) throws OperatorException {
    if (!table.isPresent("file", "machine", "tls", "host")) {
      return null;
    }
    return new ClusterSection(
        table.path("file", folder),
        table.text("machine", MACHINE_NAME_FORM, MACHINE_NAME),
        table.path("tls", folder),
        table.optionalText("host", "an address or a host name", "[A-Za-z0-9._:%-]+"));
  }

  /**
   * Rejects the settings that a cluster does not support.
   *
   * @param source the name of the configuration in error messages
   */
  public static void requireCompatible(AuthorityConfig config, String source)
      throws OperatorException {
    if (config.mesh().networkInterface() != null) {
      throw OperatorException.configuration(
          source
              + ": a cluster cannot use mesh.interface, because replication needs a wired network"
              + " and machines do not take part in discovery. Remove the setting, or keep this"
              + " authority on a single machine");
    }
    if (!config.journal().sync().equals(JournalConfig.DEFAULT.sync())) {
      throw OperatorException.configuration(
          ("%s: a cluster cannot use journal.sync = \"%s\", because the Raft log is purged once"
                  + " the journal has its entries, so a crash would lose votes. Set sync ="
                  + " \"commit\"")
              .formatted(source, config.journal().sync()));
    }
  }

  String toToml(Path folder) {
    String hostLine =
        host == null
            ? "# host = \"0.0.0.0\"           # bind this instead of the address in the cluster file"
            : "host = " + TomlText.quoted(host);
    return """

    [cluster]
    file = %s
    machine = %s               # this machine's name in that file
    tls = %s                  # keep it secret, readable by its owner only
    %s
    """
        .formatted(
            TomlText.quoted(file, folder),
            TomlText.quoted(machine),
            TomlText.quoted(tls, folder),
            hostLine);
  }
}

package io.meshpay.authority;

import io.meshpay.authority.EpochContext.StartKind;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.node.run.OperatorException;
import java.util.ServiceLoader;
import java.util.function.Consumer;

/**
 * Supplies the components of a machine that belongs to a cluster. The {@code cluster} module
 * registers the implementation as a service, so that a single machine loads none of its classes.
 */
public interface AssemblyProvider {
  /** Returns the components of one epoch, not yet opened. */
  Assembly create(
      EpochContext context, Membership membership, StartKind startKind, boolean isReadOnly)
      throws OperatorException;

  /**
   * Runs the startup checks on a member's storage without modifying it.
   *
   * @param config the configuration as it was read, not that of the member's epoch
   * @param warnings receives problems that would not prevent a start
   * @return a human-readable description of the data
   */
  String preflight(
      AuthorityConfig config,
      Membership membership,
      AuthorityFiles files,
      Consumer<String> warnings)
      throws OperatorException;

  /** Returns the registered implementation. */
  static AssemblyProvider load() throws OperatorException {
    return ServiceLoader.load(AssemblyProvider.class)
        .findFirst()
        .orElseThrow(() ->
            OperatorException.configuration(
                "the configuration has a [cluster] section, but this program was built without"
                    + " the cluster module; start the machine with \"meshpay authority run\""));
  }
}

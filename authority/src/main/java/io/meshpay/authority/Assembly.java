package io.meshpay.authority;

import io.meshpay.mesh.MeshNetwork;
import io.meshpay.node.run.OperatorException;
import org.jspecify.annotations.Nullable;

/** The components that an authority runs during one epoch. */
public interface Assembly {
  /**
   * Opens all components. The authority is serving requests when this method returns.
   *
   * @throws OperatorException if a component cannot be opened; the caller must close those already
   *     opened
   */
  void open() throws OperatorException, InterruptedException;

  /** Returns the bound TCP and UDP port, or 0 before binding. */
  int meshPort();

  /** Returns the bound HTTP port, or 0 before binding. */
  int httpPort();

  /** Returns the network, or null until it is open. */
  @Nullable MeshNetwork network();

  /** Stops voting at once, after a bug or a hardware failure. */
  void halt();
}

package io.meshpay.cluster.net;

import io.meshpay.cluster.net.MachineCalls.Service;
import java.util.concurrent.CompletableFuture;

/** Calls that can also reach the machines of other epochs, which have no index in this one. */
public interface AddressedCalls extends MachineCalls {
  /** As {@link #call(int, Service, byte[], long)}. Only services that need no epoch respond. */
  CompletableFuture<byte[]> call(
      MachineAddress machine, Service service, byte[] request, long timeoutMillis);
}

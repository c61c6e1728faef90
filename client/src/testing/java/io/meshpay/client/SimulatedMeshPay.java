package io.meshpay.client;

import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import java.util.function.LongSupplier;

/** Gives the simulator access to the constructor of {@link MeshPay}, which is not public API. */
public final class SimulatedMeshPay {
  /** Used only to look up an unknown token or epoch, which a simulated gateway never does. */
  private static final ClientOptions OPTIONS = ClientOptions.ofThisMachine();

  private SimulatedMeshPay() {}

  /** Returns the production client on a simulated network and clock. */
  public static MeshPay of(
      Wallet wallet,
      Signer signer,
      CommitteeFlows flows,
      ClientCalls calls,
      SignatureVerifier verifier,
      LongSupplier epochMicros) {
    return new MeshPay(OPTIONS, wallet, signer, flows, calls, verifier, epochMicros);
  }
}

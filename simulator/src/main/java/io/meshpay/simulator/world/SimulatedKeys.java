package io.meshpay.simulator.world;

import static java.util.Objects.requireNonNull;

import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.replica.SimulatedGenesis;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The keys that a run generates. Faults use it to sign as a Byzantine or retired member. */
final class SimulatedKeys {
  /** Shared between runs, because deriving a key takes longer than a simulated payment. */
  private static final Map<Integer, SigningKey> DERIVED = new ConcurrentHashMap<>();

  private final Map<PublicKey, SigningKey> keys = new HashMap<>();

  SimulatedKeys(List<SigningKey> genesisKeys) {
    genesisKeys.forEach(key -> keys.put(key.publicKey(), key));
  }

  /** Returns a key that this run has not used yet. */
  SigningKey fresh() {
    SigningKey key = DERIVED.computeIfAbsent(keys.size(), i -> SimulatedGenesis.key('k', i));
    keys.put(key.publicKey(), key);
    return key;
  }

  SigningKey of(PublicKey key) {
    return requireNonNull(keys.get(key), "not a key of this run");
  }
}

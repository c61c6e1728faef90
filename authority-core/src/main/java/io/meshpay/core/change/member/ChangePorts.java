package io.meshpay.core.change.member;

import io.meshpay.core.change.net.AuthoritySender;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.state.disk.Disk;
import java.util.function.LongSupplier;

/**
 * The environment of a {@link ChangeParticipant}.
 *
 * @param disk one directory for all epochs, in which the participant names and deletes the files
 * @param microClock a monotonic clock in microseconds
 */
public record ChangePorts(
    ChangeStorage disk,
    ChangeHost host,
    AuthoritySender sender,
    SignatureVerifier verifier,
    LongSupplier microClock) {
  /** Creates the environment of a participant whose files are in a local directory. */
  public ChangePorts(
      Disk disk,
      ChangeHost host,
      AuthoritySender sender,
      SignatureVerifier verifier,
      LongSupplier microClock) {
    this(ChangeStorage.of(disk), host, sender, verifier, microClock);
  }
}

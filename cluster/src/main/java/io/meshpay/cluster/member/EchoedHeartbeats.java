package io.meshpay.cluster.member;

import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.peer.PeerRateLimiter;
import io.meshpay.authority.peer.sync.HeartbeatAuthenticator;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.sbe.HeartbeatDecoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.transport.Link;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * Keeps the evidence of data loss that peers send to this machine: the member's own heartbeat with
 * the highest position. A peer sends it only once, on connecting, when there may be no primary to
 * forward it to. Thread-safe.
 */
final class EchoedHeartbeats {
  private final int self;
  private final long epoch;
  private final HeartbeatAuthenticator authenticator;
  private final PeerRateLimiter verifications;
  private volatile long position;

  EchoedHeartbeats(AuthorityFiles files) {
    self = files.index();
    epoch = files.committee().epoch();
    authenticator =
        new HeartbeatAuthenticator(files.committee(), self, files.key(), SignatureVerifiers.best());
    verifications = new PeerRateLimiter(0, () -> TimeUnit.NANOSECONDS.toMicros(System.nanoTime()));
  }

  /** Returns the highest position that this member has provably reported, or 0. */
  long position() {
    return position;
  }

  /** Consumes an untrusted frame and returns true if it claims to be this member's heartbeat. */
  boolean intercept(Link link, DirectBuffer buffer, int offset, int length) {
    if (length < Layout.HEADER_BYTES
        || Layout.unsignedShort(buffer, offset + MessageHeaderDecoder.templateIdEncodingOffset())
            != HeartbeatDecoder.TEMPLATE_ID) {
      return false;
    }
    try {
      if (MessageCodec.decode(buffer, offset, length) instanceof Heartbeat beat
          && beat.authority() == self
          && beat.epoch() == epoch) {
        if (beat.journalPosition() > position && verifications.admits(link)) {
          verify(beat);
        }
        link.completed(1);
        return true;
      }
    } catch (MalformedMessageException e) {
      // The router refuses it.
    }
    return false;
  }

  private synchronized void verify(Heartbeat beat) {
    if (authenticator.isAuthentic(beat)) {
      position = Math.max(position, beat.journalPosition());
    }
  }
}

package io.meshpay.authority.peer.sync;

import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;

/**
 * A fake network and clock for peer protocol tests. It records sent messages, and its time advances
 * only when a test moves it.
 */
public final class FakePeerEnvironment implements AntiEntropy.Environment {
  public record Sent(int authority, Message message) {}

  public final List<Sent> sent = new ArrayList<>();

  /** The reported and actual journal lengths of each data-loss event. */
  final List<List<Long>> outdated = new ArrayList<>();

  int laterEpochHints;

  public long nowMicros = 1_000_000;

  @Override
  public void send(int authority, Message message) {
    sent.add(new Sent(authority, message));
  }

  @Override
  public void sendHeartbeat(int authority, Heartbeat beat) {
    send(authority, beat);
  }

  @Override
  public long nowMicros() {
    return nowMicros;
  }

  @Override
  public long epochMicros() {
    return nowMicros;
  }

  @Override
  public void certificatesFetched(int authority, long certificates) {}

  @Override
  public void onLaterEpoch() {
    laterEpochHints++;
  }

  @Override
  public void onDataLoss(long told, long left) {
    outdated.add(List.of(told, left));
  }
}

package io.meshpay.web.relay;

import io.meshpay.mesh.FairConnectionLimiter;
import io.meshpay.protocol.value.PublicKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Admits phones, and disconnects those that flood, do not read or are gone. Not thread-safe. */
final class PhoneTable {
  static final long PING_AFTER_MILLIS = 20_000;
  static final long SILENCE_MILLIS_MAX = 50_000;
  static final int UNREAD_BYTES_MAX = 256 << 10;

  /** Above this total, a phone may have only {@link #UNREAD_MESSAGES_MIN} unread messages. */
  static final int UNREAD_BYTES_TOTAL_MAX = 16 << 20;

  private static final int UNREAD_MESSAGES_MIN = 4;

  static final int PROVEN_ACCOUNTS_MAX = 256;

  /** Above this total, a phone's proven accounts grow only to {@link #PROVEN_ACCOUNTS_MIN}. */
  static final int PROVEN_ACCOUNTS_TOTAL_MAX = 65_536;

  static final int PROVEN_ACCOUNTS_MIN = 8;

  private final RelayLimits limits;
  private final LongSupplier milliClock;
  private final RelayMetrics metrics;
  private final Set<Phone> phones = new LinkedHashSet<>();
  private final FairConnectionLimiter<Phone> bySource = new FairConnectionLimiter<>();
  private int nodes;
  private int unreadBytesMin;
  private long unreadBytes;
  private int provenAccounts;

  PhoneTable(RelayLimits limits, LongSupplier milliClock, RelayMetrics metrics) {
    this.limits = limits;
    this.milliClock = milliClock;
    this.metrics = metrics;
  }

  /** Sizes the phones' allowances for a committee. No phone may have an open request. */
  void resize(int nodes, int messageBytesMax) {
    this.nodes = nodes;
    for (Phone phone : phones) {
      phone.requestsInFlight = new int[nodes];
      phone.longPolls = new int[nodes];
    }
    unreadBytesMin = UNREAD_MESSAGES_MIN * messageBytesMax;
  }

  /** Admits a phone, at the expense of the largest source if the table is full. Null if refused. */
  @Nullable Phone admit(String source, Phone.Socket socket) {
    if (bySource.count(source) >= limits.phonesPerSourceMax() || !makeRoomFor(source)) {
      metrics.connectionsRefused.increment();
      return null;
    }
    Phone phone =
        new Phone(socket, source, nodes, limits.requestsPerSecondMax(), milliClock.getAsLong());
    phones.add(phone);
    bySource.add(source, phone);
    return phone;
  }

  private boolean makeRoomFor(String source) {
    if (phones.size() < limits.phonesMax()) {
      return true;
    }
    Phone evicted = bySource.evictFor(source);
    if (evicted != null) {
      close(evicted, CloseReason.EVICTED);
    }
    return evicted != null;
  }

  /** Records a WebSocket frame of any type, and returns whether the phone is still connected. */
  boolean onHeard(Phone phone) {
    phone.heardAtMillis = milliClock.getAsLong();
    phone.isPinged = false;
    if (!phone.frameRate.tryTake(phone.heardAtMillis)) {
      close(phone, CloseReason.FLOOD);
    }
    return !phone.isClosed;
  }

  void send(Phone phone, byte[] frame) {
    if (phone.isClosed) {
      return;
    }
    int allowedBytes =
        Math.max(unreadBytesMin, unreadBytes < UNREAD_BYTES_TOTAL_MAX ? UNREAD_BYTES_MAX : 0);
    if (phone.unreadBytes + frame.length > allowedBytes) {
      close(phone, CloseReason.SLOW_READER);
      return;
    }
    phone.unreadBytes += frame.length;
    unreadBytes += frame.length;
    phone.socket.send(frame);
  }

  /** Answers a request with an ERROR. */
  void refuse(Phone phone, int address, byte[] request, RelayRefusal refusal, long detail) {
    metrics.countRefused(refusal);
    send(phone, RelayFrame.of(address, RelayFrame.error(request, refusal.code(), detail)));
  }

  /** Lets a connected phone read an account. At the limit, it must prove its oldest one again. */
  void addProven(Phone phone, PublicKey account) {
    int before = phone.provenAccounts.size();
    int allowed =
        provenAccounts < PROVEN_ACCOUNTS_TOTAL_MAX ? PROVEN_ACCOUNTS_MAX : PROVEN_ACCOUNTS_MIN;
    phone.provenAccounts.addLast(account);
    if (phone.provenAccounts.size() > Math.max(before, allowed)) {
      phone.provenAccounts.removeFirst();
    }
    provenAccounts += phone.provenAccounts.size() - before;
  }

  /** Records that a frame no longer occupies memory, because it was written or discarded. */
  void onWritten(Phone phone, int bytes) {
    phone.unreadBytes -= bytes;
    unreadBytes -= bytes;
  }

  void close(Phone phone, CloseReason reason) {
    if (!phone.isClosed) {
      onClosed(phone);
      metrics.countClosed(reason);
      phone.socket.close(reason);
    }
  }

  void onClosed(Phone phone) {
    phone.isClosed = true;
    phones.remove(phone);
    provenAccounts -= phone.provenAccounts.size();
    phone.provenAccounts.clear();
    bySource.remove(phone.source, phone);
  }

  /** Pings quiet phones. A phone that leaves the Wi-Fi does not close its connection. */
  void checkLiveness() {
    long nowMillis = milliClock.getAsLong();
    for (Phone phone : List.copyOf(phones)) {
      long silentMillis = nowMillis - phone.heardAtMillis;
      if (silentMillis >= SILENCE_MILLIS_MAX) {
        close(phone, CloseReason.SILENT);
      } else if (silentMillis >= PING_AFTER_MILLIS && !phone.isPinged) {
        phone.isPinged = true;
        phone.socket.ping();
      }
    }
  }

  void closeAll() {
    List.copyOf(phones).forEach(phone -> close(phone, CloseReason.SHUTDOWN));
  }

  int size() {
    return phones.size();
  }
}

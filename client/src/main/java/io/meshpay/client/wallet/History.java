package io.meshpay.client.wallet;

import io.meshpay.client.wallet.WalletException.Reason;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.order.Order;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/**
 * A wallet's certificates, in a file that only grows: paying costs the same however long it is, and
 * none of it is kept in memory. What damage has left whole stays readable.
 */
public final class History {
  /** How the file starts. */
  public static final String MAGIC = HistoryFormat.MAGIC;

  private final WalletStorage storage;
  private final long knownBytes;

  /**
   * The history in a storage, which is read anew by every reader.
   *
   * @param knownBytes how much of it was written for certain: what is torn there is damage
   */
  History(WalletStorage storage, long knownBytes) {
    this.storage = storage;
    this.knownBytes = knownBytes;
  }

  /**
   * Reads from the first entry on.
   *
   * @throws WalletException if the file is something else
   */
  public Reader read() throws IOException, WalletException {
    return new Reader(scan());
  }

  /**
   * Those of these certificates that aren't there.
   *
   * @param certificates few enough to be kept in memory
   */
  public List<Certificate> lacking(List<Certificate> certificates)
      throws IOException, WalletException {
    SoughtCertificates sought = new SoughtCertificates(certificates);
    for (HistoryScan scan = scan(); scan.next(); ) {
      sought.visit(scan);
    }
    return sought.missing();
  }

  /**
   * The same.
   *
   * @deprecated use {@link #lacking}
   */
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be one more library for programs.
  public List<Certificate> lackingSent(List<Certificate> certificates)
      throws IOException, WalletException {
    return lacking(certificates);
  }

  /** The payment that the wallet has made under an order's id; null if there is none. */
  public @Nullable Certificate sent(UUID orderId) throws IOException, WalletException {
    Reader reader = read();
    for (HistoryEntry entry = reader.next(); entry != null; entry = reader.next()) {
      if (entry instanceof HistoryEntry.Sent sent
          && sent.certificate().order().orderId().equals(orderId)) {
        return sent.certificate();
      }
    }
    return null;
  }

  /** The received payments that match, the oldest first. */
  public List<Certificate> received(Predicate<Order> filter) throws IOException, WalletException {
    Map<Order, Certificate> found = new LinkedHashMap<>();
    Reader reader = read();
    for (HistoryEntry entry = reader.next(); entry != null; entry = reader.next()) {
      if (entry instanceof HistoryEntry.Received(Certificate certificate, _)
          && filter.test(certificate.order())) {
        found.putIfAbsent(certificate.order(), certificate);
      }
    }
    return List.copyOf(found.values());
  }

  /** How much of it can't be read. */
  long damagedBytes() throws IOException, WalletException {
    HistoryScan scan = scan();
    while (scan.next()) {
      // Each entry is checked.
    }
    return scan.damagedBytes();
  }

  /** The numbers that were spent without a certificate of what by. */
  LongHashSet supersededNumbers() throws IOException, WalletException {
    LongHashSet numbers = new LongHashSet();
    for (HistoryScan scan = scan(); scan.next(); ) {
      if (HistoryFormat.isSuperseded(scan.kind())
          && HistoryFormat.entry(scan.kind(), scan.buffer(), scan.offset(), scan.length())
              instanceof HistoryEntry.Superseded superseded) {
        numbers.add(superseded.order().sequenceNumber());
      }
    }
    return numbers;
  }

  /** What is known of a receipt. */
  ReceiptSearch search(Certificate receipt) throws IOException, WalletException {
    ReceiptSearch search = new ReceiptSearch(receipt);
    for (HistoryScan scan = scan(); scan.next(); ) {
      search.visit(scan);
    }
    return search;
  }

  /** Reads from an entry's position on. */
  Reader readFrom(long position) throws IOException {
    return new Reader(new HistoryScan(storage, position, knownBytes));
  }

  /** Goes through the entries as they lie in the file. */
  HistoryScan scan() throws IOException, WalletException {
    byte[] expected = HistoryFormat.magic();
    byte[] magic = new byte[expected.length];
    int bytes = storage.readHistory(0, magic, magic.length);
    if (Arrays.equals(magic, expected)) {
      return new HistoryScan(storage, magic.length, knownBytes);
    }
    // What a crash leaves of the first write: nothing, a part of it, or zeros.
    boolean isEmpty = Arrays.equals(magic, new byte[magic.length]);
    if (bytes < magic.length || (isEmpty && knownBytes == 0)) {
      return new HistoryScan(storage, 0, knownBytes);
    }
    if (knownBytes == 0) {
      throw new WalletException(
          Reason.DAMAGED,
          "what lies where "
              + storage.name()
              + " has its history is no MeshPay history; move it away");
    }
    HistoryScan scan = new HistoryScan(storage, magic.length, knownBytes);
    scan.noteDamage(0, magic.length);
    return scan;
  }

  /** Goes through the entries, the oldest first, and leaves out what is damaged. */
  public static final class Reader {
    private final HistoryScan scan;

    private Reader(HistoryScan scan) {
      this.scan = scan;
    }

    /** The next entry; null at the end, or where a crash has torn the last one. */
    public @Nullable HistoryEntry next() throws IOException {
      while (scan.next()) {
        HistoryEntry entry =
            HistoryFormat.entry(scan.kind(), scan.buffer(), scan.offset(), scan.length());
        if (entry != null) {
          return entry;
        }
        if (!HistoryFormat.isNote(scan.kind(), scan.length())) {
          scan.noteDamage(scan.position(), scan.end() - scan.position());
        }
      }
      return null;
    }

    /** How many bytes can't be read of what this has gone through. */
    public long damagedBytes() {
      return scan.damagedBytes();
    }

    /** Where in the file these begin; -1 if there are none. */
    public long firstDamage() {
      return scan.firstDamage();
    }

    /** Where the entry that {@link #next} gave last begins. */
    long entryPosition() {
      return scan.position();
    }

    /** Where the entry ends that {@link #next} gave last; at first, where the first one begins. */
    long position() {
      return scan.end();
    }
  }
}

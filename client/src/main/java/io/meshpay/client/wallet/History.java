package io.meshpay.client.wallet;

import io.meshpay.client.wallet.WalletException.Reason;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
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
 * A wallet's certificates, in an append-only file. The cost of a payment does not depend on the
 * file's length, and no entries are held in memory. If part of the file is corrupt, the intact
 * entries remain readable.
 */
public final class History {
  /** The magic string at the start of the file. */
  public static final String MAGIC = HistoryFormat.MAGIC;

  private final WalletStorage storage;
  private final PublicKey account;
  private final long knownBytes;

  /**
   * Creates a view of the history. Each reader reads the storage afresh.
   *
   * @param knownBytes the length known to be durable; an incomplete entry within it is corruption,
   *     not a torn write
   */
  History(WalletStorage storage, PublicKey account, long knownBytes) {
    this.account = account;
    this.storage = storage;
    this.knownBytes = knownBytes;
  }

  /**
   * Returns a reader positioned before the first entry.
   *
   * @throws WalletException if the file is not this wallet's history
   */
  public Reader read() throws IOException, WalletException {
    return new Reader(scan());
  }

  /**
   * Returns those of the certificates that are not in the history.
   *
   * @param certificates few enough to fit in memory
   */
  public List<Certificate> lacking(List<Certificate> certificates)
      throws IOException, WalletException {
    CertificateSearch sought = new CertificateSearch(certificates);
    for (HistoryScanner scan = scan(); scan.next(); ) {
      sought.visit(scan);
    }
    return sought.missing();
  }

  /**
   * Returns those of the certificates that are not in the history.
   *
   * @deprecated use {@link #lacking}
   */
  @Deprecated
  @SuppressWarnings(
      "InlineMeSuggester") // The @InlineMe annotation would add a dependency for applications.
  public List<Certificate> lackingSent(List<Certificate> certificates)
      throws IOException, WalletException {
    return lacking(certificates);
  }

  /** Returns the sent payment with this order id, or null if there is none. */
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

  /** Returns the received payments that match the filter, oldest first. */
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

  /** Returns the number of unreadable bytes. */
  long damagedBytes() throws IOException, WalletException {
    HistoryScanner scan = scan();
    while (scan.next()) {
      // Scanning verifies each entry's checksum.
    }
    return scan.damagedBytes();
  }

  /**
   * Returns the sequence numbers that were used by payments whose certificates the wallet does not
   * have.
   */
  LongHashSet supersededNumbers() throws IOException, WalletException {
    LongHashSet numbers = new LongHashSet();
    for (HistoryScanner scan = scan(); scan.next(); ) {
      if (HistoryFormat.isSuperseded(scan.kind())
          && HistoryFormat.entry(scan.kind(), scan.buffer(), scan.offset(), scan.length())
              instanceof HistoryEntry.Superseded superseded) {
        numbers.add(superseded.order().sequenceNumber());
      }
    }
    return numbers;
  }

  /** Searches the history for a receipt and its redemptions. */
  ReceiptSearch search(Certificate receipt) throws IOException, WalletException {
    ReceiptSearch search = new ReceiptSearch(receipt);
    for (HistoryScanner scan = scan(); scan.next(); ) {
      search.visit(scan);
    }
    return search;
  }

  /** Returns a reader that starts at an entry's position. */
  Reader readFrom(long position) throws IOException {
    return new Reader(new HistoryScanner(storage, position, knownBytes));
  }

  /** Returns a scanner over the raw entries. */
  HistoryScanner scan() throws IOException, WalletException {
    requireOwn();
    return scanFromStart();
  }

  /**
   * Refuses a file whose payments are all another account's. They would count as this wallet's
   * takings, and its used receipts would be forgotten. The first payment normally decides.
   */
  void requireOwn() throws IOException, WalletException {
    boolean isForeign = false;
    Reader reader = new Reader(scanFromStart());
    for (HistoryEntry entry = reader.next(); entry != null; entry = reader.next()) {
      PublicKey owner =
          switch (entry) {
            case HistoryEntry.Sent sent -> sent.certificate().order().payer();
            case HistoryEntry.Received(Certificate certificate, _)
                when certificate.order() instanceof TransferOrder order ->
                order.recipient();
            default -> null;
          };
      if (account.equals(owner)) {
        return;
      }
      isForeign |= owner != null;
    }
    if (isForeign) {
      throw new WalletException(
          Reason.UNSUITABLE,
          "the history file of %s belongs to another wallet; move it away, and put back this wallet's own if you have it"
              .formatted(storage.name()));
    }
  }

  private HistoryScanner scanFromStart() throws IOException, WalletException {
    byte[] expected = HistoryFormat.magic();
    byte[] magic = new byte[expected.length];
    int bytes = storage.readHistory(0, magic, magic.length);
    if (Arrays.equals(magic, expected)) {
      return new HistoryScanner(storage, magic.length, knownBytes);
    }
    // A crash during the first write leaves nothing, a partial write, or zeros.
    boolean isEmpty = Arrays.equals(magic, new byte[magic.length]);
    if (bytes < magic.length || (isEmpty && knownBytes == 0)) {
      return new HistoryScanner(storage, 0, knownBytes);
    }
    if (knownBytes == 0) {
      throw new WalletException(
          Reason.DAMAGED,
          "the history file of " + storage.name() + " is not a MeshPay history; move it away");
    }
    HistoryScanner scan = new HistoryScanner(storage, magic.length, knownBytes);
    scan.noteDamage(0, magic.length);
    return scan;
  }

  /** Iterates over the entries, oldest first, and skips corrupt regions. */
  public static final class Reader {
    private final HistoryScanner scan;

    private Reader(HistoryScanner scan) {
      this.scan = scan;
    }

    /** Returns the next entry, or null at the end of the file or at a torn last entry. */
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

    /** Returns the number of unreadable bytes skipped so far. */
    public long damagedBytes() {
      return scan.damagedBytes();
    }

    /** Returns the file position of the first unreadable byte, or -1 if there is none. */
    public long firstDamage() {
      return scan.firstDamage();
    }

    /** Returns the start position of the entry that {@link #next} last returned. */
    long entryPosition() {
      return scan.position();
    }

    /**
     * Returns the end position of the entry that {@link #next} last returned; initially, the start
     * of the first entry.
     */
    long position() {
      return scan.end();
    }
  }
}

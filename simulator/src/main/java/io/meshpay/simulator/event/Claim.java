package io.meshpay.simulator.event;

import io.meshpay.simulator.invariant.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What has really happened to one withdrawal, whatever the ledger knows. It is paid only once. */
final class Claim {
  enum Fate {
    EXECUTED,
    /** Rejected with its file, before the treasurer has marked that as executed. */
    REJECTED,
    /** Rejected afterwards. No statement shows it. */
    REJECTED_LATE,
    RETURNED
  }

  /** One attempt to pay it by bank. */
  static final class Transfer {
    final Fate fate;
    final long units;

    /** Its EndToEndId, or the console's name for a transfer that was made by hand. */
    String id;

    /** Whether the visitor has answered its failure with another account. */
    boolean isRedirected;

    /** Whether the treasurer has ever taken it for a failed one by mistake. */
    boolean wasMisjudged;

    Transfer(String id, long units, Fate fate) {
      this.units = units;
      this.id = id;
      this.fate = fate;
    }

    /** Returns its name on a visitor's page. An id is MP-NUMBER-HASH, or MP-0-HASH-ROW. */
    String attempt() {
      String[] parts = id.split("-", -1);
      return switch (parts.length) {
        case 3 -> parts[1];
        case 4 -> "manual-" + parts[3];
        default -> "";
      };
    }
  }

  final List<Transfer> transfers = new ArrayList<>();

  /** The account that the visitor has entered after a return. */
  @Nullable String newIban;

  private final String name;
  private boolean isPaid;

  Claim(String name) {
    this.name = name;
  }

  void payInCash() {
    requireUnpaid();
    isPaid = true;
  }

  void add(Transfer transfer) {
    requireUnpaid();
    transfers.add(transfer);
    isPaid = transfer.fate == Fate.EXECUTED;
  }

  private void requireUnpaid() {
    if (isPaid) {
      throw Invariant.NO_OVERPAYMENT.violation(this + " is paid twice");
    }
  }

  boolean mayShowFailure() {
    return transfers.stream().anyMatch(each -> each.fate != Fate.EXECUTED || each.wasMisjudged);
  }

  boolean needsAccount() {
    return !isPaid
        && !transfers.isEmpty()
        && transfers.getLast().fate != Fate.REJECTED
        && !transfers.getLast().isRedirected;
  }

  /** Returns what its visitor must see once the treasurer has booked everything. */
  String stage() {
    return isPaid ? "paid" : needsAccount() ? "returned" : "waiting";
  }

  @Override
  public String toString() {
    return "withdrawal " + name;
  }
}

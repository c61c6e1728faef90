package io.meshpay.gateway.ledger;

import io.meshpay.gateway.ledger.BookedWithdrawal.Hold;
import io.meshpay.gateway.ledger.BookedWithdrawal.State;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory withdrawal repository for the simulator. Its contents survive simulated gateway
 * crashes, which can occur before or after any change is committed. It passes the same contract
 * tests as the databases.
 */
public final class SimulatedWithdrawalRepository implements WithdrawalRepository {
  /** Simulates a crash of the gateway process. */
  public static final class KilledError extends Error {
    private static final long serialVersionUID = 1L;

    KilledError() {
      super("simulated: the gateway was killed");
    }
  }

  private record Key(String account, long number) {}

  private static final class Row {
    final long id;
    final long endedMillis;
    final List<BankEntry> entries = new ArrayList<>();
    WithdrawalRecord withdrawal;
    @Nullable Long paidMillis;
    String reference = "";
    boolean isAcknowledged;
    Hold hold = Hold.NONE;
    long heldMillis;

    Row(long id, WithdrawalRecord withdrawal, long endedMillis) {
      this.id = id;
      this.withdrawal = withdrawal;
      this.endedMillis = endedMillis;
    }

    BookedWithdrawal booked() {
      return new BookedWithdrawal(
          id, withdrawal, endedMillis, paidMillis, reference, isAcknowledged, hold);
    }

    void set(BookedWithdrawal state) {
      paidMillis = state.paidMillis();
      reference = state.reference();
      isAcknowledged = state.isAcknowledged();
      hold = state.hold();
    }

    void takeFromMesh(WithdrawalRecord found, long nowMillis) {
      withdrawal = found;
      paidMillis = found.isVoided() ? null : paidMillis;
      isAcknowledged = true;
      hold = found.isVoided() ? Hold.NONE : Hold.UNVERIFIED;
      heldMillis = nowMillis;
    }
  }

  private final LongSupplier clockMillis;
  private final Map<Key, Row> rows = new LinkedHashMap<>();
  private int stepsUntilKill = Integer.MAX_VALUE;
  private boolean isClaimed;

  public SimulatedWithdrawalRepository(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
  }

  /**
   * Schedules a crash after this many more steps (at least one); the last step throws a {@link
   * KilledError}. A change takes two steps, and a crash at the first discards it.
   */
  public void killAfter(int steps) {
    stepsUntilKill = steps;
  }

  /** Simulates a restart of the gateway, which cancels any scheduled crash. */
  public void restart() {
    stepsUntilKill = Integer.MAX_VALUE;
  }

  /** A backup: the same rows in other storage, which is therefore not claimed. */
  public SimulatedWithdrawalRepository copy() {
    SimulatedWithdrawalRepository copy = new SimulatedWithdrawalRepository(clockMillis);
    rows.forEach(
        (key, row) -> {
          Row same = new Row(row.id, row.withdrawal, row.endedMillis);
          same.set(row.booked());
          same.heldMillis = row.heldMillis;
          same.entries.addAll(row.entries);
          copy.rows.put(key, same);
        });
    return copy;
  }

  private void step() {
    if (--stepsUntilKill <= 0) {
      throw new KilledError();
    }
  }

  @Override
  public synchronized BookedWithdrawal recordOutcome(WithdrawalRecord withdrawal) {
    step();
    Row row =
        rows.computeIfAbsent(
            new Key(withdrawal.account(), withdrawal.number()),
            _ -> new Row(rows.size() + 1, withdrawal, clockMillis.getAsLong()));
    step();
    return row.booked();
  }

  @Override
  public @Nullable BookedWithdrawal find(String account, long number) {
    Row row = rows.get(new Key(account, number));
    return row == null ? null : row.booked();
  }

  @Override
  public List<BookedWithdrawal> after(long id, int withdrawalsMax) {
    return list(row -> row.id > id, withdrawalsMax);
  }

  @Override
  public List<BookedWithdrawal> payable(int withdrawalsMax) {
    return list(row -> row.booked().isPayable(), withdrawalsMax);
  }

  @Override
  public List<BookedWithdrawal> unacknowledged(long endedBeforeMillis, int withdrawalsMax) {
    return list(
        row ->
            !row.isAcknowledged
                && row.hold != Hold.CONTRADICTED
                && row.endedMillis < endedBeforeMillis,
        withdrawalsMax);
  }

  private List<BookedWithdrawal> list(Predicate<Row> condition, int withdrawalsMax) {
    return rows.values().stream().filter(condition).limit(withdrawalsMax).map(Row::booked).toList();
  }

  @Override
  public boolean ordered(long id, String before, String order) {
    Row row = row(id);
    if (row == null || !row.booked().isPayable() || !row.reference.equals(before)) {
      return false;
    }
    step();
    row.reference = order;
    step();
    return true;
  }

  @Override
  public boolean paid(long id, String reference) {
    Row row = row(id);
    if (row == null || !(row.booked().isPayable() || row.booked().state() == State.HELD)) {
      return false;
    }
    step();
    row.paidMillis = clockMillis.getAsLong();
    row.reference = reference;
    step();
    return true;
  }

  @Override
  public boolean claimPayout(long id, String reference) {
    Row row = row(id);
    return row != null
        && row.booked().isPayable()
        && row.reference.isEmpty()
        && paid(id, reference);
  }

  @Override
  public List<BookedWithdrawal> ofAccount(String account, long id, int withdrawalsMax) {
    return list(
        row -> row.booked().id() > id && row.booked().withdrawal().account().equals(account),
        withdrawalsMax);
  }

  @Override
  public void markAcknowledged(long id) {
    Row row = row(id);
    if (row != null) {
      row.isAcknowledged = true;
    }
  }

  @Override
  public List<BookedWithdrawal> unpaid(int withdrawalsMax) {
    return list(row -> row.booked().isUnpaid() || row.hold == Hold.CONTRADICTED, withdrawalsMax);
  }

  @Override
  public BankEntryResult book(long id, BankEntry entry) {
    Row row = Objects.requireNonNull(row(id));
    PayoutChange change = effect(row, entry);
    if (change.isNew()) {
      step();
      row.entries.add(entry);
      row.set(change.after());
      step();
    }
    return change.result();
  }

  @Override
  public BankEntryResult preview(long id, BankEntry entry) {
    return effect(Objects.requireNonNull(row(id)), entry).result();
  }

  private PayoutChange effect(Row row, BankEntry entry) {
    return PayoutChange.of(
        row.booked(), row.heldMillis, row.entries, entry, clockMillis.getAsLong());
  }

  @Override
  public synchronized BookedWithdrawal adopt(WithdrawalRecord withdrawal) {
    step();
    Row row =
        rows.computeIfAbsent(
            new Key(withdrawal.account(), withdrawal.number()),
            _ -> {
              Row adopted = new Row(rows.size() + 1, withdrawal, clockMillis.getAsLong());
              adopted.takeFromMesh(withdrawal, adopted.endedMillis);
              return adopted;
            });
    step();
    return row.booked();
  }

  @Override
  public int holdUnpaid() {
    int held = 0;
    for (Row row : rows.values()) {
      if (!row.withdrawal.isVoided() && row.hold != Hold.CONTRADICTED) {
        held += row.paidMillis == null && row.hold == Hold.NONE ? 1 : 0;
        row.hold = Hold.UNVERIFIED;
        row.heldMillis = clockMillis.getAsLong();
      }
    }
    return held;
  }

  @Override
  public boolean release(long id) {
    Row row = row(id);
    if (row == null || row.booked().state() != State.HELD) {
      return false;
    }
    row.hold = Hold.NONE;
    return true;
  }

  @Override
  public boolean contradicted(long id) {
    Row row = row(id);
    if (row == null || row.hold == Hold.CONTRADICTED) {
      return false;
    }
    row.hold = Hold.CONTRADICTED;
    return true;
  }

  @Override
  public boolean resolve(long id, WithdrawalRecord prevailing) {
    Row row = row(id);
    if (row == null || row.hold != Hold.CONTRADICTED) {
      return false;
    }
    row.takeFromMesh(prevailing, clockMillis.getAsLong());
    return true;
  }

  @Override
  public synchronized boolean replaceUnacknowledged(
      BookedWithdrawal booked, WithdrawalRecord replacement) {
    Row row = row(booked.id());
    if (row == null
        || row.isAcknowledged
        || row.hold == Hold.CONTRADICTED
        || !row.withdrawal.equals(booked.withdrawal())
        || row.withdrawal.isVoided() != replacement.isVoided()) {
      return false;
    }
    step();
    row.withdrawal = replacement.withRecipient(row.withdrawal.recipient());
    step();
    return true;
  }

  @Override
  public synchronized boolean addDetails(String commitment, String recipient) {
    boolean isFound = false;
    for (Row row : rows.values()) {
      if (row.withdrawal.recipient().equals(commitment) && !row.withdrawal.isVoided()) {
        row.withdrawal = row.withdrawal.withRecipient(recipient);
        isFound = true;
      }
    }
    return isFound;
  }

  @Override
  public void claim() {
    isClaimed = true;
  }

  @Override
  public boolean isClaimed() {
    return isClaimed;
  }

  private @Nullable Row row(long id) {
    return rows.values().stream().filter(row -> row.id == id).findFirst().orElse(null);
  }
}

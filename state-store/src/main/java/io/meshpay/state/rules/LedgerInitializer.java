package io.meshpay.state.rules;

import static io.meshpay.state.store.AccountStore.HEAD_SLOT;

import io.meshpay.state.store.AccountCursor;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.EntryReservations;
import io.meshpay.state.store.Int128;
import org.agrona.DirectBuffer;

/**
 * Prepares a {@link Ledger} for its first request: derives the counters and the state digest from
 * the store, creates the issuers' entries, and credits the opening balances.
 */
final class LedgerInitializer {
  private final AccountStore store;
  private final PaymentRules rules;
  private final StateDigest digest;
  private final EntryReservations reservations;
  private final LedgerWithdrawals withdrawals;
  private final ShardPort shards;
  private final LedgerChangeTracker changes;

  LedgerInitializer(
      PaymentRules rules,
      StateDigest digest,
      EntryReservations reservations,
      LedgerWithdrawals withdrawals,
      LedgerChangeTracker changes) {
    this.store = rules.store();
    this.rules = rules;
    this.digest = digest;
    this.reservations = reservations;
    this.withdrawals = withdrawals;
    this.shards = rules.shards();
    this.changes = changes;
  }

  /** Scans the store, and creates the entries that every ledger has. Call once. */
  void open() {
    Issuers issuers = rules.issuers();
    store.forEach(this::countEntry);
    issuers.forEach(this::openIssuer);
    shards.open(
        issuers.size() * rules.tokens().size() + (rules.fingerprints().isEnabled() ? 1 : 0));
  }

  /** Creates all of an issuer's entries up front; {@link EntryReservations} explains why. */
  private void openIssuer(DirectBuffer account) {
    AccountCursor issuer = new AccountCursor();
    for (int i = 0; i < rules.tokens().size(); i++) {
      issuer.load(store, account, 0, rules.tokens().id(i));
      if (!shards.isLocal(account, 0)) {
        shards.addForeignPair(account, 0, rules.tokens().id(i));
      } else if (!issuer.hasPair()) {
        changes.addAccounts(issuer.isKnown() ? 0 : 1);
        issuer.storeBalance(store, account, 0, 0);
      }
    }
  }

  private void countEntry(DirectBuffer account, int offset, int slot, AccountRecord record) {
    if (slot == HEAD_SLOT) {
      changes.addAccounts(1);
      reservations.reserve(record.reservations());
      shards.countHead(account, offset, record);
      var _ = rules.carried().of(account, offset, record); // Fails if the opening lacks them.
    } else if (slot != record.token() || (slot > HEAD_SLOT && record.nextSequenceNumber() != 0)) {
      throw new IllegalStateException(
          "slot " + slot + " holds a record that belongs to another slot");
    }
    withdrawals.countEntry(slot, record);
    changes.observePosition(record.journalPosition());
    digest.addEntry(account, offset, slot, record);
  }

  /** See {@link Ledger#credit}. */
  void credit(DirectBuffer account, int offset, int token, long amount) {
    changes.requireIntact();
    if (changes.position() != 0) {
      throw new IllegalStateException("cannot credit opening balances after genesis");
    }
    if (!rules.tokens().contains(token)) {
      throw new IllegalArgumentException("unknown token " + token);
    }
    if (amount < 1) {
      throw new IllegalArgumentException("amount must be positive: " + amount);
    }
    if (shards.isLocal(account, offset)) {
      storeOpeningBalance(account, offset, token, amount);
    } else if (rules.keys().isAcceptable(account, offset)) {
      shards.addForeignPair(account, offset, token);
    } else {
      throw new IllegalArgumentException("invalid account key");
    }
    shards.countOpeningBalance();
  }

  private void storeOpeningBalance(DirectBuffer account, int offset, int token, long amount) {
    AccountCursor recipient = new AccountCursor();
    recipient.load(store, account, offset, token);
    if (!recipient.isKnown() && !rules.keys().isAcceptable(account, offset)) {
      throw new IllegalArgumentException("invalid account key");
    }
    if (!recipient.hasPair() && !reservations.hasFreeEntry()) {
      throw new IllegalArgumentException("more than " + store.entriesMax() + " entries");
    }
    Int128 balance = new Int128();
    recipient.balance().readBalance(balance);
    balance.add(amount);
    changes.begin();
    recipient.balance().quota(EntryQuota.PER_CREDIT);
    PaymentChange.replaceBalance(account, offset, recipient.balance(), balance, digest);
    recipient.storeBalance(store, account, offset, 0);
    changes.addAccounts(recipient.isKnown() ? 0 : 1);
    changes.end();
  }
}

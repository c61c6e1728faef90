package io.meshpay.site.accounts.custody;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.KeyedLock;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.key.CustodialKeys;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives one thread at a time the use of a custodial account. Its orders are in the {@link Outbox}.
 * All accounts share one client. Thread-safe.
 */
public final class CustodialAccounts {
  /** What is done with an account. No other order of that account is signed meanwhile. */
  @FunctionalInterface
  public interface Work<T> {
    T run(CustodialAccount account) throws SiteRefusal, LedgerException, IOException;
  }

  /** What is done about a sale, given the serials of the cards that have signed an order for it. */
  @FunctionalInterface
  public interface SaleWork<T> {
    T run(List<String> signers) throws SiteRefusal, LedgerException, IOException;
  }

  /** Decides whether the gateway's ledger is complete enough to sign a new order. */
  @FunctionalInterface
  public interface SigningGuard {
    void check() throws SiteRefusal, IOException;
  }

  private final CustodyContext site;

  CustodialAccounts(CustodyContext site) {
    this.site = site;
  }

  /**
   * Finishes whatever a stall's account has begun, and then runs the work. This needs a quorum.
   * Calls for one account must not be nested.
   */
  public <T> T withStall(String stallId, Work<T> work)
      throws SiteRefusal, LedgerException, IOException {
    return with(CustodialKeys.STALL_PREFIX + site.actions().state().stall(stallId).id(), work);
  }

  /** Like {@link #withStall}, for the account that collects the fees. */
  public <T> T withFees(Work<T> work) throws SiteRefusal, LedgerException, IOException {
    return with(CustodialKeys.FEES, work);
  }

  /** Like {@link #withStall}, for the card with this {@linkplain CardCode#serial serial}. */
  public <T> T withCard(String serial, Work<T> work)
      throws SiteRefusal, LedgerException, IOException {
    return with(CustodialKeys.CARD_PREFIX + serial, work);
  }

  /**
   * Returns whether the ledger alone proves that a card has not signed the order for a request. A
   * restore leaves that unprovable until the card has been compared with the mesh.
   *
   * @param number the sequence number that the order would have; null for any
   */
  public boolean isProvablyUnsigned(String serial, String requestId, @Nullable Long number)
      throws LedgerException, IOException {
    String name = CustodialKeys.CARD_PREFIX + serial;
    try (var _ = lock(name)) {
      if (isUnchecked(name)) {
        return false;
      }
      List<Outbox.Entry> recent = site.outbox().recent(name);
      return number != null
          ? recent.stream().allMatch(each -> each.number() < number)
          : recent.stream().allMatch(Outbox.Entry::isFinished)
              && site.outbox().find(name, site.keys().orderId(name, requestId)) == null;
    }
  }

  /** Runs the work while no other runs for this sale. It may use one account after another. */
  public <T> T withSale(UUID sale, SaleWork<T> work)
      throws SiteRefusal, LedgerException, IOException {
    try (var _ = site.ledger().locks().acquire("sale " + sale)) {
      return work.run(
          site.outbox().signersOf(sale).stream()
              .filter(each -> each.startsWith(CustodialKeys.CARD_PREFIX))
              .map(each -> each.substring(CustodialKeys.CARD_PREFIX.length()))
              .toList());
    }
  }

  /** Reads any account from a quorum, without locking it. */
  public QueryOutcome.Answered query(PublicKey account) throws IOException {
    if (site.calls().query(account) instanceof QueryOutcome.Answered state) {
      return state;
    }
    throw OrderDriver.noQuorum();
  }

  /** Returns the names of the accounts that have an order or a settlement to finish. */
  List<String> unfinished() throws LedgerException {
    return Stream.concat(site.outbox().unfinished().stream(), new StallPeriods(site).due().stream())
        .distinct()
        .toList();
  }

  /** Returns whether a restore may have lost an order of this account. */
  boolean isUnchecked(String name) throws LedgerException {
    return site.mayHaveLostOrder(name);
  }

  <T> T with(String name, Work<T> work) throws SiteRefusal, LedgerException, IOException {
    try (var _ = lock(name)) {
      CustodialAccount account = new CustodialAccount(site, name);
      account.synchronize();
      if (name.startsWith(CustodialKeys.STALL_PREFIX)) {
        new StallPeriods(site).resume(account);
      }
      return work.run(account);
    }
  }

  private KeyedLock.Held lock(String name) throws IOException {
    return site.ledger().locks().acquire("account " + name);
  }
}

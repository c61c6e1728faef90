package io.meshpay.simulator.invariant;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.OpeningBalance;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.InvariantChecker.OrderNumber;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.store.Int128;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A model of the accounts, computed from the genesis balances and the observed certificates without
 * any production ledger code.
 */
public final class ReferenceLedger {
  private record Entry(PublicKey account, int token) {}

  private final InvariantChecker observed;
  private final Committee committee;
  private final Genesis genesis;
  private final Set<PublicKey> accounts = new LinkedHashSet<>();
  private final Map<Entry, Long> balances = new LinkedHashMap<>();
  private final Map<Entry, Long> locked = new HashMap<>();
  private final Map<PublicKey, Long> nextSequenceNumbers = new HashMap<>();
  private final Map<PublicKey, Long> openWithdrawals = new HashMap<>();
  private final Set<Order> paid = new HashSet<>();

  /**
   * Applies all certified orders.
   *
   * @param isExecuted selects the sequence numbers that are spent
   * @param receipts returns the receipt that ended a withdrawal, or null if it is open
   */
  public ReferenceLedger(
      InvariantChecker observed,
      Committee committee,
      Genesis genesis,
      Predicate<OrderNumber> isExecuted,
      Function<Order, @Nullable Settlement> receipts) {
    this.observed = observed;
    this.committee = committee;
    this.genesis = genesis;
    accounts.addAll(committee.issuers());
    for (OpeningBalance opened : genesis.balances()) {
      add(opened.account(), opened.token(), opened.amount());
    }
    observed.certificates().stream()
        .map(certificate -> certificate.order().payer())
        .distinct()
        .forEach(payer -> applyAll(payer, isExecuted, receipts));
  }

  private void applyAll(
      PublicKey payer,
      Predicate<OrderNumber> isExecuted,
      Function<Order, @Nullable Settlement> receipts) {
    accounts.add(payer);
    long next = 0;
    while (isExecuted.test(new OrderNumber(payer, next))) {
      OrderNumber number = new OrderNumber(payer, next);
      ThawOrder thaw = observed.thawOf(number);
      List<Certificate> certified = observed.certificates(number);
      if (thaw != null && isExecuted.test(OrderNumber.of(thaw))) {
        applyThaw(thaw, certified, receipts);
        next += 2;
      } else if (!certified.isEmpty()) {
        apply(certified.getFirst().order(), receipts);
        next++;
      } else {
        break;
      }
    }
    nextSequenceNumbers.put(payer, next);
  }

  /** Pays the largest transfer of each payment, and cancels a withdrawal of an earlier epoch. */
  private void applyThaw(
      ThawOrder thaw, List<Certificate> certified, Function<Order, @Nullable Settlement> receipts) {
    List<TransferOrder> largestFirst =
        thaw.orders().stream().sorted(Comparator.comparingLong(Order::amount).reversed()).toList();
    for (TransferOrder order : largestFirst) {
      if (largestFirst.stream()
          .noneMatch(other -> paid.contains(other) && isSamePayment(order, other))) {
        apply(order, receipts);
      }
      paid.add(order);
    }
    paid.add(thaw);
    long epoch = observed.certificates(OrderNumber.of(thaw)).getFirst().epoch();
    for (Certificate each : certified) {
      if (each.order() instanceof WithdrawalOrder && each.epoch() < epoch) {
        paid.add(each.order());
      }
    }
  }

  /** Returns whether two orders with one payer and sequence number are one payment. */
  static boolean isSamePayment(Order first, Order second) {
    return first instanceof TransferOrder one
        && second instanceof TransferOrder other
        && one.orderId().equals(other.orderId())
        && one.recipient().equals(other.recipient())
        && one.token() == other.token();
  }

  private void apply(Order order, Function<Order, @Nullable Settlement> receipts) {
    paid.add(order);
    add(order.payer(), order.token(), -order.amount());
    if (order instanceof TransferOrder transfer) {
      add(transfer.recipient(), order.token(), order.amount());
      return;
    }
    Settlement receipt = receipts.apply(order);
    if (receipt == null) {
      locked.merge(new Entry(order.payer(), order.token()), order.amount(), Long::sum);
      openWithdrawals.put(order.payer(), order.sequenceNumber());
    } else {
      boolean isSettled = receipt.outcome() == Outcome.SETTLED;
      PublicKey payee = isSettled ? committee.issuers().get(receipt.gateway()) : order.payer();
      add(payee, order.token(), order.amount());
    }
  }

  private void add(PublicKey account, int token, long amount) {
    accounts.add(account);
    balances.merge(new Entry(account, token), amount, Long::sum);
  }

  public long nextSequenceNumber(PublicKey account) {
    return nextSequenceNumbers.getOrDefault(account, 0L);
  }

  public boolean isPaid(Order order) {
    return paid.contains(order);
  }

  /** Checks that only gateways are overdrawn. */
  public void requireCovered() {
    balances.forEach((entry, balance) -> {
      if (balance < 0 && !committee.issuers().contains(entry.account)) {
        throw Invariant.COVERED.violation(
            SimulatorMessages.shortHex(entry.account) + " has a negative balance of " + balance);
      }
    });
  }

  /**
   * Checks that a ledger equals this model.
   *
   * @param who names the ledger's owner in a violation
   * @param rule the invariant that a difference violates
   */
  public void requireEqual(String who, Ledger ledger, AccountView view, Invariant rule) {
    for (PublicKey account : accounts) {
      ledger.readAccount(Buffers.of(account.toBytes()), 0, view);
      String difference = difference(account, view);
      if (difference != null) {
        throw rule.violation(
            who + " has " + difference + " for " + SimulatorMessages.shortHex(account));
      }
    }
    for (Token token : committee.tokens()) {
      Int128 total = new Int128();
      ledger.readTotal(token.id(), total);
      if (total.compareTo(genesis.supply(token.id())) != 0) {
        throw Invariant.CONSERVATION.violation(
            "%s has a total supply of %s %s, expected %d"
                .formatted(who, total, token.symbol(), genesis.supply(token.id())));
      }
    }
  }

  private @Nullable String difference(PublicKey account, AccountView view) {
    if (view.nextSequenceNumber() != nextSequenceNumber(account)) {
      return "the next sequence number %d instead of %d"
          .formatted(view.nextSequenceNumber(), nextSequenceNumber(account));
    }
    long open = openWithdrawals.getOrDefault(account, AccountView.NONE);
    if (view.openWithdrawal() != open) {
      return "the open withdrawal #%d instead of #%d".formatted(view.openWithdrawal(), open);
    }
    for (int i = 0; i < view.size(); i++) {
      Entry entry = new Entry(account, view.token(i));
      long balance = balances.getOrDefault(entry, 0L);
      long lock = locked.getOrDefault(entry, 0L);
      if (view.balance(i).compareTo(balance) != 0 || view.locked(i).compareTo(lock) != 0) {
        return "a balance of %s with %s locked instead of %d with %d in token %d"
            .formatted(view.balance(i), view.locked(i), balance, lock, view.token(i));
      }
    }
    return null;
  }
}

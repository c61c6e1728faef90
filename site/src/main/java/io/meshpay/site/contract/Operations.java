package io.meshpay.site.contract;

import io.meshpay.gateway.site.Operation;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** All operations of a site. */
public final class Operations {
  private static final List<Class<?>> GROUPS =
      List.of(
          // Tills and card holders
          TillRequest.class,
          SaleRequest.class,
          WithdrawalRequest.class,

          // Cashiers
          CashierRequest.class,
          DeskCardRequest.class,
          DeskNodeRequest.class,
          DrawerRequest.class,
          PayoutRequest.class,
          BankRequest.class,
          LeftoverRequest.class,
          HoldingRequest.class,

          // Stalls, sales, aid, logins and clocks
          AidRequest.class,
          StallRequest.class,
          PayeeRequest.class,
          LoginRequest.class,
          ClockRequest.class,
          SalesRequest.class);

  private Operations() {}

  public static List<Operation> all() {
    return GROUPS.stream().flatMap(each -> Operation.allIn(each).stream()).toList();
  }

  /** Returns the operations of one API that pages may call, by name. */
  public static Map<String, Operation> forwarded(String api) {
    return all().stream()
        .filter(each -> each.api().equals(api) && !each.isInternal())
        .collect(Collectors.toUnmodifiableMap(Operation::name, each -> each));
  }
}

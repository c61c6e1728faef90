package io.meshpay.gateway.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.desk.CreditLine;
import io.meshpay.gateway.desk.NewWallets;
import io.meshpay.gateway.ledger.Credit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a file asks for, as the books are to have it.
 *
 * @param place where it stands there
 * @param credit without an address if the wallet isn't made yet
 * @param hadWallet whether a wallet that was made earlier has the line's name
 */
record PlannedCredit(String place, Credit credit, boolean hadWallet) {
  /**
   * Finds the address of each, and makes wallets for those who have none.
   *
   * @param batch names the list
   * @param wallets null if none are to be made
   */
  static List<PlannedCredit> of(
      List<CreditLine> lines, String batch, @Nullable NewWallets wallets, boolean isTrial)
      throws CommandFailure, IOException, WalletException {
    List<PlannedCredit> planned = new ArrayList<>();
    for (CreditLine line : lines) {
      String id = batch + ": " + line.id();
      if (id.length() > Credit.TEXT_MAX || line.name().length() > Credit.TEXT_MAX) {
        throw CommandFailure.usage(
            "%s: its name or id is longer than %d characters"
                .formatted(line.place(), Credit.TEXT_MAX));
      }
      boolean isWithout = line.address().isEmpty();
      if (isWithout && wallets == null && !isTrial) {
        throw CommandFailure.usage(
            "%s has no address: say where to make wallets with --new-wallets DIR"
                .formatted(line.place()));
      }
      boolean hadWallet = isWithout && wallets != null && wallets.has(line.person());
      String address =
          isWithout && wallets != null && (hadWallet || !isTrial)
              ? wallets.address(line.person())
              : line.address();
      Credit credit = new Credit(id, address, line.token(), line.amount(), line.name());
      planned.add(new PlannedCredit(line.place(), credit, hadWallet));
    }
    return planned;
  }

  /** Whose it is, for people. */
  String describe() {
    return credit.name().isEmpty() ? credit.account() : credit.name();
  }

  /** Where the money would go, unless {@link #describe} has said so; for a dry run. */
  String destination() {
    if (credit.account().isEmpty()) {
      return ", to a new wallet";
    }
    return credit.name().isEmpty() ? "" : ", to " + credit.account();
  }

  /** Whether it is this one that the books have; a trial may know no address. */
  boolean isSameAs(Credit booked) {
    return (credit.account().isEmpty() || booked.account().equals(credit.account()))
        && booked.token().equals(credit.token())
        && booked.amount() == credit.amount();
  }
}

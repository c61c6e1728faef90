package io.meshpay.gateway.command;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.gateway.credit.MeshAccountReader;
import io.meshpay.gateway.credit.WithdrawalRebuild;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.Turnover;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** One reading of the money that a gateway has in circulation, in its ledger and on the mesh. */
record BalanceComparison(List<OfToken> tokens) {

  /**
   * One token's figures.
   *
   * @param difference how much less circulates than the ledger shows
   * @param lost the part of the difference that only withdrawals missing from the ledger explain
   */
  record OfToken(
      Token token,
      BigInteger owed,
      Turnover recorded,
      BigInteger withdrawn,
      BigInteger circulating,
      BigInteger difference,
      BigInteger lost) {

    void addTo(ObjectNode json, List<String> lines) {
      json.put("token", token.symbol())
          .put("owed", token.format(owed))
          .put("paidOut", token.format(recorded.issued()))
          .put("returned", token.format(recorded.returned()))
          .put("withdrawn", token.format(withdrawn))
          .put("circulating", token.format(circulating))
          .put("difference", token.format(difference));
      lines.add(describe());
      if (lost.signum() > 0) {
        lines.add(
            ("%s: the ledger lacks withdrawals of %s that this gateway has settled."
                    + " Run \"meshpay gateway restore\", with --payer if it does not find them.")
                .formatted(token.symbol(), token.format(lost)));
      }
    }

    private String describe() {
      String rest =
          switch (difference.signum()) {
            case 0 -> "";
            case 1 ->
                ("; %s more was returned than the ledger shows: \"gateway run\" and"
                        + " \"gateway report\" record refunds, and \"gateway restore\" finds lost"
                        + " withdrawals")
                    .formatted(token.format(difference));
            default ->
                ("; that is %s more than expected: the ledger was restored, or this wallet"
                        + " was used manually")
                    .formatted(token.format(difference.negate()));
          };
      String left =
          circulating.signum() < 0
              ? "%s more returned than issued".formatted(token.format(circulating.negate()))
              : "%s in circulation".formatted(token.format(circulating));
      return "%s: %s issued, %s refunded, %s withdrawn, %s%s"
          .formatted(
              token.symbol(),
              token.format(recorded.issued()),
              token.format(recorded.returned()),
              token.format(withdrawn),
              left,
              rest);
    }
  }

  static BalanceComparison read(
      Committee committee, PublicKey account, MeshAccountReader reader, PrimaryLedger ledger)
      throws IOException, LedgerException, NotPaidException, CommandFailure {
    List<Turnover> all = ledger.turnover(Long.MIN_VALUE, Long.MAX_VALUE);
    QueryOutcome.Answered known = reader.query(account);
    List<Turnover> own = ledger.turnoverOf(Address.format(account));
    List<OfToken> tokens = new ArrayList<>();
    for (Token token : committee.tokens()) {
      Turnover recorded = of(own, token);
      BigInteger circulating = known.balance(token.id()).negate();
      BigInteger missing = recorded.circulating().subtract(circulating);
      // The payer delivers the receipt to the authorities first; "gateway run" checks this only
      // later.
      BigInteger untold = WithdrawalRebuild.unacknowledgedUnits(ledger, account, token);
      BigInteger settledByPayers = missing.min(untold).max(BigInteger.ZERO);
      BigInteger difference = missing.subtract(settledByPayers);
      tokens.add(
          new OfToken(
              token,
              of(all, token).owed(),
              recorded,
              recorded.withdrawn().add(settledByPayers),
              circulating,
              difference,
              lostWithdrawals(reader, account, token, recorded, difference)));
    }
    return new BalanceComparison(tokens);
  }

  boolean isConsistent() {
    return tokens.stream()
        .allMatch(each -> each.difference.signum() >= 0 && each.lost.signum() <= 0);
  }

  /**
   * The part of a surplus on the gateway's account that no refund explains. It is zero if the
   * authorities no longer have all refunds.
   */
  private static BigInteger lostWithdrawals(
      MeshAccountReader reader,
      PublicKey account,
      Token token,
      Turnover recorded,
      BigInteger surplus)
      throws IOException {
    BigInteger refunds = surplus.signum() > 0 ? reader.received(account, token.id()) : null;
    return refunds == null
        ? BigInteger.ZERO
        : surplus.subtract(refunds.subtract(recorded.returned()).max(BigInteger.ZERO));
  }

  private static Turnover of(List<Turnover> all, Token token) {
    return all.stream()
        .filter(each -> each.token().equals(token.symbol()))
        .findFirst()
        .orElse(Turnover.none(token.symbol()));
  }
}

package io.meshpay.gateway.report;

import io.meshpay.gateway.ledger.PeriodClosing;
import io.meshpay.gateway.ledger.Turnover;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Checks the end-of-day report for inconsistent totals and incomplete data, and describes each
 * finding.
 */
public record DiscrepancyChecker(Committee committee) {

  /** Checks that a token's postings match its ledger entries; returns an empty list if they do. */
  public List<String> checkLedger(Token token, PeriodClosing closing) {
    int sign = closing.unexplained().signum();
    return sign == 0
        ? List.of()
        : List.of(
            ("%s: the ledger's postings show %s %s in circulation than its entries"
                    + " account for; the ledger was edited manually, so compare it with a backup")
                .formatted(
                    token.symbol(),
                    token.format(closing.unexplained().abs()),
                    sign > 0 ? "more" : "less"));
  }

  /**
   * Checks that the ledger contains everything that a gateway has issued; returns an empty list if
   * it does.
   *
   * @param booked the gateway's totals in the ledger
   * @param circulating the amount in circulation according to the authorities
   */
  public List<String> checkGateway(Token token, List<Turnover> booked, BigInteger circulating) {
    BigInteger known =
        booked.stream()
            .filter(each -> each.token().equals(token.symbol()))
            .map(Turnover::circulating)
            .findFirst()
            .orElse(BigInteger.ZERO);
    BigInteger more = circulating.subtract(known);
    return more.signum() <= 0
        ? List.of()
        : List.of(
            ("%s: this gateway has %s more in circulation than the ledger shows; its"
                    + " wallet was used manually")
                .formatted(token.symbol(), token.format(more)));
  }

  /**
   * Reports the payees whose takings may be incomplete, because too few authorities supplied their
   * history.
   */
  public List<String> checkTakings(List<Takings> takings) {
    List<String> findings = new ArrayList<>();
    TreeMap<String, List<String>> bySources = new TreeMap<>();
    for (Takings each : takings) {
      if (committee.power(each.authorities()::contains) <= committee.faultyMax()) {
        bySources
            .computeIfAbsent(names(each.authorities()), _ -> new ArrayList<>())
            .add(each.payee().name());
      }
    }
    bySources.forEach((sources, payees) ->
        findings.add(
            sources.isEmpty()
                ? ("No authority returned the complete payment history of %s, so"
                        + " payments may be missing; check the network and run the report"
                        + " again")
                    .formatted(String.join(", ", payees))
                : ("The payments to %s were reported only by %s, which could omit"
                        + " some; run the report again when other authorities are reachable")
                    .formatted(String.join(", ", payees), sources)));
    return findings;
  }

  /**
   * Reports payments that some authorities are missing. They are counted anyway, because each has a
   * valid certificate.
   */
  public List<String> differences(List<Takings> takings) {
    List<String> differences = new ArrayList<>();
    for (Takings each : takings) {
      each.missingCounts()
          .forEach((authority, payments) ->
              differences.add(
                  ("%s is missing %d of the payments of %s that another authority"
                          + " has; they are counted")
                      .formatted(names(List.of(authority)), payments, each.payee().name())));
    }
    return differences;
  }

  private String names(List<Integer> authorities) {
    return String.join(
        ", ",
        authorities.stream().map(each -> committee.members().get(each).name()).sorted().toList());
  }
}

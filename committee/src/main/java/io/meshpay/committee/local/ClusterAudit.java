package io.meshpay.committee.local;

import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.node.http.StatusClient;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.OpeningBalance;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.message.Balance;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Checks that the authorities of an idle local committee agree and that no money was created or
 * lost. All authorities must have the same state digest, and at each authority the balances must
 * add up to the genesis supply.
 *
 * @param authorities the findings for each running authority
 * @param ended descriptions of the authorities that have exited
 * @param supply the token's total supply
 */
public record ClusterAudit(
    List<AuthorityTotals> authorities, List<String> ended, BigInteger supply) {
  private static final long CONVERGENCE_TIMEOUT_MILLIS = 30_000;
  private static final long POLL_MILLIS = 100;
  private static final String UNKNOWN = "unknown";

  /**
   * The state of one authority.
   *
   * @param transport its network transport
   * @param stateDigest the digest of all state determined by certificates
   * @param accounts the number of accounts that it stores
   * @param executions the number of payments that it has executed
   * @param balances the sum of all balances and locked amounts, read account by account; a credit
   *     does not change it, because the gateway's balance falls by the same amount
   * @param inWallets the same sum without gateway accounts
   * @param locked the amount locked by pending withdrawals
   * @param accountsRead the number of accounts read
   */
  public record AuthorityTotals(
      String name,
      String transport,
      String stateDigest,
      long accounts,
      long executions,
      BigInteger balances,
      BigInteger inWallets,
      BigInteger locked,
      long accountsRead) {
    /**
     * Returns whether the balances add up to the supply and the authority stores no other accounts.
     */
    public boolean isConserved(BigInteger supply) {
      return balances.equals(supply) && accounts == accountsRead;
    }
  }

  /** Returns whether all authorities have reported the same state. */
  public boolean areDigestsEqual() {
    List<String> digests =
        authorities.stream().map(AuthorityTotals::stateDigest).distinct().toList();
    return digests.size() == 1 && !digests.contains(UNKNOWN);
  }

  /** Returns whether the supply is conserved at every authority. */
  public boolean isConserved() {
    return authorities.stream().allMatch(finding -> finding.isConserved(supply));
  }

  /** Describes each failed check. */
  public List<String> differences() {
    List<String> differences = new ArrayList<>(ended);
    if (!areDigestsEqual()) {
      differences.add(
          authorities.stream()
              .map(finding -> finding.name() + " " + finding.stateDigest())
              .collect(Collectors.joining(", ", "the authorities' states differ: ", "")));
    }
    for (AuthorityTotals finding : authorities) {
      if (!finding.isConserved(supply)) {
        differences.add(
            "%s holds %s in %,d of its %,d accounts, but the genesis supply is %s"
                .formatted(
                    finding.name(),
                    finding.balances(),
                    finding.accountsRead(),
                    finding.accounts(),
                    supply));
      }
    }
    return differences;
  }

  /**
   * Waits up to 30 seconds for the state digests to converge, then reads every account.
   *
   * @param others accounts that are not in the genesis file
   */
  static ClusterAudit of(
      Committee committee,
      @Nullable MeshKeys meshKeys,
      Genesis genesis,
      Collection<PublicKey> others,
      int token,
      List<AuthorityProcess> processes,
      Progress progress)
      throws IOException, InterruptedException {
    awaitEqualDigests(processes, progress);
    List<PublicKey> accounts =
        Stream.of(
                genesis.balances().stream().map(OpeningBalance::account),
                others.stream(),
                committee.issuers().stream())
            .flatMap(each -> each)
            .distinct()
            .toList();
    List<AuthorityTotals> findings = new ArrayList<>();
    List<String> ended = new ArrayList<>();
    List<String> members = new ArrayList<>();
    for (AuthorityProcess process : processes) {
      // A cluster is audited through its first machine, which has the member's endpoint.
      boolean isFirst = !members.contains(process.authority().member());
      if (isFirst) {
        members.add(process.authority().member());
      }
      if (!process.isAlive()) {
        ended.add(process.exitDescription());
      }
      if (!isFirst || !process.isAlive()) {
        continue;
      }
      int i = members.size() - 1;
      AuthorityMember member = committee.members().get(i);
      JsonNode status = process.http().status(StatusClient.UNDER_LOAD_TIMEOUT);
      Holdings holdings = read(committee, meshKeys, i, accounts, token, progress);
      findings.add(
          new AuthorityTotals(
              member.name(),
              status.path("transport").asString(UNKNOWN),
              status.path("stateDigest").asString(UNKNOWN),
              status.path("accounts").asLong(-1),
              status.path("executions").asLong(-1),
              holdings.balances,
              holdings.inWallets,
              holdings.locked,
              accounts.size()));
    }
    return new ClusterAudit(
        List.copyOf(findings), List.copyOf(ended), BigInteger.valueOf(genesis.supply(token)));
  }

  private static Holdings read(
      Committee committee,
      @Nullable MeshKeys meshKeys,
      int authority,
      List<PublicKey> accounts,
      int token,
      Progress progress)
      throws IOException {
    Holdings holdings = new Holdings();
    int done = 0;
    progress.start();
    try (AccountReader reader = new AccountReader(committee, meshKeys, authority)) {
      for (PublicKey account : accounts) {
        boolean isGateway = committee.issuers().contains(account);
        for (Balance balance : reader.read(account).balances()) {
          if (balance.token() == token) {
            holdings.add(balance, isGateway);
          }
        }
        progress.update("reading accounts", ++done, accounts.size());
      }
    }
    progress.clear();
    return holdings;
  }

  /** Running totals over accounts. */
  private static final class Holdings {
    BigInteger balances = BigInteger.ZERO;
    BigInteger inWallets = BigInteger.ZERO;
    BigInteger locked = BigInteger.ZERO;

    void add(Balance balance, boolean isGateway) {
      BigInteger total = balance.balance().add(balance.locked());
      balances = balances.add(total);
      locked = locked.add(balance.locked());
      if (!isGateway) {
        inWallets = inWallets.add(total);
      }
    }
  }

  private static void awaitEqualDigests(List<AuthorityProcess> processes, Progress progress)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CONVERGENCE_TIMEOUT_MILLIS);
    progress.start();
    while (distinctDigests(processes) > 1 && System.nanoTime() - deadline < 0) {
      progress.update("waiting for all authorities to be in sync");
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    progress.clear();
  }

  private static long distinctDigests(List<AuthorityProcess> processes)
      throws IOException, InterruptedException {
    List<String> digests = new ArrayList<>();
    for (AuthorityProcess process : processes) {
      if (process.isAlive()) {
        digests.add(
            process
                .http()
                .status(StatusClient.UNDER_LOAD_TIMEOUT)
                .path("stateDigest")
                .asString(process.name()));
      }
    }
    return digests.stream().distinct().count();
  }
}

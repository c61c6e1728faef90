package io.meshpay.gateway.credit;

import io.meshpay.client.NotPaidException;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.LostCreditRepository;
import io.meshpay.gateway.ledger.LostCreditRepository.Circulation;
import io.meshpay.gateway.ledger.LostCreditRepository.LostCredit;
import java.io.IOException;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/**
 * Closes a credit whose certificate is lost. A gateway's signed balance is the negative of what it
 * has in circulation, so it often shows that the credit was paid. It never proves the opposite,
 * because the ledger may also lack a withdrawal or a redemption of the same amount. The operator
 * must then ask the payee.
 */
public record LostCreditResolver(LostCreditRepository credits, Mesh mesh) {
  /** Reads a gateway's account from a quorum. */
  @FunctionalInterface
  public interface Mesh {
    Account query(String gateway, String token) throws IOException, NotPaidException;
  }

  /** A gateway's account, with its balance in one token. */
  public record Account(long nextSequenceNumber, BigInteger balance) {}

  /**
   * How a lost credit was closed.
   *
   * @param isProven whether the signed balance has decided, and not the operator
   */
  public record Resolution(LostCredit lost, boolean wasReceived, boolean isProven) {}

  /**
   * Closes a credit, or refuses and changes nothing.
   *
   * @param statement whether the payee has received it; null if the operator does not say
   */
  public Resolution close(long id, @Nullable Boolean statement, String caller, long nowMillis)
      throws LedgerException, NotPaidException, IOException {
    LostCredit lost =
        credits.all().stream()
            .filter(each -> each.id() == id)
            .findFirst()
            .orElseThrow(() -> notLost(id));
    boolean isProven = isProvenPaid(lost);
    if (!isProven && statement == null) {
      throw new NotPaidException(
          "UNDECIDED",
          "the gateway's balance does not prove that credit %d was paid. Ask the holder of %s, and add --received or --not-received"
              .formatted(id, lost.credit().account()));
    }
    if (isProven && Boolean.FALSE.equals(statement)) {
      throw new NotPaidException(
          "CONTRADICTED",
          "the gateway's signed balance shows that credit %d was paid; repeat the command without that option"
              .formatted(id));
    }
    boolean wasReceived = isProven || Boolean.TRUE.equals(statement);
    if (!credits.close(lost, wasReceived, caller, nowMillis)) {
      throw notLost(id);
    }
    return new Resolution(lost, wasReceived, isProven);
  }

  private static NotPaidException notLost(long id) {
    return new NotPaidException(
        "NOT_LOST",
        "credit %d is closed already, or its certificate is not lost; \"meshpay gateway status\" lists those that you can close"
            .formatted(id));
  }

  private boolean isProvenPaid(LostCredit lost)
      throws LedgerException, NotPaidException, IOException {
    String token = lost.credit().token();
    Circulation recorded = credits.circulation(lost.gateway(), token);
    Account account = mesh.query(lost.gateway(), token);
    if (account.nextSequenceNumber() <= lost.number()) {
      throw new NotPaidException(
          NotPaidException.OUTCOME_UNKNOWN,
          "the order of credit %d can still be executed; try again when all authorities are in sync"
              .formatted(lost.id()));
    }
    if (recorded.unacknowledged() > 0
        || !recorded.equals(credits.circulation(lost.gateway(), token))) {
      return false;
    }
    BigInteger unexplained = account.balance().negate().subtract(recorded.units());
    // Another order without a certificate may have paid the same amount.
    return recorded.undecided() == 1
        && unexplained.equals(BigInteger.valueOf(lost.credit().amount()));
  }
}

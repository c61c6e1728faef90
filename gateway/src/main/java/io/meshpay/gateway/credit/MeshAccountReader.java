package io.meshpay.gateway.credit;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.history.HistoryPager;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.withdrawal.MeshReceipts;
import io.meshpay.gateway.withdrawal.WithdrawalReconciler;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Queries the authorities for account state and payment history, to verify or rebuild a gateway's
 * ledger.
 */
public record MeshAccountReader(ClientCalls calls) {
  /** Returns the newest known committee. It may change during any query. */
  public Committee committee() {
    return calls.committee();
  }

  /** Returns whether the newest known committee has revoked a gateway. */
  public boolean isRevoked(GatewayMember gateway) {
    Committee committee = committee();
    return committee.isRetired(committee.issuers().indexOf(gateway.key()));
  }

  /** Returns what compares these withdrawals' receipts with those on the mesh. */
  public WithdrawalReconciler reconciler(WithdrawalRepository withdrawals) {
    return new WithdrawalReconciler(calls::committee, withdrawals, MeshReceipts.of(calls));
  }

  /** Returns the state of an account according to a quorum. */
  public QueryOutcome.Answered query(PublicKey account) throws IOException, NotPaidException {
    return switch (calls.query(account)) {
      case QueryOutcome.Answered answered -> answered;
      case QueryOutcome.NoQuorum none ->
          throw new NotPaidException(
              NotPaidException.NO_QUORUM,
              ("only %d of the required voting power of %d responded; check the" + " network")
                  .formatted(none.answeredPower(), none.quorum()));
    };
  }

  /**
   * Fetches verified certificates by sequence number. An authority can omit some, so each is
   * queried in turn until all are found. The result omits those that no authority supplied.
   */
  Map<Long, Certificate> sent(PublicKey account, Set<Long> numbers) throws IOException {
    Map<Long, Certificate> found = new HashMap<>();
    for (int authority = 0;
        authority < committee().members().size() && found.size() < numbers.size();
        authority++) {
      var _ =
          readSent(
              account,
              authority,
              certificate -> {
                if (numbers.contains(certificate.order().sequenceNumber())) {
                  found.put(certificate.order().sequenceNumber(), certificate);
                }
                return found.size() < numbers.size();
              });
    }
    return found;
  }

  /**
   * Reads the certificates that an account has sent from one authority, newest first.
   *
   * @param reader returns whether to continue
   * @return false if the authority does not respond
   */
  boolean readSent(PublicKey account, int authority, Predicate<Certificate> reader)
      throws IOException {
    return read(account, HistoryRoles.SENT, authority, reader) != ReadResult.SILENT;
  }

  /**
   * Returns the total of a token that an account has received by transfers, according to a quorum.
   *
   * @return null unless a quorum has the account's whole history
   */
  public @Nullable BigInteger received(PublicKey account, int token) throws IOException {
    Set<TransferOrder> transfers = new HashSet<>();
    return readReceived(account, transfers)
        ? transfers.stream()
            .filter(each -> each.token() == token)
            .map(each -> BigInteger.valueOf(each.amount()))
            .reduce(BigInteger.ZERO, BigInteger::add)
        : null;
  }

  /**
   * Collects the transfers that an account has received from other accounts.
   *
   * @return whether a quorum has the account's whole history
   */
  boolean readReceived(PublicKey account, Set<TransferOrder> transfers) throws IOException {
    Committee committee = committee();
    long completePower = 0;
    for (int authority = 0;
        authority < committee.members().size() && completePower < committee.quorum();
        authority++) {
      ReadResult reading =
          read(
              account,
              HistoryRoles.RECEIVED,
              authority,
              certificate -> {
                if (certificate.order() instanceof TransferOrder order
                    && !order.payer().equals(account)) {
                  transfers.add(order);
                }
                return true;
              });
      if (committee().epoch() != committee.epoch()) {
        return readReceived(account, transfers); // The quorum must be one of a single epoch.
      }
      completePower +=
          reading == ReadResult.COMPLETE ? committee.members().get(authority).votingPower() : 0;
    }
    return completePower >= committee.quorum();
  }

  private enum ReadResult {
    COMPLETE,
    PARTIAL,
    SILENT
  }

  private ReadResult read(
      PublicKey account, HistoryRoles roles, int authority, Predicate<Certificate> reader)
      throws IOException {
    HistoryPager pager =
        new HistoryPager(
            calls::history,
            new HistoryQuestion(account, roles, authority, 0, HistoryQuestion.PAYMENTS_MAX));
    while (pager.next() instanceof HistoryOutcome.Answered page) {
      for (ExecutedPayment payment : page.payments()) {
        if (!reader.test(payment.certificate())) {
          return ReadResult.PARTIAL;
        }
      }
      if (page.lacksOlder() || page.nextBeforePosition() == 0) {
        return page.lacksOlder() ? ReadResult.PARTIAL : ReadResult.COMPLETE;
      }
    }
    return pager.silentAuthorities().contains(authority) ? ReadResult.SILENT : ReadResult.PARTIAL;
  }
}

package io.meshpay.client.net;

import io.meshpay.client.flow.AnswerCheck;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.Digest;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds out which authorities a wallet can reach, by sending an account query over the route that a
 * wallet would use. A query normally stops once a quorum has responded. To hear from every
 * authority, this class records each validly signed response but reports it to the client as
 * invalid.
 */
public final class ReachabilityProbe implements AnswerCheck, QueryListener {
  private final AnswerCheck check;
  private final int members;
  private final Set<Integer> responded = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> done = new CompletableFuture<>();

  private ReachabilityProbe(Committee committee) {
    check = AnswerCheck.of(committee);
    members = committee.members().size();
  }

  /** Returns the indexes of the authorities that respond before the deadline. */
  public static Set<Integer> probe(
      Committee committee, ClientOptions options, FlowSettings settings)
      throws NoTransportException {
    ReachabilityProbe call = new ReachabilityProbe(committee);
    try (CommitteeClient client = CommitteeClient.open(committee, options, call)) {
      client.query(committee.members().getFirst().key(), settings, call);
      call.done.join();
    }
    return Set.copyOf(call.responded);
  }

  @Override
  public boolean isAccountInfo(byte[] document, SignedLeaf seal) {
    if (check.isAccountInfo(document, seal)
        && responded.add(seal.authority())
        && responded.size() == members) {
      done.complete(true);
    }
    return false;
  }

  /** The result refers to the given committee, so the responses of a later one do not count. */
  @Override
  public AnswerCheck forCommittee(Committee next) {
    return this;
  }

  @Override
  public void onOutcome(QueryOutcome outcome) {
    done.complete(true);
  }

  @Override
  public void onFailed(Exception cause) {
    done.completeExceptionally(cause);
  }

  @Override
  public boolean isVote(Digest orderDigest, SignedLeaf vote) {
    return false;
  }

  @Override
  public boolean isAcknowledgement(Digest orderDigest, SignedLeaf acknowledgement) {
    return false;
  }

  @Override
  public boolean isSigned(Order order) {
    return false;
  }

  @Override
  public boolean isCertificate(Certificate certificate) {
    return false;
  }
}

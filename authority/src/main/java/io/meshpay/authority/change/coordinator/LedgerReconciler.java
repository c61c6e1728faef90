package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.codec.VotingPower;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.Command;
import io.meshpay.core.change.opening.PendingList;
import io.meshpay.core.change.opening.Report;
import io.meshpay.core.change.opening.ReportQuorum;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.state.epoch.Amendment;
import io.meshpay.state.epoch.EpochState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Brings the stopped members to one state, and collects their reports.
 *
 * <p>In each round the coordinator downloads the reported states, fetches the certificates and
 * receipts by which they differ, and sends the same collection to every member. The collection is
 * fixed before it is sent, so a Byzantine member cannot keep honest ones apart by revealing hidden
 * certificates one by one. Every wait for more than a quorum is limited, and the limits double from
 * round to round until they suffice for the slowest honest member.
 */
final class LedgerReconciler {
  /** How long a first round waits for members beyond a quorum. */
  private static final long PATIENCE_MICROS = 150_000;

  /** How long a first round fetches certificates. */
  private static final long FETCH_MICROS = 1_000_000;

  /** By how much a first round lets a blob exceed twice the length that honest members report. */
  private static final long SLACK_BYTES = 1024 * 1024;

  private static final int DOUBLINGS_MAX = 10;

  /** From this round on, a single member's claim suffices to mark a withdrawal as contested. */
  private static final int SINGLE_CLAIM_ROUND = 2;

  /** The reports of a quorum, and the state that they name. */
  record Agreement(ReportQuorum reports, EpochState state) {}

  private final BallotSession session;
  private final BallotHistory history;
  private final ChangeListener listener;
  private final Committee base;
  private final ReportedBlobs<EpochState> states;
  private final ReportedBlobs<PendingList> pendingLists;
  private final ReceiptPool receipts;
  private final Map<Integer, Report> reports = new TreeMap<>();
  private int round;

  LedgerReconciler(BallotSession session, BallotHistory history, ChangeListener listener) {
    this.session = session;
    this.history = history;
    this.listener = listener;
    base = session.signatures().committee();
    states = new ReportedBlobs<>(session, Report::state, EpochState::parse, EpochState.BYTES_MAX);
    pendingLists =
        new ReportedBlobs<>(session, Report::pending, PendingList::parse, Command.BYTES_MAX);
    receipts = new ReceiptPool(session.signatures());
  }

  Agreement run() throws BallotSession.EndedException, InterruptedException {
    listener.onProgress(ChangeStep.RECONCILING, "collecting the reports of the stopped members");
    IntFunction<List<Message.Request>> missing = _ -> List.of();
    for (; ; round++) {
      collectReports(missing);
      List<Report> agreeing = agreeingReports();
      // A member that ends with another state cannot serve this epoch's history, so even a minority
      // gets one round.
      if (!agreeing.isEmpty() && (round > 0 || agreeing.size() == reports.size())) {
        Agreement agreement = download(agreeing);
        if (agreement != null) {
          return agreement;
        }
      }
      history.setObstacle(
          "the ledgers of %s could not be brought in sync; see their logs"
              .formatted(session.names(reports::containsKey)));
      missing = findMissing();
    }
  }

  private long scaled(long value) {
    return value << Math.min(round, DOUBLINGS_MAX);
  }

  private void collectReports(IntFunction<List<Message.Request>> missing)
      throws BallotSession.EndedException, InterruptedException {
    long startMicros = session.requests().nowMicros();
    List<Amendment> amendments = receipts.amendments();
    reports.clear();
    session.broadcast(
        index -> new Command.Reconcile(missing.apply(index), amendments).toBytes(),
        (index, answer) -> {
          if (answer instanceof Answer.Reported(Report report)
              && report.authority() == index
              && report.isGenuine(session.signatures())) {
            reports.put(index, report);
          }
        });
    session.awaitQuorum(reports::containsKey, "report their state");
    awaitStragglers(
        () ->
            session.promised().stream().allMatch(reports::containsKey)
                && (reports.size() == base.members().size()
                    || round == 0
                    || !agreeingReports().isEmpty()),
        startMicros);
    states.retain(reports.values());
    pendingLists.retain(reports.values());
  }

  /** Waits for the other members for as long as the quorum took. */
  private void awaitStragglers(BooleanSupplier isComplete, long startMicros)
      throws BallotSession.EndedException, InterruptedException {
    long elapsedMicros = session.requests().nowMicros() - startMicros;
    var _ = session.await(isComplete, Math.max(scaled(PATIENCE_MICROS), elapsedMicros));
  }

  /** Returns the reports that name the state of a quorum, or an empty list. */
  private List<Report> agreeingReports() {
    for (Report candidate : reports.values()) {
      List<Report> same =
          reports.values().stream().filter(each -> each.state().equals(candidate.state())).toList();
      if (isQuorum(same, _ -> true)) {
        return same;
      }
    }
    return List.of();
  }

  private boolean isQuorum(List<Report> candidates, Predicate<Report> isCounted) {
    long power = 0;
    for (Report report : candidates) {
      power += isCounted.test(report) ? base.members().get(report.authority()).votingPower() : 0;
    }
    return power >= base.quorum();
  }

  /** Downloads the agreed state and the pending lists, or returns null if too few arrive. */
  private @Nullable Agreement download(List<Report> agreeing)
      throws BallotSession.EndedException, InterruptedException {
    states.retain(agreeing);
    states.fetch(agreeing, scaled(SLACK_BYTES));
    pendingLists.fetch(agreeing, scaled(SLACK_BYTES));
    Predicate<Report> isUsable = each -> states.of(each) != null && pendingLists.of(each) != null;
    if (session.await(
        () -> (states.isIdle() && pendingLists.isIdle()) || isQuorum(agreeing, isUsable),
        downloadMicros(agreeing))) {
      var _ = session.await(pendingLists::isIdle, scaled(PATIENCE_MICROS));
    }
    if (!isQuorum(agreeing, isUsable)) {
      return null;
    }
    List<ReportQuorum.Entry> entries =
        agreeing.stream()
            .filter(isUsable)
            .map(
                each -> new ReportQuorum.Entry(each, Objects.requireNonNull(pendingLists.of(each))))
            .toList();
    return new Agreement(
        new ReportQuorum(entries), Objects.requireNonNull(states.of(agreeing.getFirst())));
  }

  /** Allows 2 MB/s for the usual state. Unfinished downloads continue during the next round. */
  private long downloadMicros(List<Report> wanted) {
    Map<Integer, Long> lengths = new TreeMap<>();
    wanted.forEach(report -> lengths.put(report.authority(), (long) report.state().bytes()));
    return scaled(FETCH_MICROS + VotingPower.vouched(base, lengths) / 2);
  }

  /** Returns the messages to send to each member in the next round. */
  private IntFunction<List<Message.Request>> findMissing()
      throws BallotSession.EndedException, InterruptedException {
    Map<Integer, EpochState> known = downloadStates();
    CertificatePool certificates = new CertificatePool();
    CertificateCollector collector = new CertificateCollector(session, certificates);
    receipts.startRound(known, round >= SINGLE_CLAIM_ROUND);
    collector.start(known, receipts::add);
    receipts.finishRound(round);
    var _ = session.await(collector::isFinished, scaled(FETCH_MICROS));
    collector.cancel();
    listener.onProgress(
        ChangeStep.RECONCILING,
        "the ledgers differ; delivering %d certificates and %d receipts"
            .formatted(certificates.size(), receipts.size()));
    Map<Integer, List<Message.Request>> missing = new HashMap<>();
    known.forEach((index, state) -> missing.put(index, missingFrom(state, certificates)));
    List<Message.Request> everything = missingFrom(null, certificates);
    if (everything.isEmpty() && receipts.amendments().isEmpty()) {
      var _ = session.await(() -> false, scaled(PATIENCE_MICROS)); // No use in asking at once.
    }
    return index -> missing.getOrDefault(index, everything);
  }

  private Map<Integer, EpochState> downloadStates()
      throws BallotSession.EndedException, InterruptedException {
    long startMicros = session.requests().nowMicros();
    List<Report> all = List.copyOf(reports.values());
    states.fetch(all, scaled(SLACK_BYTES));
    if (session.await(
        () -> states.isIdle() || isQuorum(all, each -> states.of(each) != null),
        downloadMicros(all))) {
      awaitStragglers(states::isIdle, startMicros);
    }
    Map<Integer, EpochState> known = new TreeMap<>();
    for (Report report : all) {
      EpochState state = states.of(report);
      if (state != null) {
        known.put(report.authority(), state);
      }
    }
    return known;
  }

  /**
   * Returns what a member lacks, by sequence number. A withdrawal's receipt follows its
   * certificate.
   *
   * @param state null if the member's state is unknown
   */
  private List<Message.Request> missingFrom(
      @Nullable EpochState state, CertificatePool certificates) {
    Map<Long, List<Message.Request>> byNumber = new TreeMap<>();
    for (Certificate certificate : certificates.missingFrom(state)) {
      byNumber
          .computeIfAbsent(certificate.order().sequenceNumber(), _ -> new ArrayList<>())
          .add(new ConfirmationRequest(0, certificate));
    }
    for (Settlement receipt : receipts.missingFrom(state)) {
      byNumber.computeIfAbsent(receipt.sequenceNumber(), _ -> new ArrayList<>()).add(receipt);
    }
    return byNumber.values().stream().flatMap(List::stream).toList();
  }
}

package io.meshpay.authority.peer.sync;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.ExecutionsResponse;
import io.meshpay.protocol.message.ExecutionsResponse.Execution;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.value.PublicKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * One catch-up session with one peer. Requests the list of orders that the peer has executed since
 * the two authorities were last in sync, compares it with the local ledger, and passes the missing
 * orders to {@link CertificateFetcher}. The list arrives in pages; {@link JournalScan} chooses
 * which page to request next. The cost depends on how much is missing, not on the number of
 * accounts.
 *
 * <p>The peer may be Byzantine. Certificates are self-authenticating, so false claims can only
 * waste time. That time is bounded, because a request is abandoned after a few attempts.
 */
final class CatchUpSession {
  /**
   * The session's time limit, in retry timeouts. Another peer then gets a turn, because this one
   * may list orders that do not exist.
   */
  private static final int DURATION_IN_RETRIES = 5;

  private final PeerState peer;
  private final LocalState local;
  private final LongSupplier nowMicros;
  private final CatchUpRequests requests;
  private final JournalScan scan;
  private final CertificateFetcher fetcher;
  private final long startedMicros;
  private final long endMicros;

  private long pageId;
  private long pageEnd;
  private long pageDueAtMicros = PeerState.NEVER;
  private int pageAttempts;
  private boolean isComparing;
  private boolean pageHasMissing;
  private boolean isPageAbandoned;
  private boolean isEnded;

  CatchUpSession(
      PeerState peer,
      LocalState local,
      long retryMicros,
      LongSupplier nowMicros,
      CatchUpRequests requests) {
    this.peer = peer;
    this.local = local;
    this.nowMicros = nowMicros;
    this.requests = requests;
    startedMicros = nowMicros.getAsLong();
    endMicros = startedMicros + DURATION_IN_RETRIES * retryMicros;
    // Payments after the peer's last heartbeat arrive from clients as usual.
    scan =
        new JournalScan(
            peer.progress.scannedPosition() + 1, peer.journalPosition(), peer.mayHaveGap());
    fetcher = new CertificateFetcher(local, requests, this::finishPage, peer.progress);
  }

  void start() {
    requestPage();
  }

  /** Returns whether the session has completed or given up. */
  boolean isEnded() {
    return isEnded;
  }

  /** Returns whether everything that the peer listed and still serves was applied. */
  boolean isComplete() {
    return !isPageAbandoned && !fetcher.hasGivenUp();
  }

  /**
   * Returns whether the peer left requests unfulfilled and delivered nothing. Reaching the time
   * limit does not show that, because the local pipeline may have used up the time.
   */
  boolean hasPeerFailed() {
    return fetched() == 0 && (isPageAbandoned || (fetcher.hasGivenUp() && fetcher.hasTimedOut()));
  }

  long startedMicros() {
    return startedMicros;
  }

  /**
   * Returns whether the peer has listed everything that it had executed when the session started.
   */
  boolean hasReachedTarget() {
    return scan.hasReachedTarget();
  }

  /** Returns the number of missing certificates that were fetched and applied. */
  long fetched() {
    return fetcher.fetched();
  }

  /** Ends the session, and abandons what has not been fetched. */
  void end() {
    isEnded = true;
    fetcher.stop();
    if (scan.hasSearched() && fetched() == 0) {
      peer.onFruitlessSearch(scan.isInOrder());
    }
  }

  private void requestPage() {
    if (pageAttempts >= CatchUpRequests.ATTEMPTS_MAX) {
      isPageAbandoned = true;
      end();
      return;
    }
    pageId = requests.nextRequestId();
    isComparing = false;
    pageDueAtMicros = requests.deadlineMicros(pageAttempts++);
    requests.send(new ExecutionsRequest(pageId, scan.position()));
  }

  void onTime() {
    if (isEnded) {
      return;
    }
    long now = nowMicros.getAsLong();
    if (now >= endMicros) {
      end();
    } else if (pageDueAtMicros <= now) {
      requests.onTimeout();
      requestPage();
    } else {
      fetcher.onTime(now);
    }
  }

  long wakeAtMicros() {
    return Math.min(Math.min(endMicros, pageDueAtMicros), fetcher.wakeAtMicros());
  }

  /** Handles a response from the session's peer. */
  void onResponse(Message.Response response) {
    if (isEnded) {
      return;
    }
    if (response.requestId() != pageId) {
      fetcher.onResponse(response);
    } else if (!isComparing) {
      onPage(response);
    }
  }

  private void onPage(Message.Response response) {
    switch (response) {
      case ExecutionsResponse page when page.nextPosition() >= scan.position() -> {
        isComparing = true;
        // A retry would only queue behind this comparison. If the pipeline drops the comparison,
        // the session's time limit applies.
        pageDueAtMicros = PeerState.NEVER;
        compare(page);
      }
      case ErrorMessage refusal
          when refusal.code() == ErrorCode.HISTORY_UNAVAILABLE
              && refusal.detail() > scan.position() -> {
        // The peer has deleted the older part. Another peer may still have it.
        peer.progress.skipUnlisted();
        scan.skipTo(refusal.detail());
        pageAttempts = 0;
        requestPage();
      }
      default -> {} // The request is retried after its timeout.
    }
  }

  private void compare(ExecutionsResponse page) {
    Map<PublicKey, Long> listed = new LinkedHashMap<>();
    for (Execution execution : page.executions()) {
      listed.merge(execution.account(), execution.sequenceNumber(), Math::max);
    }
    local.progress(
        List.copyOf(listed.keySet()),
        found ->
            local.endedWithdrawals(
                page.executions().stream()
                    .distinct()
                    .filter(each -> !peer.progress.isCompared(each))
                    .toList(),
                ended -> {
                  if (!isEnded) {
                    fetch(missingCertificates(listed, found, ended), page.nextPosition());
                  }
                }));
  }

  private static List<MissingCertificates> missingCertificates(
      Map<PublicKey, Long> listed, List<LocalState.AccountProgress> found, List<Execution> ended) {
    Map<PublicKey, MissingCertificates> missingCertificates = new LinkedHashMap<>();
    int i = 0;
    for (Map.Entry<PublicKey, Long> account : listed.entrySet()) {
      LocalState.AccountProgress progress = found.get(i++);
      MissingCertificates missing =
          new MissingCertificates(
              account.getKey(), progress.nextSequenceNumber(), account.getValue());
      // A withdrawal is listed again when it has ended.
      missing.receiptOf = progress.openWithdrawal();
      missingCertificates.put(missing.account, missing);
    }
    for (Execution withdrawal : ended) {
      Objects.requireNonNull(missingCertificates.get(withdrawal.account()))
          .compareReceipt(withdrawal.sequenceNumber());
    }
    missingCertificates.values().forEach(MissingCertificates::selectNextReceipt);
    return missingCertificates.values().stream().filter(missing -> !missing.isComplete()).toList();
  }

  private void fetch(List<MissingCertificates> missingCertificates, long nextPosition) {
    pageEnd = nextPosition;
    pageHasMissing = missingCertificates.stream().anyMatch(MissingCertificates::isMissingListed);
    fetcher.fetch(missingCertificates);
  }

  /** Requests the next page, after the current one has been processed. */
  private void finishPage() {
    scan.advance(pageEnd, pageHasMissing);
    if (isComplete()) {
      peer.progress.advance(scan.readPosition());
    }
    if (scan.isFinished() || nowMicros.getAsLong() >= endMicros) {
      end();
    } else {
      pageAttempts = 0;
      requestPage();
    }
  }
}

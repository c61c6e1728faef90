package io.meshpay.authority.peer.sync;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.ExecutionsResponse.Execution;
import io.meshpay.protocol.message.HistoryResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.AccountView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Fetches missing certificates and receipts from one peer during catch-up, and executes them:
 * concurrently across accounts, and in sequence within each account.
 *
 * <p>Each account is advanced to its current sequence number at the peer, even if the peer's
 * journal page listed an earlier one. Until the account is fully caught up, this authority cannot
 * execute the payer's new certificates and falls further behind with each of them.
 */
final class CertificateFetcher {
  /**
   * The maximum number of accounts with a request in flight. Their requests fit in the peer's
   * reserve for a member, and their certificates in the default ring buffer.
   */
  static final int ACCOUNTS_MAX = 128;

  /** The maximum per request and account. On a radio link, usually only one fits in a response. */
  private static final int CERTIFICATES_MAX = 8;

  private final LocalState local;
  private final CatchUpRequests requests;
  private final Runnable onDone;
  private final CatchUpProgress progress;
  private final Map<PublicKey, MissingCertificates> missingByAccount = new LinkedHashMap<>();
  private final Queue<MissingCertificates> waiting = new ArrayDeque<>();
  private boolean hasGivenUp;
  private boolean hasTimedOut;
  private long fetched;

  /**
   * @param onDone runs whenever nothing is left to fetch
   * @param progress records compared receipts and history that the peer has deleted
   */
  CertificateFetcher(
      LocalState local, CatchUpRequests requests, Runnable onDone, CatchUpProgress progress) {
    this.local = local;
    this.requests = requests;
    this.onDone = onDone;
    this.progress = progress;
  }

  /** Starts fetching for these accounts. No other fetch may be in progress. */
  void fetch(List<MissingCertificates> wanted) {
    waiting.addAll(wanted);
    startWaiting();
  }

  private void startWaiting() {
    if (missingByAccount.isEmpty() && waiting.isEmpty()) {
      onDone.run();
      return;
    }
    while (missingByAccount.size() < ACCOUNTS_MAX && !waiting.isEmpty()) {
      MissingCertificates missing = waiting.remove();
      missingByAccount.put(missing.account, missing);
      requestNext(missing);
    }
  }

  /** Abandons the remaining accounts and ignores further responses. */
  void stop() {
    hasGivenUp |= !missingByAccount.isEmpty();
    missingByAccount.clear();
    waiting.clear();
  }

  /** Returns whether any account was abandoned. */
  boolean hasGivenUp() {
    return hasGivenUp;
  }

  /** Returns whether a request timed out while none of its certificates was being executed. */
  boolean hasTimedOut() {
    return hasTimedOut;
  }

  /** Returns the number of certificates and receipts applied. */
  long fetched() {
    return fetched;
  }

  void onTime(long nowMicros) {
    for (MissingCertificates missing : List.copyOf(missingByAccount.values())) {
      if (missing.sendAtMicros <= nowMicros) {
        if (missing.executing == 0) {
          hasTimedOut = true;
          requests.onTimeout();
        }
        requestNext(missing);
      }
    }
  }

  long wakeAtMicros() {
    long earliest = PeerState.NEVER;
    for (MissingCertificates missing : missingByAccount.values()) {
      earliest = Math.min(earliest, missing.sendAtMicros);
    }
    return earliest;
  }

  void onResponse(Message.Response response) {
    for (MissingCertificates missing : missingByAccount.values()) {
      if (missing.requestId == response.requestId()) {
        if (missing.thawed != null && missing.isCaughtUp()) {
          onThawedTransfers(missing, missing.thawed, response);
        } else if (missing.receiptOf == AccountView.NONE) {
          onCertificates(missing, response);
        } else {
          onReceipt(missing, response);
        }
        return;
      }
    }
  }

  private void requestNext(MissingCertificates missing) {
    if (missing.thawed != null && missing.isCaughtUp()) {
      requestThawedTransfers(missing, missing.thawed);
      return;
    }
    if (missing.attempts > 0 && missing.hasAllListed()) {
      skipUnlisted(missing);
      return;
    }
    if (missing.attempts >= CatchUpRequests.ATTEMPTS_MAX) {
      hasGivenUp = true;
      remove(missing);
      return;
    }
    missing.requestId = requests.nextRequestId();
    missing.executing = 0;
    missing.sendAtMicros = requests.deadlineMicros(missing.attempts++);
    if (missing.receiptOf != AccountView.NONE) {
      requests.send(new SettlementRequest(missing.requestId, missing.account, missing.receiptOf));
      return;
    }
    int certificatesMax = (int) Math.min(CERTIFICATES_MAX, missing.last - missing.next + 1);
    requests.send(
        new SyncRequest(missing.requestId, missing.account, missing.next, certificatesMax));
  }

  private void requestThawedTransfers(MissingCertificates missing, ThawedTransferSearch search) {
    if (search.isEnded() || missing.attempts > 0) {
      remove(missing);
      return;
    }
    missing.requestId = requests.nextRequestId();
    missing.sendAtMicros = requests.deadlineMicros(missing.attempts++);
    requests.send(search.nextRequest(missing.requestId));
  }

  private void onThawedTransfers(
      MissingCertificates missing, ThawedTransferSearch search, Message.Response response) {
    if (response instanceof HistoryResponse page) {
      search.accept(page).forEach(certificate -> local.executeFetched(certificate, _ -> {}));
      missing.attempts = 0;
    } else if (!(response instanceof ErrorMessage)) {
      return; // A duplicate of the last SYNC_RESPONSE.
    }
    requestThawedTransfers(missing, search);
  }

  private void onReceipt(MissingCertificates missing, Message.Response response) {
    long number = missing.receiptOf;
    if (response instanceof SettlementResponse given
        && given.receipt().account().equals(missing.account)
        && given.receipt().sequenceNumber() == number) {
      local.settle(
          given.receipt(),
          taken -> {
            // A receipt that the pipeline refused is requested again when the timer expires.
            if (missing.receiptOf == number && isActive(missing) && isApplied(taken)) {
              fetched += missing.isComparing ? 0 : 1;
              missing.attempts = 0;
              finishReceipt(missing);
            }
          });
    } else if (isRefusal(response, ErrorCode.HISTORY_UNAVAILABLE)) {
      if (!missing.isComparing) {
        missing.deletedReceipt = number;
        progress.skipNeeded();
      }
      finishReceipt(missing);
    } else if (response instanceof ErrorMessage refusal && isFinal(refusal)) {
      finishReceipt(missing);
    }
  }

  /**
   * Returns whether a refusal is final. If the withdrawal ends later, the peer's journal lists it
   * again. Other errors are transient.
   */
  boolean isFinal(ErrorMessage receiptRefusal) {
    return receiptRefusal.code() == ErrorCode.NOT_ENDED;
  }

  /** The ledger resolves a contradicting receipt by precedence, but never acknowledges it. */
  private static boolean isApplied(Message.Response taken) {
    return taken instanceof ConfirmationResponse
        || (taken instanceof ErrorMessage refusal
            && refusal.code() == ErrorCode.UNKNOWN_WITHDRAWAL
            && refusal.detail() == Settlement.CONTRADICTED);
  }

  private static boolean isRefusal(Message.Response response, ErrorCode code) {
    return response instanceof ErrorMessage refusal && refusal.code() == code;
  }

  private void finishReceipt(MissingCertificates missing) {
    if (missing.isComparing) {
      progress.markCompared(new Execution(missing.account, missing.receiptOf));
    }
    if (missing.withdrawn == missing.receiptOf) {
      missing.withdrawn = AccountView.NONE;
    }
    missing.receiptOf = AccountView.NONE;
    missing.isComparing = false;
    advance(missing);
  }

  private void advance(MissingCertificates missing) {
    missing.selectNextReceipt();
    if (missing.isComplete()) {
      remove(missing);
    } else {
      requestNext(missing);
    }
  }

  /**
   * Stops fetching beyond the listed orders: the peer may not have indexed them yet, or may be
   * Byzantine.
   */
  private void skipUnlisted(MissingCertificates missing) {
    missing.skipUnlisted();
    missing.attempts = 0;
    advance(missing);
  }

  /** Returns false for an abandoned entry, even if the same account is on the next page. */
  private boolean isActive(MissingCertificates missing) {
    return missing.equals(missingByAccount.get(missing.account));
  }

  private void remove(MissingCertificates missing) {
    missingByAccount.remove(missing.account);
    startWaiting();
  }

  /**
   * Skips an account whose certificate the peer has deleted. Its later certificates are useless,
   * because they execute in sequence.
   */
  private void skipDeleted(MissingCertificates missing) {
    if (missing.isMissingListed()) {
      progress.skipNeeded();
      remove(missing);
    } else {
      skipUnlisted(missing);
    }
  }

  private void onCertificates(MissingCertificates missing, Message.Response response) {
    if (missing.executing > 0) {
      return;
    }
    if (!(response instanceof SyncResponse given)) {
      if (isRefusal(response, ErrorCode.HISTORY_UNAVAILABLE)) {
        skipDeleted(missing);
      }
      return;
    }
    List<Certificate> inSequence = new ArrayList<>();
    long expected = missing.next;
    for (Certificate certificate : given.certificates()) {
      long number = certificate.order().sequenceNumber();
      // A thaw also spends the number before its own.
      boolean isNext =
          number == expected || (certificate instanceof ThawCertificate && number - 1 == expected);
      if (isNext && certificate.order().payer().equals(missing.account)) {
        inSequence.add(certificate);
        expected = number + 1;
      }
    }
    if (inSequence.isEmpty() && missing.hasAllListed()) {
      skipUnlisted(missing);
      return;
    }
    missing.extendTo(given.nextSequenceNumber() - 1);
    missing.executing = inSequence.size();
    long requestId = missing.requestId;
    for (Certificate certificate : inSequence) {
      local.executeFetched(certificate, executed(missing, requestId, certificate));
    }
  }

  private Consumer<Message.Response> executed(
      MissingCertificates missing, long requestId, Certificate certificate) {
    return response -> {
      if (missing.requestId != requestId || !isActive(missing)) {
        return; // A late result: the request was already retried or abandoned.
      }
      missing.executing--;
      if (response instanceof ConfirmationResponse) {
        missing.next = Math.max(missing.next, certificate.order().sequenceNumber() + 1);
        missing.attempts = 0;
        fetched++;
        if (certificate instanceof WithdrawalCertificate) {
          missing.withdrawn = certificate.order().sequenceNumber();
        } else if (certificate instanceof ThawCertificate thaw) {
          missing.thawed = new ThawedTransferSearch(thaw.order());
        }
      } else if (response instanceof ErrorMessage refusal
          && refusal.code() == ErrorCode.WITHDRAWAL_UNDER_WAY) {
        if (refusal.detail() == missing.deletedReceipt) {
          remove(missing);
          return;
        }
        missing.receiptOf = refusal.detail();
      }
      boolean shouldContinue = missing.attempts == 0 || missing.receiptOf != AccountView.NONE;
      if (missing.executing == 0 && shouldContinue) {
        advance(missing);
      }
    };
  }
}

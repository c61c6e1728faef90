package io.meshpay.authority.peer;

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
 * Fetches from one other authority what this one lacks: asks which orders that one has executed
 * since this one had all, page by page as a {@link JournalWalk} says, compares them with its own
 * ledger, and leaves what is missing to {@link Fetching}. So it costs as much as is missing,
 * however many accounts there are.
 *
 * <p>The other one may lie. Each certificate proves itself, so that lies cost time alone, and that
 * is bounded: what can't be had after some attempts is left out.
 */
final class Retrieval {
  /**
   * Then it is another authority's turn, as this one may tell of what doesn't exist: after so many
   * times the wait for one answer.
   */
  private static final int LASTS_RETRIES = 5;

  private final Peer peer;
  private final OwnState own;
  private final LongSupplier nowMicros;
  private final Questions questions;
  private final JournalWalk walk;
  private final Fetching fetching;
  private final long beganMicros;
  private final long endMicros;

  private long pageId;
  private long pageEnd;
  private long pageDueAtMicros = Peer.NEVER;
  private int pageAttempts;
  private boolean isComparing;
  private boolean hasPageNews;
  private boolean isPageLeftOut;
  private boolean isEnded;

  Retrieval(
      Peer peer, OwnState own, long retryMicros, LongSupplier nowMicros, Questions questions) {
    this.peer = peer;
    this.own = own;
    this.nowMicros = nowMicros;
    this.questions = questions;
    beganMicros = nowMicros.getAsLong();
    endMicros = beganMicros + LASTS_RETRIES * retryMicros;
    // What comes after the other one's last heartbeat is brought by clients, as to all authorities.
    walk =
        new JournalWalk(
            peer.progress.scannedPosition() + 1, peer.journalPosition(), peer.mayHaveGap());
    fetching = new Fetching(own, questions, this::passPage, peer.progress);
  }

  void start() {
    askPage();
  }

  /** Whether there is no more to be had, or it can't be had now. */
  boolean isEnded() {
    return isEnded;
  }

  /** Whether everything that the peer listed and still serves was applied. */
  boolean isWhole() {
    return !isPageLeftOut && !fetching.hasGivenUp();
  }

  long beganMicros() {
    return beganMicros;
  }

  /** Whether it was told of all that the other one had executed when this began. */
  boolean hasReachedTarget() {
    return walk.hasReachedTarget();
  }

  /** How many certificates were lacking, and are there now. */
  long fetched() {
    return fetching.fetched();
  }

  private void end() {
    isEnded = true;
    fetching.stop();
    if (walk.hasSearched() && fetched() == 0) {
      peer.hasNoGap();
    }
  }

  private void askPage() {
    if (pageAttempts >= Questions.ATTEMPTS_MAX) {
      isPageLeftOut = true;
      end();
      return;
    }
    pageId = questions.nextRequestId();
    isComparing = false;
    pageDueAtMicros = questions.dueAtMicros(pageAttempts++);
    questions.ask(new ExecutionsRequest(pageId, walk.position()));
  }

  void onTime() {
    if (isEnded) {
      return;
    }
    long now = nowMicros.getAsLong();
    if (now >= endMicros) {
      end();
    } else if (pageDueAtMicros <= now) {
      askPage();
    } else {
      fetching.onTime(now);
    }
  }

  long wakeAtMicros() {
    return Math.min(Math.min(endMicros, pageDueAtMicros), fetching.wakeAtMicros());
  }

  /** Takes an answer of the authority that is asked. */
  void onAnswer(Message.Response answer) {
    if (isEnded) {
      return;
    }
    if (answer.requestId() != pageId) {
      fetching.onAnswer(answer);
    } else if (!isComparing) {
      onPage(answer);
    }
  }

  private void onPage(Message.Response answer) {
    switch (answer) {
      case ExecutionsResponse page when page.nextPosition() >= walk.position() -> {
        isComparing = true;
        compare(page, pageId);
      }
      case ErrorMessage refusal
          when refusal.code() == ErrorCode.HISTORY_UNAVAILABLE
              && refusal.detail() > walk.position() -> {
        // The peer has deleted the older part. Another peer may still have it.
        peer.progress.skipUnlisted();
        walk.skipTo(refusal.detail());
        pageAttempts = 0;
        askPage();
      }
      default -> {} // It is asked again when it is time.
    }
  }

  private void compare(ExecutionsResponse page, long comparedId) {
    Map<PublicKey, Long> told = new LinkedHashMap<>();
    for (Execution execution : page.executions()) {
      told.merge(execution.account(), execution.sequenceNumber(), Math::max);
    }
    own.progress(
        List.copyOf(told.keySet()),
        found ->
            own.endedWithdrawals(
                page.executions().stream()
                    .distinct()
                    .filter(each -> !peer.progress.isCompared(each))
                    .toList(),
                ended -> {
                  if (comparedId == pageId && !isEnded) {
                    fetch(lacks(told, found, ended), page.nextPosition());
                  }
                }));
  }

  private static List<Lack> lacks(
      Map<PublicKey, Long> told, List<OwnState.Progress> found, List<Execution> ended) {
    Map<PublicKey, Lack> lacks = new LinkedHashMap<>();
    int i = 0;
    for (Map.Entry<PublicKey, Long> account : told.entrySet()) {
      OwnState.Progress progress = found.get(i++);
      Lack lack = new Lack(account.getKey(), progress.nextNumber(), account.getValue());
      // A withdrawal is told of again when it has ended.
      lack.receiptOf = progress.openWithdrawal();
      lacks.put(lack.account, lack);
    }
    for (Execution withdrawal : ended) {
      Objects.requireNonNull(lacks.get(withdrawal.account()))
          .compareReceipt(withdrawal.sequenceNumber());
    }
    lacks.values().forEach(Lack::finish);
    return lacks.values().stream().filter(lack -> !lack.isOver()).toList();
  }

  private void fetch(List<Lack> lacks, long nextPosition) {
    pageDueAtMicros = Peer.NEVER;
    pageEnd = nextPosition;
    hasPageNews = lacks.stream().anyMatch(Lack::lacksTold);
    fetching.fetch(walk.isSearching() ? List.of() : lacks);
  }

  /** Asks for the next page, as nothing of this one is lacking any more. */
  private void passPage() {
    walk.pass(pageEnd, hasPageNews);
    if (isWhole()) {
      peer.progress.advance(walk.readPosition());
    }
    if (walk.isOver() || nowMicros.getAsLong() >= endMicros) {
      end();
    } else {
      pageAttempts = 0;
      askPage();
    }
  }
}

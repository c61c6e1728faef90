package io.meshpay.authority.history;

import io.meshpay.authority.index.RoleFilter;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ArrivalResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.HistoryResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.sbe.HistoryResponseDecoder;
import io.meshpay.protocol.sbe.SyncResponseDecoder;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.TokenSet;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Builds the responses to history requests (certificates, executions, receipts and arrivals) from
 * the history index and the ledger.
 */
final class HistoryResponder {
  /** The size of a response without certificates: header, block and group dimension. */
  private static final int SYNC_BYTES =
      Layout.HEADER_BYTES + SyncResponseDecoder.BLOCK_LENGTH + Layout.GROUP_DIMENSION_BYTES;

  private static final int HISTORY_BYTES =
      Layout.HEADER_BYTES + HistoryResponseDecoder.BLOCK_LENGTH + Layout.GROUP_DIMENSION_BYTES;

  private final HistoryReader history;
  private final EpochHistory epochs;
  private final AccountView view;

  /**
   * A response to send.
   *
   * @param journalPosition the position that must be durable for the response to be true, or 0 if
   *     that is already certain
   */
  record Reply(Message.Response message, long journalPosition) {
    static Reply of(Message.Response message) {
      return new Reply(message, 0);
    }
  }

  HistoryResponder(HistoryReader history, EpochHistory epochs, TokenSet tokens) {
    this.epochs = epochs;
    this.history = history;
    view = new AccountView(tokens);
  }

  /**
   * Looks up a response. Call on the history thread, and apply the returned function on the ledger
   * thread.
   *
   * @param bytesMax the maximum response size; the first certificate is included even if it is
   *     larger
   * @throws HistoryUnavailableException if the first requested item is unavailable
   */
  Function<Ledger, Reply> find(Message.Request query, int bytesMax) throws IOException {
    try {
      return switch (query) {
        case SyncRequest request -> sent(request, bytesMax - SYNC_BYTES);
        case HistoryRequest request -> {
          Reply reply = Reply.of(newest(request, bytesMax - HISTORY_BYTES));
          yield ledger -> reply;
        }
        case ExecutionsRequest request -> {
          Reply reply = Reply.of(history.executed(request, bytesMax));
          yield ledger -> reply;
        }
        case SettlementRequest request -> settlement(request);
        case ArrivalRequest request -> {
          Reply reply = Reply.of(arrived(request));
          yield ledger -> reply;
        }
        default -> throw new IllegalArgumentException("not a history request: " + query);
      };
    } finally {
      history.release();
    }
  }

  private Function<Ledger, Reply> sent(SyncRequest request, int bytesMax) throws IOException {
    List<Certificate> certificates =
        request.certificatesMax() == 0
            ? List.of()
            : epochs.sent(
                history,
                request.account(),
                request.firstSequenceNumber(),
                request.certificatesMax(),
                bytesMax);
    boolean isEmpty = certificates.isEmpty() && request.certificatesMax() > 0;
    long missingUpTo = isEmpty ? history.missingUpTo(request.account()) : 0;
    UnsafeBuffer account = new UnsafeBuffer(request.account().toBytes());
    return ledger -> {
      long next = ledger.readAccount(account, 0, view) ? view.nextSequenceNumber() : 0;
      boolean isMissing =
          missingUpTo > 0
              && next > request.firstSequenceNumber()
              && view.journalPosition() <= missingUpTo;
      Message.Response message =
          isMissing
              ? new ErrorMessage(
                  request.requestId(), ErrorCode.HISTORY_UNAVAILABLE, request.templateId(), next)
              : new SyncResponse(request.requestId(), request.account(), next, certificates);
      return new Reply(message, view.journalPosition());
    };
  }

  /** The ledger has the prevailing receipt; the index adds those that older versions applied. */
  private Function<Ledger, Reply> settlement(SettlementRequest request) throws IOException {
    long indexedPosition = history.fedPosition();
    Message.Response indexed = indexedReceipt(request);
    UnsafeBuffer account = new UnsafeBuffer(request.account().toBytes());
    return ledger -> {
      long number = request.sequenceNumber();
      Settlement receipt = ledger.withdrawals().receipt(request.account(), number);
      if (receipt != null) {
        return new Reply(response(request, receipt), ledger.journalPosition());
      }
      if (indexed instanceof SettlementResponse) {
        return Reply.of(indexed);
      }
      if (!ledger.readAccount(account, 0, view)
          || number >= view.nextSequenceNumber()
          || number == view.openWithdrawal()) {
        return Reply.of(error(request, ErrorCode.NOT_ENDED, 0));
      }
      // An index that lags behind the account cannot show that there is no receipt.
      boolean isIndexBehind = view.journalPosition() > indexedPosition;
      return Reply.of(isIndexBehind ? error(request, ErrorCode.OVERLOADED, 0) : indexed);
    };
  }

  private Message.Response indexedReceipt(SettlementRequest request) throws IOException {
    try {
      Settlement receipt = history.settlement(request.account(), request.sequenceNumber());
      return receipt == null ? error(request, ErrorCode.NOT_ENDED, 0) : response(request, receipt);
    } catch (HistoryUnavailableException e) {
      return error(request, ErrorCode.HISTORY_UNAVAILABLE, e.firstAvailable());
    }
  }

  private static SettlementResponse response(SettlementRequest request, Settlement receipt) {
    return new SettlementResponse(receipt.withRequestId(request.requestId()));
  }

  private static ErrorMessage error(Message.Request request, ErrorCode code, long detail) {
    return new ErrorMessage(request.requestId(), code, request.templateId(), detail);
  }

  /** Reports the newest payment received at or after the request's first position. */
  private ArrivalResponse arrived(ArrivalRequest request) throws IOException {
    long nextPosition =
        Math.max(request.firstPosition(), epochs.currentBase() + history.fedPosition() + 1);
    long position = epochs.lastReceived(history, request.account(), request.firstPosition());
    return position > 0
        ? new ArrivalResponse(request.requestId(), position, position + 1)
        : new ArrivalResponse(request.requestId(), 0, nextPosition);
  }

  private HistoryResponse newest(HistoryRequest request, int bytesMax) throws IOException {
    PaymentPage page =
        epochs.newest(
            history,
            request.account(),
            filter(request),
            request.beforePosition() == 0 ? Long.MAX_VALUE : request.beforePosition(),
            request.certificatesMax(),
            bytesMax);
    return new HistoryResponse(
        request.requestId(), request.account(), page.nextBeforePosition(), page.payments());
  }

  private static RoleFilter filter(HistoryRequest request) {
    return switch (request.roles()) {
      case SENT -> RoleFilter.SENT;
      case RECEIVED -> RoleFilter.RECEIVED;
      case BOTH -> RoleFilter.BOTH;
      case THAWED -> RoleFilter.THAWED;
      case NULL_VAL -> throw new IllegalArgumentException("the request has no role filter");
    };
  }
}

package io.meshpay.client.flow;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.HistoryResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.SyncResponse;

/** Recognizes the responses of a node whose committee is later than the client's. */
public final class LaterEpoch {
  private LaterEpoch() {}

  /** Returns whether a response claims a later epoch. Only a link can prove the claim. */
  public static boolean isShownBy(Message.Response response, Committee committee) {
    if (response instanceof ErrorMessage error) {
      return error.code() == ErrorCode.WRONG_EPOCH && error.detail() > committee.epoch();
    }
    if (response instanceof SyncResponse page) {
      return page.certificates().stream().anyMatch(each -> each.epoch() > committee.epoch());
    }
    return response instanceof HistoryResponse page
        && page.payments().stream()
            .anyMatch(payment -> payment.certificate().epoch() > committee.epoch());
  }
}

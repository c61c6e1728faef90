package io.meshpay.authority.epoch;

import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.pipeline.request.AuxiliaryService;
import io.meshpay.pipeline.request.FrameDestination;
import io.meshpay.pipeline.request.FrameRoutingTable;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Receives an authority's frames while it has no pipeline: as a standby or retired member, and
 * while it loads the next epoch. Requests that none of the given services handles are refused. Once
 * a pipeline is attached, it receives all frames.
 */
public final class StandbyReceiver implements FrameReceiver {
  private final Map<AuxiliaryService, MessageHandler> services;
  private final ErrorCode refusal;
  private final long detail;
  private volatile @Nullable FrameReceiver pipeline;

  /**
   * @param refusal NOT_VOTING or WRONG_EPOCH
   * @param epoch the newest epoch, which WRONG_EPOCH reports
   */
  public StandbyReceiver(
      Map<AuxiliaryService, MessageHandler> services, ErrorCode refusal, long epoch) {
    this.refusal = refusal;
    detail = refusal == ErrorCode.WRONG_EPOCH ? epoch : 0;
    this.services = Map.copyOf(services);
  }

  public void attach(FrameReceiver pipeline) {
    this.pipeline = pipeline;
  }

  @Override
  public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
    FrameReceiver attached = pipeline;
    if (attached != null) {
      attached.onFrame(link, buffer, offset, length);
      return;
    }
    FrameDestination destination = FrameRoutingTable.destination(buffer, offset, length);
    MessageHandler handler =
        destination instanceof AuxiliaryService service ? services.get(service) : null;
    if (handler != null) {
      handler.onMessage(link, buffer, offset, length);
    } else {
      refuse(link, buffer, offset, length);
    }
  }

  private void refuse(Link link, DirectBuffer buffer, int offset, int length) {
    try {
      if (MessageCodec.decode(buffer, offset, length) instanceof Message.Request request) {
        Responses.send(
            link,
            request,
            new ErrorMessage(request.requestId(), refusal, request.templateId(), detail));
        return;
      }
    } catch (MalformedMessageException e) {
      // Such a frame is dropped, like a response or a heartbeat, because it has no request id.
    }
    link.completed(1);
  }

  @Override
  public void onUnframed(Link link, long claimedBytes) {
    FrameReceiver attached = pipeline;
    if (attached != null) {
      attached.onUnframed(link, claimedBytes);
    }
  }

  @Override
  public void onClosed(Link link) {
    FrameReceiver attached = pipeline;
    if (attached != null) {
      attached.onClosed(link);
    } else {
      services.values().forEach(handler -> handler.onClosed(link));
    }
  }
}

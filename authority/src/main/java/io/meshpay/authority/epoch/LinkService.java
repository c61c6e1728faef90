package io.meshpay.authority.epoch;

import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.protocol.committee.CommitteeChain;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.transport.Link;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/** Serves the links of the committee chain, from memory and in every state of the authority. */
public final class LinkService implements MessageHandler {
  private final Supplier<CommitteeChain> chain;

  /**
   * @param chain returns the longest verified chain; called on the event loops
   */
  public LinkService(Supplier<CommitteeChain> chain) {
    this.chain = chain;
  }

  @Override
  public void onMessage(Link link, DirectBuffer buffer, int offset, int length) {
    LinkRequest request = (LinkRequest) Responses.decode(buffer, offset, length);
    Responses.send(link, request, LinkResponse.of(chain.get(), request));
  }
}

package io.meshpay.authority.epoch;

import io.meshpay.mesh.link.MachineList;
import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeChain;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.transport.Link;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/** Serves the links of the committee chain, from memory and in every state of the authority. */
public final class LinkService implements MessageHandler {
  private final Supplier<CommitteeChain> chain;

  private volatile byte[] machines = new byte[0];

  /**
   * @param chain returns the longest verified chain; called on the event loops
   */
  public LinkService(Supplier<CommitteeChain> chain) {
    this.chain = chain;
  }

  /** Serves the {@link MachineList} that a committee file has for this authority. Thread-safe. */
  public void listMachines(Committee committee, int authority, Signer key) {
    machines = MachineList.sign(committee, authority, key);
  }

  @Override
  public void onMessage(Link link, DirectBuffer buffer, int offset, int length) {
    LinkRequest request = (LinkRequest) Responses.decode(buffer, offset, length);
    Responses.send(
        link,
        request,
        request.epoch() == MachineList.REQUEST_EPOCH
            ? MachineList.respond(machines, chain.get().current().epoch(), request)
            : LinkResponse.of(chain.get(), request));
  }
}

package io.meshpay.simulator.world;

import io.meshpay.core.change.net.AuthoritySender;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.message.Message;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends the requests of a coordinator or follower, and attributes the responses to members. */
final class MemberDialer implements AuthoritySender {
  private record Call(Node to, long requestId) {}

  private final SimulatedWorld world;
  private final Node self;
  private final Map<Call, AuthorityMember> calls = new HashMap<>();

  MemberDialer(SimulatedWorld world, Node self) {
    this.world = world;
    this.self = self;
  }

  @Override
  public void send(AuthorityMember to, Message.Request request) {
    AuthorityHost host = world.topology().at(to.endpoint());
    calls.put(new Call(host, request.requestId()), to);
    world.network().send(self, host, SimulatorMessages.encode(request));
  }

  /** Returns the member that was asked for this response, or null if none was. */
  @Nullable AuthorityMember askedFor(Node from, Message.Response response) {
    return calls.get(new Call(from, response.requestId()));
  }
}

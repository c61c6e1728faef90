package io.meshpay.gateway.credit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.client.net.HistoryListener;
import io.meshpay.client.net.QueryListener;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.Waiting;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.ExecutedPayment;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;

/** A committee that gives the same answers about every account. */
final class FixedMesh {
  private FixedMesh() {}

  static MeshAccountReader reporting(
      Committee committee, QueryOutcome.Answered state, List<ExecutedPayment> history) {
    InvocationHandler answers =
        (_, method, arguments) -> {
          switch (method.getName()) {
            case "query" -> ((QueryListener) arguments[2]).onOutcome(state);
            case "history" ->
                ((HistoryListener) arguments[2])
                    .onOutcome(new HistoryOutcome.Answered(0, history, 0, false));
            default -> assertEquals("committee", method.getName());
          }
          return committee;
        };
    CommitteeFlows flows =
        (CommitteeFlows)
            Proxy.newProxyInstance(
                FixedMesh.class.getClassLoader(), new Class<?>[] {CommitteeFlows.class}, answers);
    return new MeshAccountReader(
        new ClientCalls(
            flows,
            FlowSettings.DEFAULT,
            () -> 0,
            Waiting.ASLEEP,
            ClientCalls.ProgressDisplay.NONE));
  }
}

package io.meshpay.authority.peer;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.message.ExecutionsResponse.Execution;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.AccountView;
import java.util.List;
import java.util.function.Consumer;

/** A {@link ReplicaCheck} of four members whose confirmations the test controls. */
public final class TestReplicas implements OwnState {
  final Neighbourhood around = new Neighbourhood();
  public final ReplicaCheck check = new ReplicaCheck(4, this, around, () -> 1);
  long openWithdrawal = AccountView.NONE;

  public void confirm(int authority, long position) {
    check.confirm(authority, position);
  }

  @Override
  public void progress(List<PublicKey> accounts, Consumer<List<Progress>> use) {
    use.accept(List.of(new Progress(Long.MAX_VALUE, openWithdrawal)));
  }

  @Override
  public void endedWithdrawals(List<Execution> listed, Consumer<List<Execution>> use) {
    use.accept(List.of());
  }

  @Override
  public void read(Consumer<Standing> use) {}

  @Override
  public void execute(Certificate certificate, Consumer<Message.Response> answer) {}

  @Override
  public void settle(Settlement receipt, Consumer<Message.Response> answer) {}
}

package io.meshpay.authority.peer;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.message.ExecutionsResponse.Execution;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.AccountView;
import java.util.List;
import java.util.function.Consumer;

/**
 * What this authority has, which its pipeline alone reads and changes. Answers come back on the
 * thread that asks; where the pipeline is too busy there may be none.
 */
public interface OwnState {
  /**
   * How far an authority is.
   *
   * @param position of the journal's last change, which is on the disk
   * @param digest of the accounts after it
   */
  record Standing(long position, Digest digest) {}

  void read(Consumer<Standing> use);

  /**
   * How far an account is.
   *
   * @param nextNumber its next sequence number
   * @param openWithdrawal the number of the withdrawal that hasn't ended here; {@link
   *     AccountView#NONE} if there is none
   */
  record Progress(long nextNumber, long openWithdrawal) {}

  /** Asks how far each of these accounts is. */
  void progress(List<PublicKey> accounts, Consumer<List<Progress>> use);

  /** Selects those of the listed orders that are withdrawals and have ended here. */
  void endedWithdrawals(List<Execution> listed, Consumer<List<Execution>> use);

  /** Has a certificate verified and executed, like one that a client brings. */
  void execute(Certificate certificate, Consumer<Message.Response> answer);

  /**
   * The same for a certificate that catch-up has fetched, which may use room that clients cannot.
   */
  default void executeFetched(Certificate certificate, Consumer<Message.Response> answer) {
    execute(certificate, answer);
  }

  /** Has a gateway's receipt verified and taken in, like one that a client brings. */
  void settle(Settlement receipt, Consumer<Message.Response> answer);
}

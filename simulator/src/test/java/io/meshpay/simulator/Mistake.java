package io.meshpay.simulator;

import io.meshpay.client.flow.AnswerCheck;
import io.meshpay.client.wallet.WalletStorage;
import io.meshpay.gateway.ledger.WithdrawalBooks;
import io.meshpay.pipeline.signature.SignatureChecks;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.state.journal.Journal;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.Verdict;
import io.meshpay.state.store.Int128;

/**
 * Bugs that the product could have. In each, a call that some class makes does something else, see
 * {@link MistakenProduct}.
 */
enum Mistake {
  ANSWERS_BEFORE_THE_DISK_HAS_IT(
      "io.meshpay.pipeline.answer.CommitStage", Journal.class, "force", "nothing"),
  A_QUORUM_OF_TWO("", Committee.class, "quorum", "half"),
  A_RESTART_FORGETS_VOTES(
      "io.meshpay.state.recovery.Replay$Change", Ledger.class, "restoreVote", "countVote"),
  A_RESTART_FORGETS_PAYMENTS(
      "io.meshpay.state.recovery.Replay$Change",
      Ledger.class,
      "restoreExecution",
      "countExecution"),
  THE_PAYEE_IS_CREDITED_TWICE(
      "io.meshpay.state.rules.PaymentChange", Int128.class, "add", "addTwice"),
  FUNDS_ARE_NOT_CHECKED(
      "io.meshpay.state.rules.PaymentRules",
      "io.meshpay.state.rules.PaymentChange",
      "isCovered",
      "yes"),
  ANOTHER_ORDER_COUNTS_AS_A_REPETITION(
      "io.meshpay.state.rules.PaymentRules", Verdict.class, "isOtherPending", "no"),
  A_TORN_RECORD_COUNTS_AS_WHOLE(
      "io.meshpay.state.journal.RecordCursor",
      "io.meshpay.state.journal.RecordChecksum",
      "compute",
      "storedChecksum"),
  A_FAILED_FORCE_IS_ONLY_REPEATED(
      "io.meshpay.state.journal.TailRecovery",
      "io.meshpay.state.journal.TailRecovery",
      "rewrite",
      "nothing"),
  VOTES_OF_CERTIFICATES_ARE_NOT_VERIFIED(
      "io.meshpay.pipeline.signature.CertificateExaminer", SignatureChecks.class, "addVote", "yes"),
  A_WALLET_FORGETS_WHAT_IT_SIGNED(
      "io.meshpay.client.wallet.WalletFiles", WalletStorage.class, "syncDirectory", "nothing"),
  A_WALLET_BELIEVES_ANY_VOTE(
      "io.meshpay.client.flow.VoteRound", AnswerCheck.class, "isVote", "yes"),
  WHO_LAGS_ASKS_FOR_NOTHING(
      "io.meshpay.authority.peer.Retrieval",
      "io.meshpay.authority.peer.Questions",
      "ask",
      "nothing"),
  WHOEVER_IS_SLANDERED_IS_BELIEVED_TO_HAVE_SIGNED(
      "io.meshpay.authority.peer.Equivocation$Pair",
      io.meshpay.protocol.certificate.Verdict.class,
      "isValid",
      "yes"),
  A_GATEWAY_ANSWERS_BEFORE_ITS_BOOKS_HAVE_IT(
      "io.meshpay.gateway.withdrawal.WithdrawalDesk", WithdrawalBooks.class, "end", "unkept"),
  A_GATEWAY_FORGETS_WHAT_IT_HAS_VOIDED(
      "io.meshpay.gateway.withdrawal.WithdrawalDesk",
      WithdrawalBooks.class,
      "end",
      "unbookedIfVoided"),
  A_GATEWAY_SETTLES_TWICE(
      "io.meshpay.gateway.withdrawal.WithdrawalDesk", WithdrawalBooks.class, "end", "unbooked"),
  WHO_SIGNS_TWICE_IS_KNOWN_TO_NOBODY(
      "io.meshpay.authority.peer.EquivocationWatch",
      "io.meshpay.authority.peer.Peers$Surroundings",
      "send",
      "nothing");

  /** Which class makes the call; empty for all. */
  final String in;

  final String owner;
  final String method;

  /** The method of {@link Sabotage} that is called instead. */
  final String instead;

  Mistake(String in, Class<?> owner, String method, String instead) {
    this(in, owner.getName(), method, instead);
  }

  Mistake(String in, String owner, String method, String instead) {
    this.in = in;
    this.owner = owner;
    this.method = method;
    this.instead = instead;
  }
}

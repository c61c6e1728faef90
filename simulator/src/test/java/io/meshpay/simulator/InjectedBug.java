package io.meshpay.simulator;

import io.meshpay.authority.history.HistoryQueue;
import io.meshpay.authority.maintenance.PruneGuard;
import io.meshpay.authority.peer.PeerInbox;
import io.meshpay.client.flow.AnswerCheck;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.client.wallet.WalletStorage;
import io.meshpay.cluster.change.ChangeSources;
import io.meshpay.cluster.change.ClosingShard;
import io.meshpay.cluster.log.Checkpoint;
import io.meshpay.cluster.log.ReplicaStateMachine;
import io.meshpay.cluster.retention.ReplicaPruneGuard;
import io.meshpay.cluster.route.BatchRouting;
import io.meshpay.core.change.ballot.SealingState;
import io.meshpay.core.change.member.ChangeLedger;
import io.meshpay.core.change.opening.CarryRule;
import io.meshpay.core.change.opening.ReportQuorum;
import io.meshpay.core.data.DataLossGuard;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.core.lifecycle.LedgerHost;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.gateway.bank.ManualPayouts;
import io.meshpay.gateway.credit.CreditIssuer;
import io.meshpay.gateway.ledger.CommitBarrier;
import io.meshpay.gateway.ledger.LedgerClock;
import io.meshpay.gateway.ledger.MeshPayment;
import io.meshpay.gateway.ledger.OwedCredit;
import io.meshpay.gateway.ledger.Payouts;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.replication.LogAccess;
import io.meshpay.gateway.replication.LogState;
import io.meshpay.gateway.withdrawal.MeshReceipts;
import io.meshpay.mesh.fair.FairQueue;
import io.meshpay.pipeline.request.SlotQueue;
import io.meshpay.pipeline.signature.CertificatePrechecker;
import io.meshpay.pipeline.signature.OrderBatchPrechecker;
import io.meshpay.pipeline.signature.SignatureBatcher;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.merkle.MerkleTree;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.transport.Link;
import io.meshpay.site.accounts.access.CardRegistry;
import io.meshpay.site.accounts.card.CardMoves;
import io.meshpay.site.accounts.sales.index.RefundQueue;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.journal.write.DurableMark;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.rules.CrossShardCredits;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.LedgerImport;
import io.meshpay.state.rules.LedgerVerdict;
import io.meshpay.state.rules.LedgerWithdrawals;
import io.meshpay.state.store.AccountCursor;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.EntryReservations;
import io.meshpay.state.store.Int128;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Bugs injected into production classes to verify that the simulator detects them (mutation
 * testing). Each replaces one or more method calls; see {@link BugInjectingClassLoader}.
 */
enum InjectedBug {
  RESPONDS_BEFORE_FSYNC(
      "io.meshpay.pipeline.commit.LocalCommit", Journal.class, "force", "nothing"),
  A_QUORUM_OF_TWO("", Committee.class, "quorum", "half"),
  A_RESTART_FORGETS_VOTES(
      "io.meshpay.state.recovery.ChangeRestorer", Ledger.class, "restoreVote", "countVote"),
  A_RESTART_FORGETS_PAYMENTS(
      "io.meshpay.state.recovery.ChangeRestorer",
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
      "io.meshpay.state.rules.PaymentRules", LedgerVerdict.class, "isOtherPending", "no"),
  A_TORN_RECORD_COUNTS_AS_WHOLE(
      "io.meshpay.state.journal.format.RecordCursor",
      "io.meshpay.state.journal.format.RecordChecksum",
      "compute",
      "storedChecksum"),
  FAILED_FSYNC_IS_RETRIED_WITHOUT_REWRITE(
      "io.meshpay.state.journal.read.TailRecovery",
      "io.meshpay.state.journal.read.TailRecovery",
      "rewrite",
      "nothing"),
  VOTES_OF_CERTIFICATES_ARE_NOT_VERIFIED(
      "io.meshpay.pipeline.signature.CertificatePrechecker",
      SignatureBatcher.class,
      "addVote",
      "yes"),
  A_WALLET_FORGETS_WHAT_IT_SIGNED(
      "io.meshpay.client.wallet.WalletFiles", WalletStorage.class, "syncDirectory", "nothing"),
  A_WALLET_BELIEVES_ANY_VOTE(
      "io.meshpay.client.flow.VoteRound", AnswerCheck.class, "isVote", "yes"),
  LAGGING_AUTHORITY_NEVER_CATCHES_UP(
      "io.meshpay.authority.peer.sync.CatchUpSession",
      "io.meshpay.authority.peer.sync.CatchUpRequests",
      "send",
      "nothing"),
  EQUIVOCATION_PROOFS_ARE_NOT_VERIFIED(
      "io.meshpay.authority.peer.equivocation.Equivocation$Pair",
      io.meshpay.protocol.certificate.Verdict.class,
      "isValid",
      "yes"),
  GATEWAY_RESPONDS_BEFORE_LEDGER_COMMIT(
      "gateway-kill",
      new Patch(
          "io.meshpay.gateway.withdrawal.WithdrawalDecider",
          WithdrawalRepository.class,
          "recordOutcome",
          "unkept")),
  A_GATEWAY_FORGETS_WHAT_IT_HAS_VOIDED(
      "io.meshpay.gateway.withdrawal.WithdrawalDecider",
      WithdrawalRepository.class,
      "recordOutcome",
      "unbookedIfVoided"),
  A_GATEWAY_SETTLES_TWICE(
      "io.meshpay.gateway.withdrawal.WithdrawalDecider",
      WithdrawalRepository.class,
      "recordOutcome",
      "unbooked"),
  EQUIVOCATION_IS_NEVER_DETECTED(
      "io.meshpay.authority.peer.equivocation.EquivocationDetector",
      "io.meshpay.authority.peer.sync.AntiEntropy$Environment",
      "send",
      "nothing"),
  A_RESTORED_LEDGER_DOES_NOT_ASK_THE_MESH(
      "ledger-restore",
      new Patch("", MeshReceipts.class, "find", "noReceipt"),
      new Patch("", MeshReceipts.class, "deliver", "deliverUnchecked")),
  A_RESTARTED_GATEWAY_FORGETS_THE_NUMBER_OF_A_CREDIT(
      "repeated-credits,gateway-kill",
      new Patch(CreditIssuer.class.getName(), OwedCredit.class, "number", "noNumber")),
  A_RESTORE_DOES_NOT_RECOGNIZE_PAID_CREDITS(
      "repeated-credits,ledger-restore",
      new Patch("", MeshPayment.class, "orderId", "otherCreditId")),
  A_RESTORE_LEAVES_WITHDRAWALS_PAYABLE(
      "ledger-restore", new Patch("", WithdrawalRepository.class, "holdUnpaid", "noWithdrawals")),
  TWO_CASHIERS_PAY_ONE_WITHDRAWAL(
      "none", new Patch("", Payouts.class, "reserve", "reserveUnchecked")),
  A_PAYOUT_DOES_NOT_WAIT_FOR_A_QUORUM(
      "loss", new Patch("", MeshReceipts.class, "deliver", "acknowledged")),
  SEPARATE_LEDGERS_ARE_TAKEN_FOR_SHARED(
      "separate-ledgers", new Patch("", WithdrawalRepository.class, "isClaimed", "yes")),
  A_CONTRADICTING_RECEIPT_IS_ACKNOWLEDGED(
      "equivocating-gateway",
      new Patch("", LedgerVerdict.class, "refuseContradicted", "acknowledge")),
  THE_FIRST_RECEIPT_PREVAILS(
      "equivocating-gateway", new Patch("", Settlement.class, "supersedes", "no")),
  PEERS_SHARE_ONE_INBOX_LIMIT(
      "member-flood",
      new Patch(PeerInbox.class.getName(), FairQueue.class, "offerReserved", "offerShared"),
      new Patch(PeerInbox.class.getName(), FairQueue.class, "offer", "offerShared")),
  THE_HISTORY_QUEUE_HAS_NO_SHARES(
      "client-flood",
      new Patch(HistoryQueue.class.getName(), FairQueue.class, "offerReserved", "offerShared"),
      new Patch(HistoryQueue.class.getName(), FairQueue.class, "offer", "offerShared")),
  CLIENTS_TAKE_EVERY_PIPELINE_SLOT(
      "client-flood", new Patch("", SlotQueue.class, "hasUnreservedSlots", "yes")),
  THE_ACCOUNT_MAP_HAS_NO_RESERVE(
      "full-account-map",
      new Patch("", EntryReservations.class, "hasRoomForTransfer", "hasAnyRoom")),
  A_NEW_ACCOUNT_GETS_A_FULL_QUOTA(
      "recycled-cent",
      new Patch(AccountCursor.class.getName(), AccountRecord.class, "quota", "keepQuota")),
  CATCH_UP_TAKES_AN_ERROR_FOR_AN_ANSWER(
      "transient-errors,partition,kill",
      new Patch("", "io.meshpay.authority.peer.sync.CertificateFetcher", "isFinal", "yes"),
      new Patch("", "io.meshpay.authority.peer.sync.CatchUpProgress", "rescanIfDue", "nothing")),
  A_WALLET_SIGNS_A_WITHDRAWAL_WITHOUT_PROBING(
      "isolated-authorities",
      new Patch("", "io.meshpay.client.session.WalletOperation", "probe", "noObjection")),
  SEGMENTS_ARE_PRUNED_BEFORE_ALL_HAVE_THEM(
      "pruned-segments,partition,kill",
      new Patch("", PruneGuard.class, "deletablePosition", "asWanted")),
  A_CORRUPT_LAST_COMMIT_IS_TAKEN_FOR_A_TORN_WRITE(
      "corrupt-commit", new Patch(DurableMark.class.getName(), DiskFile.class, "force", "nothing")),
  A_RESPONSE_PRECEDES_ITS_MARK(
      "corrupt-commit",
      new Patch("io.meshpay.pipeline.response.CommitStage", Journal.class, "forceMark", "nothing")),
  A_SHARD_TAKES_A_CORRUPT_LAST_COMMIT_FOR_A_TORN_WRITE(
      InjectedBugSearch.CORRUPT_SHARD,
      new Patch(DurableMark.class.getName(), DiskFile.class, "force", "nothing")),
  AN_OLDER_COPY_IS_NOT_REFUSED(
      "old-copy,kill", new Patch("", DataLossGuard.class, "requireNewest", "nothing")),
  /** The stop renews the data id although the peers had kept the copy from voting. */
  STOPPING_AN_OLDER_COPY_LOCKS_OUT_THE_NEWEST_DATA(
      "faulty-authorities", new Patch("", Lifecycle.class, "hasBegunVoting", "hasStarted")),
  /** The stop renews the data id only after it has saved the account map. */
  A_KILL_WHILE_THE_MAP_IS_SAVED_LETS_AN_OLDER_COPY_VOTE(
      "restart,lifecycle-crash,old-copy",
      new Patch("", Lifecycle.class, "recordLastId", "postponeLastId"),
      new Patch("", LedgerHost.class, "forceAccounts", "forceAccountsThenRecordId")),
  A_COPY_FROM_BEFORE_THE_STOP_VOTES_AGAIN(
      "committee-change,old-copy,kill", new Patch("", Lifecycle.class, "renewDataId", "nothing")),
  A_STOPPED_MEMBER_STARTS_WITHOUT_ITS_RECORDS(
      "committee-change,old-copy,kill",
      new Patch("", EpochDirectories.class, "markStopped", "nothing")),
  A_MEMBER_VOTES_AFTER_THE_STOP(
      "committee-change",
      new Patch("", ChangeLedger.class, "stop", "nothing"),
      new Patch("", Lifecycle.Voter.class, "stopEpoch", "nothing")),
  A_RESTART_FORGETS_THE_STOP(
      "committee-change,kill,power-cut,coordinator-kill",
      new Patch(
          "io.meshpay.core.change.member.ChangeParticipant", ReadableDisk.class, "exists", "no"),
      new Patch("", EpochDirectories.class, "markStopped", "nothing")),
  THE_CARRY_RULE_IGNORES_ABSENT_MEMBERS(
      "committee-change,hidden-certificates,faulty-authorities,loss",
      new Patch("", CarryRule.class, "absentPower", "zero")),
  THE_CARRY_RULE_TRUSTS_ALL_REPORTS(
      "committee-change,hidden-certificates,faulty-authorities",
      new Patch("", CarryRule.class, "concealedPower", "zero")),
  ORDERS_ARE_CARRIED_ONLY_ONCE(
      "committee-change,hidden-certificates,faulty-authorities",
      new Patch("", CarryRule.class, "carriedBefore", "none")),
  A_PROPOSAL_IS_ACCEPTED_WITHOUT_CHECKING_ITS_REPORTS(
      "committee-change,hidden-certificates,two-openings",
      new Patch("", ReportQuorum.class, "verify", "nothing")),
  A_MEMBER_IGNORES_ITS_LOCK(
      "committee-change,two-openings", new Patch("", SealingState.class, "lockPermits", "yes")),
  A_COMMITTEE_WITHOUT_A_QUORUM_IS_SEALED(
      "committee-change,new-member-loss",
      new Patch("", "io.meshpay.authority.change.coordinator.NextQuorumProbe", "isReady", "yes")),
  SEALS_OF_LINKS_ARE_NOT_VERIFIED(
      "committee-change,forged-links",
      new Patch(
          "io.meshpay.protocol.committee.CommitteeLink",
          SignatureVerifier.class,
          "isValid",
          "yes")),
  OLD_CERTIFICATES_ARE_EXECUTED(
      "committee-change,leaked-keys",
      new Patch("", CertificatePrechecker.class, "checkEpoch", "yes"),
      new Patch("", SignatureBatcher.class, "addVote", "yes")),
  OTHER_THAN_CARRIED_ORDERS_GET_VOTES(
      "committee-change,hidden-certificates,faulty-authorities",
      new Patch("", "io.meshpay.state.rules.PaymentRules", "allowsCarried", "yes")),
  LOCKED_AMOUNTS_ARE_NOT_IMPORTED(
      "committee-change", new Patch("", LedgerImport.class, "lock", "nothing")),
  A_CONTESTED_RECEIPT_IS_ACKNOWLEDGED(
      "committee-change,equivocating-gateway",
      new Patch("", "io.meshpay.state.rules.ReceiptEntry", "markContested", "nothing")),
  A_REVOKED_GATEWAY_GETS_VOTES(
      "committee-change,leaked-keys",
      new Patch("", "io.meshpay.state.rules.PaymentRules", "refusesRetired", "no")),
  A_REVOKED_GATEWAY_ENDS_WITHDRAWALS(
      "committee-change,leaked-keys",
      new Patch("", LedgerWithdrawals.class, "refusesRetired", "no")),
  A_THAW_PAYS_TWICE(
      "committee-change,thief,faulty-authorities",
      new Patch("", "io.meshpay.state.rules.ThawRules", "unpaid", "allOrders")),
  A_THAW_OMITS_A_VOTE(
      "committee-change,hidden-certificates,faulty-authorities",
      new Patch("", "io.meshpay.state.rules.ThawRules", "listsPending", "yes")),
  A_THAW_OMITS_A_CARRIED_ORDER(
      "committee-change,hidden-certificates,faulty-authorities",
      new Patch("", "io.meshpay.state.rules.ThawRules", "listsCarried", "yes")),
  A_THAW_PAYS_ONE_ORDER_ID_TWICE(
      "two-devices,duplicate-orders",
      new Patch(
          "io.meshpay.state.rules.ThawRules",
          "io.meshpay.protocol.order.ThawOrder",
          "payments",
          "listedOrders")),
  DUPLICATES_GET_RECEIPTS(
      "two-devices,duplicate-orders",
      new Patch("", "io.meshpay.protocol.order.ThawOrder", "isMerged", "no")),
  EACH_DEVICE_SIGNS_ITS_OWN_TIME(
      "two-devices,duplicate-orders",
      new Patch("", "io.meshpay.client.session.Draft$Intent", "timestampMicros", "anyTime")),
  A_CARRIED_WITHDRAWAL_PREVENTS_THE_THAW(
      "committee-change,two-devices,withdrawal-conflict",
      new Patch("", "io.meshpay.state.rules.ThawRules", "isCancellable", "no")),
  A_THAW_OVERDRAWS_THE_ACCOUNT(
      "committee-change,thief,faulty-authorities",
      new Patch("", "io.meshpay.state.rules.ThawRules", "allowsFunds", "yes")),
  A_SALE_IS_COUNTED_TWICE(
      "repeated-credits,gateway-kill",
      new Patch("", "io.meshpay.site.accounts.sales.index.StallPayment", "id", "randomId")),
  AN_OFFLINE_ORDER_IS_SHOWN_BUT_NOT_STORED(
      InjectedBugSearch.OFFLINE,
      new Patch("", "io.meshpay.simulator.world.OfflinePayer", "store", "nothing")),
  AN_OFFLINE_PAYER_SPENDS_ITS_BALANCE_AGAIN(
      InjectedBugSearch.OFFLINE,
      new Patch("", "io.meshpay.simulator.world.OfflinePayer", "outstandingAmount", "zero")),
  A_BATCH_IS_SIGNED_DESPITE_A_REFUSAL(
      InjectedBugSearch.BATCHES,
      new Patch("", "io.meshpay.pipeline.response.OrderBatchResponder", "sign", "signAllOrders")),
  A_BAD_ROOT_SIGNATURE_REFUSES_ONLY_THE_FIRST_ORDER(
      InjectedBugSearch.BATCHES,
      new Patch("", OrderBatchPrechecker.class, "finish", "finishUnlessBadVote")),
  A_BATCH_IS_JOURNALED_WITH_ONE_PATH(
      InjectedBugSearch.BATCHES,
      new Patch(
          "io.meshpay.pipeline.signature.OrderBatchCache$Entry",
          MerkleTree.class,
          "copyPath",
          "copyFirstPath")),
  A_BATCH_IS_CONFIRMED_ALTHOUGH_A_WRITE_FAILED(
      InjectedBugSearch.BATCHES,
      new Patch("", PaymentListener.class, "onCertified", "ignoreFailedWrite")),
  AN_OLD_RETURN_ERASES_A_LATER_PAYOUT(
      InjectedBugSearch.EVENT, new Patch("", Payouts.class, "book", "bookForLatestAttempt")),
  RESERVING_A_PAYOUT_IGNORES_ITS_HOLD(
      InjectedBugSearch.EVENT,
      new Patch(ManualPayouts.class.getName(), Payouts.class, "reserve", "recordUnlessOrdered")),
  A_PAYOUTS_REFERENCE_PROVES_A_RETURN(
      InjectedBugSearch.EVENT,
      new Patch("", "io.meshpay.gateway.bank.BankEntryParser", "isProvenReturn", "yes")),
  A_REJECTED_TRANSFER_STAYS_PAID(
      InjectedBugSearch.EVENT, new Patch("", Payouts.class, "markFailed", "yes")),
  A_DOUBTFUL_RETURN_STAYS_PAID(
      InjectedBugSearch.EVENT, new Patch("", Payouts.class, "link", "linkOnlyDebits")),
  A_RETURN_IS_BOOKED_AWAY_IN_BULK(
      InjectedBugSearch.EVENT,
      new Patch("", "io.meshpay.gateway.bank.StatementEntry", "needsOwnBooking", "no")),
  THE_FINAL_REPORT_IGNORES_THE_BANK(
      InjectedBugSearch.EVENT,
      new Patch("", "io.meshpay.gateway.bank.BankBalance", "isProblem", "no")),
  A_RESTORE_NEEDS_NO_NEW_COUNT(
      InjectedBugSearch.EVENT,
      new Patch(
          "io.meshpay.site.accounts.payout.ReportChecks",
          "io.meshpay.site.accounts.action.SiteState",
          "restores",
          "noRestores")),
  A_GAP_HOLDS_NO_WITHDRAWAL(
      InjectedBugSearch.EVENT,
      new Patch(
          "io.meshpay.gateway.ledger.WithdrawalRepository",
          String.class,
          "formatted",
          "formatWithoutGap")),
  A_REPEATED_REFUND_RESTORES_NO_ITEMS(
      InjectedBugSearch.EVENT,
      new Patch(
          "io.meshpay.site.accounts.till.TillRefunds",
          "io.meshpay.site.accounts.action.SiteState",
          "restores",
          "noRestores")),
  A_VISITOR_IS_NOT_TOLD_OF_A_RETURN(
      InjectedBugSearch.EVENT,
      new Patch(
          "io.meshpay.site.accounts.withdrawal.VisitorWithdrawals",
          "io.meshpay.gateway.bank.PayoutRedirects",
          "failedAttempt",
          "noAttempt")),
  A_SUSPENDED_PAYEE_IS_PAID(
      InjectedBugSearch.EVENT,
      new Patch(
          Payouts.class.getName(), "io.meshpay.gateway.ledger.Payees$Payee", "isSuspended", "no")),
  A_SECOND_CARD_PAYS_A_PAID_SALE(
      InjectedBugSearch.EVENT,
      new Patch(
          "io.meshpay.site.accounts.card.CardPayments", "java.util.Set", "remove", "removeAll")),
  A_CREW_CARD_IS_CASHED(
      InjectedBugSearch.EVENT,
      new Patch(CardMoves.class.getName(), CardRegistry.class, "cashable", "anyUsableCard")),
  LIMITS_FOLLOW_THE_WALL_CLOCK(
      InjectedBugSearch.EVENT, new Patch("", LedgerClock.class, "steadyMillis", "wallMillis")),
  A_CANCELLED_SALE_IS_COLLECTED(
      InjectedBugSearch.EVENT, new Patch("", RefundQueue.class, "cancel", "forgetCancellation")),
  A_MISSING_PIN_ENDS_THE_ATTEMPT(
      InjectedBugSearch.EVENT,
      new Patch("", "io.meshpay.gateway.site.SiteRefusal", "isOutcome", "yes")),
  THE_OTHER_ROUTES_ID_SWALLOWS_A_CREDIT(
      InjectedBugSearch.EVENT,
      new Patch("", "io.meshpay.gateway.ledger.Credit", "paysSameAs", "yes")),
  A_REPLY_PRECEDES_THE_LOGS_ACKNOWLEDGEMENT(
      InjectedBugSearch.EVENT, new Patch("", CommitBarrier.class, "await", "nothing")),
  AN_APPEND_IGNORES_ITS_GENERATION(
      InjectedBugSearch.EVENT, new Patch("", LogState.class, "isCurrent", "yes")),
  A_SPARE_TAKES_SILENCE_FOR_NO_LOG(
      InjectedBugSearch.EVENT, new Patch("", LogAccess.class, "presence", "alwaysAbsent")),
  A_LEADER_SIGNS_BEFORE_THE_COMMIT(
      InjectedBugSearch.CLUSTER,
      new Patch("", "io.meshpay.cluster.log.Leadership", "isSettled", "yes"),
      new Patch("", "io.meshpay.cluster.log.Leadership", "await", "asWanted")),
  A_STALE_FENCING_TOKEN_IS_ACCEPTED(
      InjectedBugSearch.CLUSTER,
      new Patch(ReplicaStateMachine.class.getName(), Checkpoint.class, "fencingToken", "zero"),
      new Patch("", "io.meshpay.cluster.log.LogEntry$Changes", "fencingToken", "zero"),
      new Patch("", "io.meshpay.cluster.log.LogEntry$FileChange", "fencingToken", "zero")),
  A_REPEATED_CREDIT_IS_APPLIED_AGAIN(
      InjectedBugSearch.CLUSTER,
      new Patch(CrossShardCredits.class.getName(), CrossShardCredits.class, "apply", "applyAgain")),
  A_BATCH_WAITS_ONLY_FOR_ITS_FIRST_PAYEE(
      InjectedBugSearch.CLUSTER,
      new Patch(
          "io.meshpay.cluster.credit.Beneficiaries",
          ShardMap.class,
          "shardOf",
          "shardInFirstOrder")),
  A_MIXED_BATCH_IS_ROUTED(
      InjectedBugSearch.CLUSTER,
      new Patch(BatchRouting.class.getName(), ShardMap.class, "shardOf", "shardInFirstOrder")),
  A_HELD_BATCH_RELEASES_ONE_FRAME(
      InjectedBugSearch.CLUSTER,
      new Patch(
          "io.meshpay.cluster.credit.AcknowledgementGate", Link.class, "completed", "completeOne")),
  A_BATCH_IS_REPLICATED_WITH_ONE_PATH(
      InjectedBugSearch.CLUSTER,
      new Patch(
          "io.meshpay.pipeline.signature.OrderBatchCache$Entry",
          MerkleTree.class,
          "copyPath",
          "copyFirstPath")),
  A_REPLICA_PRUNES_AN_UNDELIVERED_CREDIT(
      InjectedBugSearch.CLUSTER,
      new Patch("", ReplicaPruneGuard.class, "deletablePosition", "asWanted")),
  A_NEW_LEADER_FORGETS_THE_STOP(
      InjectedBugSearch.CLUSTER,
      new Patch(ClosingShard.class.getName(), ReadableDisk.class, "exists", "no")),
  AN_EXPORT_OVERTAKES_A_CREDIT(
      InjectedBugSearch.CLUSTER,
      new Patch(
          ClosingShard.class.getName(),
          ChangeSources.Credits.class,
          "delivered",
          "deliveredAtOnce")),
  AN_ACKNOWLEDGEMENT_PRECEDES_ITS_CREDIT(
      InjectedBugSearch.CLUSTER,
      new Patch(
          "io.meshpay.cluster.credit.AcknowledgementGate$GatedFrame",
          LongSupplier.class,
          "getAsLong",
          "zero"));

  /**
   * Replaces the calls to one method.
   *
   * @param caller the calling class; empty for all classes
   * @param replacement the {@link BuggyReplacements} method to call instead
   */
  record Patch(String caller, String owner, String method, String replacement) {
    Patch(String caller, Class<?> owner, String method, String replacement) {
      this(caller, owner.getName(), method, replacement);
    }
  }

  /** The faults that expose this bug quickly; empty for all faults, or the cluster scenario. */
  final String faults;

  /** Several patches are needed where production code has more than one defence. */
  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  final List<Patch> patches;

  InjectedBug(String caller, Class<?> owner, String method, String replacement) {
    this(caller, owner.getName(), method, replacement);
  }

  InjectedBug(String caller, String owner, String method, String replacement) {
    this("", new Patch(caller, owner, method, replacement));
  }

  InjectedBug(String faults, Patch... patches) {
    this.faults = faults;
    this.patches = List.of(patches);
  }

  boolean needsBatches() {
    return faults.equals(InjectedBugSearch.BATCHES);
  }

  boolean needsCluster() {
    return faults.startsWith(InjectedBugSearch.CLUSTER);
  }

  /** Returns whether only runs with a committee change are searched for this bug. */
  boolean needsChanges() {
    return faults.startsWith("committee-change");
  }
}

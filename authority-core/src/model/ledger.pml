/*
 * One account through any number of epochs: vote, execute, thaw, stop, report and carry.
 * docs/safety/invariants.md has the argument. ballots.pml shows that an epoch has one successor,
 * whose opening is derived from reports. Here the next epoch starts from any opening that reports
 * can justify.
 *
 * The payer has signed conflicting orders and every possible thaw, and anybody may send them to any
 * member at any time. A certificate counts as accepted by its payee as soon as its votes exist,
 * even if no member ever sees it.
 *
 * Properties:
 *   oneVote            A sequence number has one certificate over all epochs, unless a final thaw
 *                      pays them all. A thaw conflicts with no certificate of its epoch.
 *   noLostCertificate  An opening pays or carries every certified order, and pays every final thaw.
 *   noOverdraft        No member pays an order twice, beyond the balance, or without the payer's
 *                      signature.
 *   noDeadEnd          From every state, the honest members alone can change the committee, pay
 *                      every certificate and leave the account usable.
 */
#include "common.pml"

mtype = { oneVote, noLostCertificate, noOverdraft, noDeadEnd }

/* Each rule has a switch. Its row names the property that fails without it, and the Java method. */
mtype = {
  certificateNeedsQuorum,   /* oneVote            CertificateCheck.check */
  voteOnlyNextNumber,       /* oneVote            PaymentRules.isNext */
  onePendingOrder,          /* oneVote            PaymentRules.decideWithPendingOrder */
  voteNeedsFunds,           /* noOverdraft        PaymentRules.isCovered */
  voteIsDurable,            /* oneVote            LocalCommit.awaitCommitted */
  lostDataSignsNothing,     /* oneVote            DataLossGuard.requireNewest */
  executeOnce,              /* noOverdraft        PaymentRules.isNextToExecute */
  executeOnlyOwnEpoch,      /* noLostCertificate  CertificatePrechecker.checkEpoch */
  acknowledgementIsDurable, /* noLostCertificate  LocalCommit.awaitCommitted */
  oneThawVote,              /* oneVote            ThawRules.decideVote */
  thawUsesOwnNumber,        /* oneVote            ThawRules.allowsOwnNumber */
  thawListsExecuted,        /* oneVote            ThawRules.listsExecuted */
  thawListsPending,         /* oneVote            ThawRules.listsPending */
  thawListsCarried,         /* noLostCertificate  ThawRules.listsCarried */
  thawCancelsWithdrawal,    /* noDeadEnd          ThawRules.isCancellable */
  thawNeedsFunds,           /* noOverdraft        ThawRules.allowsFunds */
  thawSkipsExecuted,        /* noOverdraft        ThawRules.unpaid */
  thawVoteBinds,            /* oneVote            PaymentRules.allowsBesideThaw */
  receiptNeedsFinalThaw,    /* oneVote            QuorumProofVerifier.examineThawReceipt */
  stopEndsVotes,            /* noLostCertificate  RequestApplier.mayVote */
  stopEndsAcknowledgements, /* noLostCertificate  RequestApplier.mayVote */
  stopSurvivesRestart,      /* noLostCertificate  ChangeParticipant.isStopped */
  stopPrecedesReport,       /* noLostCertificate  CommandInbox.refusalOf */
  stoppedMemberCatchesUp,   /* noDeadEnd          CommandExecutor.reconcile */
  openingNeedsQuorum,       /* noLostCertificate  ReportQuorum.hasQuorum */
  openingNeedsOneState,     /* noLostCertificate  ReportQuorum.nameOneState */
  carryCountsAbsent,        /* noLostCertificate  CarryRule.absentPower */
  carryCountsConcealed,     /* noLostCertificate  CarryRule.concealedPower */
  carryOnlyPayable,         /* noOverdraft        CarryRule.isPayable */
  carryOnlySigned,          /* noOverdraft        CarryRule.isSignedByPayer */
  carriedStaysCarried,      /* noLostCertificate  CarryRule.carriedBefore */
  loneCarriedIsPending,     /* noDeadEnd          LedgerImport.carry */
  carriedNeedsCertificate,  /* oneVote            PaymentRules.allowsCarried */
  certificateGetsVotes,     /* noDeadEnd          PaymentRules.allowsCarried */
  voteOnlyCarried           /* redundant          CarriedOrders.contains */
}

/* The orders, which a trace shows as these numbers. Each moves one unit. All but N have number 0. */
#define A 1
#define B 2
#define C 4
#define N 8       /* a transfer with number 1 */
#define W 16      /* a withdrawal */
#define FORGED 32 /* a transfer that the payer has not signed */

#ifdef LARGE
#define TRANSFERS (A | B | C | N)
#else
#define TRANSFERS (A | B | N)
#endif
#define ORDERS (TRANSFERS | W)
#define NUMBER_OF(orders) (HAS(orders, N) -> 1 : 0)
#define UNDER(number) ((number) == 0 -> A | B | C | W | FORGED : ((number) == 1 -> N : 0))
#define COST(orders) \
  (HAS(orders, A) + HAS(orders, B) + HAS(orders, C) + HAS(orders, N) + HAS(orders, W))
#define AMPLE 4 /* a balance that covers everything */

/*
 * A thaw is identified by the transfers that it lists, so the thaws are 1 to 8. Its own number is
 * the one after theirs.
 */
#define IS_THAW(list) IS_SUBSET(list, TRANSFERS)
#define THAW(list) (1 << ((list) - 1)) /* as an element of a set of thaws */

typedef Account {
  byte next;    /* the next sequence number */
  byte paid;    /* the orders that have moved money */
  byte last;    /* AccountRecord.fingerprint: the transfer executed last, in this epoch */
  byte pending; /* the order that has the vote of the next number */
  byte thaw     /* the thaw that has a vote */
}

typedef Member {
  Account memory;
  Account disk;
  bool hasStopFile;
  bool isStopped; /* in memory */
  bool hasReported;
  Account report;
  byte votes; /* what it has signed in this epoch */
  byte thawVotes;
  byte thawAcknowledgements
}

Member member[HONEST];
byte balance;     /* before any payment */
byte openingNext; /* the opening of the current epoch */
byte openingPaid;
byte carried;

byte certified; /* in this epoch */
byte certifiedThaws;
byte finalThaws;
byte certifiedEarlier;
byte certifiedThawsEarlier;
byte thawed; /* the transfers that the final thaws of all epochs list */

/* The current request. */
byte order;
byte list;

hidden byte i, each, due, support, nextCarried;

#define ACCOUNT member[m].memory
#define CARRIED_AT(account) (account.next == openingNext -> carried : 0)

inline copy(to, from) {
  to.next = from.next;
  to.paid = from.paid;
  to.last = from.last;
  to.pending = from.pending;
  to.thaw = from.thaw
}

/* The journal's fsync, or a crash and a restart from the disk. */
inline commit() {
  if
  :: crashes ->
    printf("member %d crashes before the fsync\n", m);
    WITNESS(crashLosesUnsentVote, ACCOUNT.pending != member[m].disk.pending);
    copy(member[m].memory, member[m].disk);
    member[m].isStopped = member[m].hasStopFile && RULE(stopSurvivesRestart)
  :: else -> copy(member[m].disk, member[m].memory)
  fi
}

#define MAY_VOTE (!member[m].isStopped || !RULE(stopEndsVotes))

/* ---- Orders ---- */

/* PaymentRules.allowsCarried. The sender shows an earlier certificate if there is one. */
#define ALLOWS_CARRIED \
  (((HAS(certifiedEarlier, order) && RULE(certificateGetsVotes)) || \
    !RULE(carriedNeedsCertificate)) && \
   (HAS(carried, order) || !RULE(voteOnlyCarried)))

/* PaymentRules.decideVote and LedgerWithdrawals.vote, in the order of their checks. */
#define GETS_VOTE \
  ((NUMBER_OF(order) == ACCOUNT.next || !RULE(voteOnlyNextNumber)) && \
   (ACCOUNT.pending != 0 && RULE(onePendingOrder) -> ACCOUNT.pending == order : \
    ((ACCOUNT.thaw == 0 || HAS(ACCOUNT.thaw, order) || !RULE(thawVoteBinds)) && \
     (CARRIED_AT(ACCOUNT) != 0 -> ALLOWS_CARRIED : \
      (COST(ACCOUNT.paid) < balance || !RULE(voteNeedsFunds))))))

inline vote() {
  printf("member %d votes for order %d\n", m, order);
  ACCOUNT.pending = order;
  replies = !crashes || !RULE(voteIsDurable);
  commit();
  member[m].votes = member[m].votes | (replies -> order : 0)
}

inline pay(orders) {
  CHECK(noOverdraft, !HAS(orders, ACCOUNT.paid | FORGED) && COST(ACCOUNT.paid | orders) <= balance);
  ACCOUNT.paid = ACCOUNT.paid | orders
}

/* AccountRecord.advance */
inline advance() {
  ACCOUNT.next++;
  ACCOUNT.pending = 0;
  ACCOUNT.thaw = (ACCOUNT.next > NUMBER_OF(ACCOUNT.thaw) + 1 -> 0 : ACCOUNT.thaw)
}

/* PaymentRules.decideExecution. It checks no funds, because a certificate is final. */
#define IS_NEXT_TO_EXECUTE \
  (NUMBER_OF(order) == ACCOUNT.next || (NUMBER_OF(order) < ACCOUNT.next && !RULE(executeOnce)))

inline execute() {
  printf("member %d executes order %d\n", m, order);
  pay(order);
  advance();
  ACCOUNT.last = order & ~W;
  commit()
}

/* ---- Thaws ---- */

#define IS_PARTLY_PAID (ACCOUNT.next == NUMBER_OF(list) + 1)
#define IS_DUE (ACCOUNT.next == NUMBER_OF(list) || IS_PARTLY_PAID)
#define UNPAID (list & ~ACCOUNT.last)

#define ALLOWS_OWN_NUMBER \
  (!IS_PARTLY_PAID || (ACCOUNT.pending == 0 && CARRIED_AT(ACCOUNT) == 0) || \
   !RULE(thawUsesOwnNumber))
#define ALLOWS_LIST \
  (IS_PARTLY_PAID -> HAS(list, ACCOUNT.last) || !RULE(thawListsExecuted) : \
   ((IS_SUBSET(ACCOUNT.pending, list) || !RULE(thawListsPending)) && \
    (IS_SUBSET(CARRIED_AT(ACCOUNT), list | (RULE(thawCancelsWithdrawal) -> W : 0)) || \
     !RULE(thawListsCarried))))
#define ALLOWS_FUNDS (COST(ACCOUNT.paid | UNPAID) <= balance || !RULE(thawNeedsFunds))

/* ThawRules.decideVote */
#define THAW_GETS_VOTE \
  (IS_DUE && (ACCOUNT.thaw == list || \
    ((ACCOUNT.thaw == 0 || !RULE(oneThawVote)) && ALLOWS_OWN_NUMBER && ALLOWS_LIST && ALLOWS_FUNDS)))

inline voteForThaw() {
  printf("member %d votes for the thaw of %d\n", m, list);
  ACCOUNT.thaw = list;
  replies = !crashes || !RULE(voteIsDurable);
  commit();
  member[m].thawVotes = member[m].thawVotes | (replies -> THAW(list) : 0)
}

/* LedgerThaws.execute. A stopped member executes only for the coordinator, and signs nothing. */
inline executeThaw() {
  if
  :: IS_DUE && (!IS_PARTLY_PAID || HAS(list, ACCOUNT.last)) ->
    printf("member %d executes the thaw of %d\n", m, list);
    WITNESS(thawAfterExecution, IS_PARTLY_PAID);
    WITNESS(thawCancelsCertifiedWithdrawal, HAS(CARRIED_AT(ACCOUNT) & certifiedEarlier, W));
    due = (RULE(thawSkipsExecuted) -> UNPAID : list);
    pay(due);
    ACCOUNT.next = NUMBER_OF(list) + 1;
    advance();
    ACCOUNT.last = 0
  :: else
  fi;
  replies = ACCOUNT.next > NUMBER_OF(list) + 1 &&
    (!crashes || !RULE(acknowledgementIsDurable)) &&
    (!member[m].isStopped || !RULE(stopEndsAcknowledgements));
  commit();
  member[m].thawAcknowledgements = member[m].thawAcknowledgements | (replies -> THAW(list) : 0)
}

/* LedgerThaws.voteForReceipt: a vote for a transfer that a final thaw has paid. */
#define RECEIPT_GETS_VOTE (ACCOUNT.next > NUMBER_OF(list) + 1)

inline voteForReceipt() {
  printf("member %d votes for the receipt of order %d\n", m, order);
  commit();
  member[m].votes = member[m].votes | (crashes -> 0 : order)
}

/* ---- Certificates ---- */

#define EVER_CERTIFIED (certified | certifiedEarlier)

inline countSignatures() {
  certified = certified | SIGNED_BY_QUORUM(member[0].votes, member[1].votes, member[2].votes) |
    (RULE(certificateNeedsQuorum) -> 0 : member[0].votes | member[1].votes | member[2].votes);
  certifiedThaws = certifiedThaws |
    SIGNED_BY_QUORUM(member[0].thawVotes, member[1].thawVotes, member[2].thawVotes);
  finalThaws = finalThaws | SIGNED_BY_QUORUM(member[0].thawAcknowledgements,
    member[1].thawAcknowledgements, member[2].thawAcknowledgements);
  /* Reduces the number of states: a signature no longer matters once it has a quorum. */
  for (i : 0 .. HONEST - 1) {
    member[i].votes = member[i].votes & ~certified;
    member[i].thawVotes = member[i].thawVotes & ~certifiedThaws;
    member[i].thawAcknowledgements = member[i].thawAcknowledgements & ~finalThaws
  }
  for (each : 1 .. 8) {
    if
    :: HAS(certifiedThaws, THAW(each)) ->
      thawed = thawed | (HAS(finalThaws, THAW(each)) -> each : 0);
      CHECK(oneVote, IS_SUBSET(certified & UNDER(NUMBER_OF(each)), each));
      CHECK(oneVote, !HAS(EVER_CERTIFIED, UNDER(NUMBER_OF(each) + 1)))
    :: else
    fi
  }
  CHECK(oneVote, !HAS_SEVERAL(certifiedThaws));
  if
  :: HAS(thawed, UNDER(0)) ->
    /* The withdrawal of an earlier epoch is cancelled. */
    CHECK(oneVote, IS_SUBSET(certified | (certifiedEarlier & ~W), thawed))
  :: else -> CHECK(oneVote, !HAS_SEVERAL(EVER_CERTIFIED & UNDER(0)))
  fi
}

/* ---- The committee change ---- */

/* CommandExecutor.stop */
inline stop() {
  printf("member %d stops\n", m);
  member[m].hasStopFile = true;
  member[m].isStopped = true
}

/*
 * CommandExecutor.report. A member may report repeatedly, but an opening uses one of its reports,
 * so the model keeps only that one. It holds neither the fingerprint nor the vote for a thaw.
 */
inline signReport() {
  printf("member %d reports\n", m);
  member[m].hasReported = true;
  member[m].report.next = ACCOUNT.next;
  member[m].report.paid = ACCOUNT.paid;
  member[m].report.pending = ACCOUNT.pending
}

/*
 * The report quorum. The first honest reporter is m, whose state the opening takes. The Byzantine
 * member, if it takes part, reports that state, and "order" as pending.
 */
byte reporters;
#define BYZANTINE 8
#define REPORTS(index) HAS(reporters, 1 << (index))
#define REPORTERS (REPORTS(0) + REPORTS(1) + REPORTS(2) + REPORTS(3))
#define REPORTED member[m].report
#define MATCHES(index) \
  (member[index].hasReported && \
   ((member[index].report.next == REPORTED.next && member[index].report.paid == REPORTED.paid) || \
    !RULE(openingNeedsOneState)))
#define SUPPORTS(index) (REPORTS(index) && member[index].report.pending == each)

/* CarryRule.mayHaveCertificate */
#define MAY_HAVE_CERTIFICATE \
  (support + (RULE(carryCountsAbsent) -> HONEST + FAULTY - REPORTERS : 0) >= \
   QUORUM - (RULE(carryCountsConcealed) -> FAULTY : 0))

/* EpochState.canCarry */
#define IS_PAYABLE \
  (HAS(UNDER(REPORTED.next), each) && (COST(REPORTED.paid) < balance || !RULE(carryOnlyPayable)))

/* CarryRule.carried */
inline deriveCarried() {
  nextCarried = (RULE(carriedStaysCarried) -> CARRIED_AT(REPORTED) : 0);
  each = (nextCarried == 0 -> 1 : 2 * FORGED);
  do
  :: each <= FORGED ->
    support = SUPPORTS(0) + SUPPORTS(1) + SUPPORTS(2) + (REPORTS(3) && order == each);
    if
    :: support > 0 && MAY_HAVE_CERTIFICATE && IS_PAYABLE &&
       (each != FORGED || !RULE(carryOnlySigned)) ->
      nextCarried = nextCarried | each
    :: else
    fi;
    each = 2 * each
  :: else -> break
  od
}

/* EpochState.importInto: a member of the new epoch starts with an empty journal. */
inline importOpening(index) {
  member[index].memory.next = openingNext;
  member[index].memory.paid = openingPaid;
  member[index].memory.last = 0;
  member[index].memory.pending = (!HAS_SEVERAL(carried) && RULE(loneCarriedIsPending) -> carried : 0);
  member[index].memory.thaw = 0;
  copy(member[index].disk, member[index].memory)
}

/*
 * What the old members do afterwards cannot depend on the new epoch, so the search covers it by
 * letting them do it before.
 */
inline startNextEpoch() {
  deriveCarried();
  printf("the reporters %d open the next epoch: number %d, paid %d, carried %d\n",
    reporters, REPORTED.next, REPORTED.paid, nextCarried);
  /* Only a thaw spends two numbers while a withdrawal of an earlier epoch is unpaid. */
  certifiedEarlier = certifiedEarlier & ~(REPORTED.next > 1 -> W & ~REPORTED.paid : 0);
  CHECK(noLostCertificate, IS_SUBSET(EVER_CERTIFIED, REPORTED.paid | nextCarried));
  CHECK(noLostCertificate, IS_SUBSET(thawed | openingPaid, REPORTED.paid));
  openingNext = REPORTED.next;
  openingPaid = REPORTED.paid;
  carried = nextCarried;
  certifiedEarlier = EVER_CERTIFIED;
  certifiedThawsEarlier = (RULE(executeOnlyOwnEpoch) -> 0 : certifiedThawsEarlier | certifiedThaws);
  certified = 0; certifiedThaws = 0; finalThaws = 0;
  c_code { memset(now.member, 0, sizeof now.member); };
  for (i : 0 .. HONEST - 1) {
    importOpening(i)
  }
}

inline clearRequest() {
  m = 0; crashes = false; replies = false; order = 0; list = 0; reporters = 0
}

inline endStep() {
  countSignatures();
  WITNESS(votesAreSplit,
    COST(member[0].disk.pending | member[1].disk.pending | member[2].disk.pending) == 3);
  WITNESS(carriedOrderIsCertifiedAgain, HAS_SEVERAL(carried) && HAS(certified, certifiedEarlier));
  WITNESS(thawGivesSeveralReceipts, HAS_SEVERAL(certified & UNDER(0)));
  WITNESS(thawOfSecondNumber, HAS(finalThaws, THAW(N)));
  SORT_MEMBERS;
  clearRequest()
}

/* ---- After the faults have stopped ---- */

#define PAID_BY_ANY (member[0].disk.paid | member[1].disk.paid | member[2].disk.paid)
#define ANY_BEYOND(number) \
  (member[0].disk.next > number || member[1].disk.next > number || member[2].disk.next > number)

/* LedgerReconciler.run: delivers the certificates that some honest member has executed. */
inline reconcile() {
  order = 1;
  do
  :: order <= W ->
    if
    :: HAS(certified & PAID_BY_ANY & UNDER(0), order) && IS_NEXT_TO_EXECUTE -> execute()
    :: else
    fi;
    order = 2 * order
  :: else -> break
  od;
  order = N;
  if
  :: HAS(certified & PAID_BY_ANY, N) && IS_NEXT_TO_EXECUTE -> execute()
  :: else
  fi;
  for (list : 1 .. 8) {
    if
    :: HAS(certifiedThaws, THAW(list)) && ANY_BEYOND(NUMBER_OF(list) + 1) -> executeThaw()
    :: else
    fi
  }
}

#define ALL_HONEST(step) for (m : 0 .. HONEST - 1) { step }

bool payeeReturns;

/*
 * The remedy of the manual: change the committee. The coordinator then completes a lone carried
 * order, a payee shows their certificate, or the payer tops up the account and thaws it.
 */
inline recover() {
  printf("the faults stop, and an operator changes the committee\n");
  ALL_HONEST(stop());
  for (m : 0 .. HONEST - 1) {
    if
    :: RULE(stoppedMemberCatchesUp) -> reconcile()
    :: else
    fi;
    signReport()
  }
  m = 0;
  CHECK(noDeadEnd, MATCHES(1) && MATCHES(2));
  reporters = 1 | 2 | 4;
  order = 0;
  startNextEpoch();
  order = (HAS_SEVERAL(carried) -> (payeeReturns -> carried & certifiedEarlier : 0) : carried);
  list = carried & TRANSFERS;
  if
  :: order != 0 ->
    ALL_HONEST(CHECK(noDeadEnd, GETS_VOTE); vote());
    ALL_HONEST(CHECK(noDeadEnd, IS_NEXT_TO_EXECUTE); execute())
  :: order == 0 && carried != 0 ->
    balance = AMPLE;
    ALL_HONEST(CHECK(noDeadEnd, THAW_GETS_VOTE); voteForThaw());
    ALL_HONEST(executeThaw())
  :: else
  fi;
  ALL_HONEST(CHECK(noDeadEnd, IS_SUBSET(certifiedEarlier & TRANSFERS, ACCOUNT.paid) &&
    ACCOUNT.pending == 0 && ACCOUNT.thaw == 0 && CARRIED_AT(ACCOUNT) == 0))
}

/* ---- Every interleaving ---- */

#define EXECUTABLE (certified | (RULE(executeOnlyOwnEpoch) -> 0 : certifiedEarlier))
#define IS_EXECUTABLE_THAW(n) HAS(certifiedThaws | certifiedThawsEarlier, THAW(n))
#define IS_RECEIPT_THAW(n) (IS_THAW(n) && (HAS(finalThaws, THAW(n)) || !RULE(receiptNeedsFinalThaw)))

/* After its report, a member's state matters only if it can still sign. */
#define IS_ACTIVE \
  (!member[m].hasReported || MAY_VOTE || !RULE(stopEndsAcknowledgements))

inline includeReport(index) {
  if
  :: index != m && (index > m || !RULE(openingNeedsOneState)) && MATCHES(index) ->
    reporters = reporters | (1 << index)
  :: skip
  fi
}

bool hasEnded;

init {
  atomic {
    READ_SWITCHES;
    if
    :: balance = 1
    :: balance = AMPLE
#ifdef LARGE
    :: balance = 2
#endif
    fi
  }
end:
  do
  :: atomic {
      !hasEnded;
      pickMember();
      if
      :: MAY_VOTE ->
        PICK_ELEMENT(order, ORDERS | carried);
        HANDLE(GETS_VOTE, vote())
      :: MAY_VOTE ->
        PICK_NUMBER(list, IS_THAW);
        HANDLE(THAW_GETS_VOTE, voteForThaw())
      :: IS_ACTIVE && EXECUTABLE != 0 ->
        PICK_ELEMENT(order, EXECUTABLE);
        HANDLE(IS_NEXT_TO_EXECUTE, execute())
      :: IS_ACTIVE && (certifiedThaws | certifiedThawsEarlier) != 0 ->
        PICK_NUMBER(list, IS_EXECUTABLE_THAW);
        HANDLE(true, executeThaw())
      :: MAY_VOTE && (finalThaws != 0 || !RULE(receiptNeedsFinalThaw)) ->
        PICK_NUMBER(list, IS_RECEIPT_THAW);
        PICK_ELEMENT(order, list);
        HANDLE(RECEIPT_GETS_VOTE, voteForReceipt())
      :: d_step { !member[m].isStopped -> stop(); endStep() }
      :: d_step {
          !member[m].hasReported && (member[m].isStopped || !RULE(stopPrecedesReport)) ->
          signReport(); endStep()
        }
      :: d_step { crashes = true; commit(); endStep() }
      /* A member that has lost its journal signs nothing, like one that never takes a step. */
      :: d_step {
          !RULE(lostDataSignsNothing) ->
          printf("member %d loses its journal\n", m); importOpening(m); endStep()
        }
      :: member[m].hasReported ->
        reporters = 1 << m;
        includeReport(0);
        includeReport(1);
        includeReport(2);
        if
        :: REPORTERS >= QUORUM - FAULTY || !RULE(openingNeedsQuorum) ->
          if
          :: REPORTERS >= QUORUM
          :: reporters = reporters | BYZANTINE
          :: reporters = reporters | BYZANTINE; PICK_ELEMENT(order, ORDERS | FORGED)
          fi;
          d_step {
            WITNESS(changeDropsCertifiedThaw, certifiedThaws != 0 && REPORTED.next == 0);
            WITNESS(carriedThroughTwoChanges, HAS(CARRIED_AT(REPORTED), certifiedEarlier));
            WITNESS(hiddenCertificateIsCarried, HAS(certified, ~PAID_BY_ANY));
            startNextEpoch();
            endStep()
          }
        :: else -> m = 0; reporters = 0
        fi
      fi
    }
  :: atomic {
      !hasEnded && IS_CHECKED(noDeadEnd);
      if
      :: payeeReturns = false
      :: EVER_CERTIFIED != 0 -> payeeReturns = true
      fi;
      d_step {
        recover();
        /* All such runs end in one state. */
        c_code { memset(now.member, 0, sizeof now.member); };
        clearRequest();
        payeeReturns = false;
        balance = 0; openingNext = 0; openingPaid = 0; carried = 0; thawed = 0;
        certifiedEarlier = 0; certifiedThawsEarlier = 0;
        hasEnded = true
      }
    }
  od
}

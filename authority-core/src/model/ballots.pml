/*
 * The agreement on one successor: promise, accept, seal.
 * docs/safety/invariants.md has the argument.
 *
 * Two coordinators, each with a plan of its own, send any command for which the signatures exist,
 * to any member and in any order. That includes everything that an honest coordinator does, and
 * also its crashes, lost and late messages, and a stolen coordinator key.
 *
 * Properties:
 *   oneSuccessor       All links name the same successor.
 *   noLostCertificate  A link's opening was derived from reports. ledger.pml continues from there.
 *   noDeadEnd          From every state, an honest coordinator obtains a link without the
 *                      Byzantine member's signatures.
 */
#include "common.pml"

mtype = { oneSuccessor, noLostCertificate, noDeadEnd }

/* Each rule has a switch. Its row names the property that fails without it, and the Java method. */
mtype = {
  promiseOnlyRises,         /* oneSuccessor       CommandExecutor.stop */
  newBallotClearsAccept,    /* noDeadEnd          SealingState.promising */
  newBallotKeepsLock,       /* oneSuccessor       SealingState.promising */
  oneAcceptPerBallot,       /* oneSuccessor       SealingState.hasAcceptedOther */
  lockBinds,                /* oneSuccessor       SealingState.lockPermits */
  laterQuorumUnlocks,       /* noDeadEnd          SealingState.lockPermits */
  onlyLaterQuorumUnlocks,   /* oneSuccessor       SealingState.lockPermits */
  acceptIsDurable,          /* oneSuccessor       CommandExecutor.accept */
  lockIsDurable,            /* oneSuccessor       CommandExecutor.seal */
  sealNamesBallot,          /* oneSuccessor       CommitteeLink.sealMessage */
  linkNeedsQuorum,          /* oneSuccessor       CommitteeChain.extend */
  ignoreLowerBallot,        /* oneSuccessor       CommandInbox.refusalOf */
  promiseComesFirst,        /* oneSuccessor       CommandInbox.refusalOf */
  recheckAfterDownload,     /* oneSuccessor       CommandExecutor.acceptDerived */
  memberDerivesOpening,     /* noLostCertificate  CommandExecutor.acceptDerived */
  resumeVerifiesQuorum,     /* oneSuccessor       CommandExecutor.resume */
  resumeOnlyEarlier,        /* redundant          CommandExecutor.resume */
  sealVerifiesQuorum,       /* oneSuccessor       CommandExecutor.seal */
  sealOnlyPromised,         /* oneSuccessor       SealingState.maySeal */
  resumeHighestLock,        /* noDeadEnd          BallotHistory.addLock */
  lateLockRestarts,         /* noDeadEnd          SealingAttempt.run */
  completeLocked,           /* noDeadEnd          SealingAttempt.mustComplete */
  lostDataSignsNothing      /* oneSuccessor       CommandExecutor.requireIntactData */
}

#ifdef LARGE
#define BALLOTS 5
#else
#define BALLOTS 4
#endif

/* Ballot.compareTo orders ballots by plan and then by attempt. 0 means none. */
#define PLAN_OF(ballot) ((ballot) <= (BALLOTS + 1) / 2 -> 1 : 2)
#define LAST_BALLOT (BALLOTS + 1) /* reserved for the check of noDeadEnd */

/*
 * A successor is a plan with an opening. Different report quorums give different openings: the
 * first plan has two of them, and the second plan has one.
 */
#define SUCCESSORS_OF(plan) ((plan) == 1 -> 1 | 2 : 4)
#define DERIVED (SUCCESSORS_OF(1) | SUCCESSORS_OF(2))
#define UNDERIVED 8 /* a successor whose opening no reports justify */

typedef SealingState {
  byte promise;
  byte accepted;
  byte lockBallot;
  byte lock
}

typedef Member {
  SealingState memory;
  SealingState disk;
  byte accepts[LAST_BALLOT + 1]; /* the successors that it has signed, by ballot */
  byte seals[LAST_BALLOT + 1]
}

Member member[HONEST];
byte acceptQuorums[LAST_BALLOT + 1]; /* the successors that a quorum has accepted, by ballot */
byte links;                          /* the successors that a quorum has sealed in one ballot */

/* The current command. */
byte ballot;
byte successor;
byte quorumBallot; /* the ballot of the accept quorum that it shows, or 0 */

hidden byte b, i;

#define STATE member[m].memory

inline copy(to, from) {
  to.promise = from.promise;
  to.accepted = from.accepted;
  to.lockBallot = from.lockBallot;
  to.lock = from.lock
}

/* SealingRecord.save, or a crash and a restart from the disk. */
inline save() {
  if
  :: crashes ->
    WITNESS(crashLosesUnsavedLock, STATE.lockBallot != member[m].disk.lockBallot);
    printf("member %d crashes before the fsync\n", m);
    copy(member[m].memory, member[m].disk)
  :: else -> copy(member[m].disk, member[m].memory)
  fi
}

/* CommandExecutor.stop */
inline promiseBallot() {
  printf("member %d promises ballot %d\n", m, ballot);
  STATE.promise = ballot;
  STATE.accepted = (RULE(newBallotClearsAccept) -> 0 : STATE.accepted);
  STATE.lockBallot = (RULE(newBallotKeepsLock) -> STATE.lockBallot : 0);
  STATE.lock = (RULE(newBallotKeepsLock) -> STATE.lock : 0);
  save()
}

/* CommandExecutor.refusalToAccept */
#define HAS_ACCEPTED_OTHER \
  (STATE.accepted != 0 && STATE.accepted != successor && RULE(oneAcceptPerBallot))

#define LOCK_PERMITS \
  (STATE.lock == 0 || STATE.lock == successor || !RULE(lockBinds) \
   || (quorumBallot > STATE.lockBallot && RULE(laterQuorumUnlocks)) \
   || (quorumBallot != 0 && !RULE(onlyLaterQuorumUnlocks)))

#define MAY_ACCEPT (successor != 0 && !HAS_ACCEPTED_OTHER && LOCK_PERMITS)

/* CommandExecutor.accept */
inline acceptSuccessor() {
  printf("member %d accepts successor %d in ballot %d\n", m, successor, ballot);
  WITNESS(lockedMemberAcceptsOther, STATE.lock != 0 && STATE.lock != successor);
  WITNESS(otherPlanIsResumed, !HAS(SUCCESSORS_OF(PLAN_OF(ballot)), successor));
  STATE.accepted = successor;
  replies = !crashes || !RULE(acceptIsDurable);
  save();
  member[m].accepts[ballot] = member[m].accepts[ballot] | (replies -> successor : 0)
}

/* CommandExecutor.seal */
inline seal() {
  printf("member %d seals successor %d of ballot %d\n", m, successor, quorumBallot);
  STATE.lockBallot = quorumBallot;
  STATE.lock = successor;
  replies = !crashes || !RULE(lockIsDurable);
  save();
  b = (RULE(sealNamesBallot) -> quorumBallot : 0);
  member[m].seals[b] = member[m].seals[b] | (replies -> successor : 0)
}

/* AcceptQuorum.verify and CommitteeChain.extend */
inline countSignatures() {
  for (b : 0 .. LAST_BALLOT) {
    acceptQuorums[b] = acceptQuorums[b] |
      SIGNED_BY_QUORUM(member[0].accepts[b], member[1].accepts[b], member[2].accepts[b]);
    links = links | SIGNED_BY_QUORUM(member[0].seals[b], member[1].seals[b], member[2].seals[b]);
    links = links | (member[m].seals[b] == 0 || RULE(linkNeedsQuorum) -> 0 : member[m].seals[b])
  }
  CHECK(oneSuccessor, !HAS_SEVERAL(links));
  CHECK(noLostCertificate, !HAS(links, UNDERIVED))
}

/*
 * Reduces the number of states: a signature no longer matters once it has a quorum, or once both
 * other members have promised a higher ballot. With a rule switched off, that may hide a
 * counterexample, but cannot invent one.
 */
#define HAS_LEFT(index, past) (member[(index) % HONEST].disk.promise > (past))

inline forgetSignatures() {
  for (i : 0 .. HONEST - 1) {
    for (b : 1 .. BALLOTS) {
      if
      :: HAS_LEFT(i + 1, b) && HAS_LEFT(i + 2, b) ->
        member[i].accepts[b] = 0;
        member[i].seals[b] = 0
      :: else ->
        member[i].accepts[b] = member[i].accepts[b] & ~acceptQuorums[b];
        member[i].seals[b] = member[i].seals[b] & ~links
      fi
    }
  }
}

inline clearRequest() {
  m = 0; crashes = false; replies = false; ballot = 0; successor = 0; quorumBallot = 0
}

inline endStep() {
  countSignatures();
  WITNESS(sealsAreSplit,
    HAS_SEVERAL(member[0].disk.lock | member[1].disk.lock | member[2].disk.lock));
  WITNESS(linkOfFirstPlan, HAS(links, SUCCESSORS_OF(1)));
  WITNESS(linkOfSecondPlan, HAS(links, SUCCESSORS_OF(2)));
  forgetSignatures();
  SORT_MEMBERS;
  clearRequest()
}

/* ---- The coordinators ---- */

#define IS_OWN(n) (n <= BALLOTS && PLAN_OF(n) == plan)
#define MAY_PROMISE(n) (IS_OWN(n) && (n > STATE.promise || !RULE(promiseOnlyRises)))

/* CommandInbox.refusalOf */
#define IS_PROMISED(n) (IS_OWN(n) && (n <= STATE.promise || !RULE(promiseComesFirst)))
#define PASSES_INBOX(n) (IS_PROMISED(n) && (n >= STATE.promise || !RULE(ignoreLowerBallot)))

/*
 * CommandExecutor.acceptDerived. A proposal takes effect after a download, during which the member
 * may promise a higher ballot.
 */
#define MAY_PROPOSE(n) (IS_PROMISED(n) && (n >= STATE.promise || !RULE(recheckAfterDownload)))
#define PROPOSABLE \
  (SUCCESSORS_OF(PLAN_OF(STATE.promise)) | (RULE(memberDerivesOpening) -> 0 : UNDERIVED))

/* CommandExecutor.resume */
#define RESUMABLE(n) (RULE(resumeVerifiesQuorum) -> acceptQuorums[n] : DERIVED)
#define MAY_RESUME(n) \
  (n <= BALLOTS && (n <= ballot || !RULE(resumeOnlyEarlier)) && RESUMABLE(n) != 0)

/* CommandExecutor.seal */
#define SEALABLE(n) (RULE(sealVerifiesQuorum) -> acceptQuorums[n] : DERIVED)
#define MAY_SEAL(n) \
  (n <= BALLOTS && (n == STATE.promise || !RULE(sealOnlyPromised)) && SEALABLE(n) != 0)

bool hasEnded;

proctype coordinator(byte plan) {
end:
  do
  :: atomic {
      !hasEnded;
      pickMember();
      if
      :: PICK_NUMBER(ballot, MAY_PROMISE);
        HANDLE(ballot != 0, promiseBallot())
      :: PICK_NUMBER(ballot, MAY_PROPOSE);
        PICK_ELEMENT(successor, (ballot != 0 -> PROPOSABLE : 0));
        HANDLE(MAY_ACCEPT, acceptSuccessor())
      :: PICK_NUMBER(ballot, PASSES_INBOX);
        if
        :: ballot != 0 ->
          PICK_NUMBER(quorumBallot, MAY_RESUME);
          PICK_ELEMENT(successor, (quorumBallot != 0 -> RESUMABLE(quorumBallot) : 0));
          HANDLE(MAY_ACCEPT, acceptSuccessor())
        :: ballot != 0 ->
          PICK_NUMBER(quorumBallot, MAY_SEAL);
          PICK_ELEMENT(successor, (quorumBallot != 0 -> SEALABLE(quorumBallot) : 0));
          HANDLE(successor != 0, seal())
        :: else -> m = 0
        fi
      fi
    }
  od
}

/* ---- After the faults have stopped ---- */

/*
 * SealingAttempt.run, after the faults have stopped. The Byzantine member may disclose any genuine
 * accept quorum as its lock, which is in quorumBallot and successor, and is otherwise silent.
 */
inline completeChange() {
  printf("an honest coordinator begins ballot %d\n", LAST_BALLOT);
  ballot = LAST_BALLOT;
  for (m : 0 .. HONEST - 1) {
    promiseBallot();
    if
    /* A lock that arrives after the first quorum of promises restarts the attempt. */
    :: STATE.lockBallot > quorumBallot && (quorumBallot == 0 || RULE(resumeHighestLock)) &&
       (m < QUORUM - FAULTY || RULE(lateLockRestarts)) ->
      quorumBallot = STATE.lockBallot;
      successor = STATE.lock
    :: else
    fi
  }
  if
  :: quorumBallot == 0 || !RULE(completeLocked) -> quorumBallot = 0; successor = SUCCESSORS_OF(2)
  :: else
  fi;
  for (m : 0 .. HONEST - 1) {
    CHECK(noDeadEnd, MAY_ACCEPT);
    acceptSuccessor()
  }
  quorumBallot = LAST_BALLOT;
  for (m : 0 .. HONEST - 1) {
    seal()
  }
  m = 0;
  countSignatures()
}

#define HAS_QUORUM(n) (n <= BALLOTS && acceptQuorums[n] != 0)

init {
  atomic { READ_SWITCHES; run coordinator(1); run coordinator(2) }
end:
  do
  /* A member that has lost its disk signs nothing, which is the same as never taking a step. */
  :: atomic {
      !hasEnded && !RULE(lostDataSignsNothing);
      pickMember();
      d_step {
        printf("member %d loses its disk\n", m);
        STATE.promise = 0; STATE.accepted = 0; STATE.lockBallot = 0; STATE.lock = 0;
        save();
        endStep()
      }
    }
  :: atomic {
      !hasEnded && IS_CHECKED(noDeadEnd);
      if
      :: PICK_NUMBER(quorumBallot, HAS_QUORUM)
      :: skip
      fi;
      PICK_ELEMENT(successor, acceptQuorums[quorumBallot]);
      d_step {
        completeChange();
        /* All such runs end in one state. */
        c_code {
          memset(now.member, 0, sizeof now.member);
          memset(now.acceptQuorums, 0, sizeof now.acceptQuorums);
        };
        links = 0;
        clearRequest();
        hasEnded = true
      }
    }
  od
}

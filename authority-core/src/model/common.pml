/*
 * What both models share: the committee, the switches that ./check sets, and symmetry reduction.
 *
 * The committee has four members of equal power, so f = 1 and a quorum is three. The Byzantine
 * member signs anything and therefore needs no state: two honest signatures make a quorum. To make
 * progress, the three honest members must suffice.
 */
#define HONEST 3
#define QUORUM 3
#define FAULTY 1

/* The switches are read when the verifier starts, so that one compilation serves every search. */
hidden mtype without;  /* the rule that is switched off, or 0 */
hidden mtype only;     /* the only property to check, or 0 for all */
hidden byte isTracing;

c_code {
  static int setting(const char *name) {
    return getenv(name) ? atoi(getenv(name)) : 0;
  }
  static inline void order_pair(void *one, void *other, size_t bytes) {
    char spare[bytes];
    if (memcmp(one, other, bytes) > 0) {
      memcpy(spare, one, bytes);
      memcpy(one, other, bytes);
      memcpy(other, spare, bytes);
    }
  }
}

#define READ_SWITCHES \
  c_code { without = setting("WITHOUT"); only = setting("PROPERTY"); isTracing = setting("TRACE"); }

#define RULE(name) (without != name)
#define IS_CHECKED(name) (only == 0 || only == name)
#define CHECK(name, condition) \
  if \
  :: IS_CHECKED(name) && !(condition) -> printm(name); printf(" is violated\n"); assert(false) \
  :: else \
  fi

/* Reports that a situation occurs. ./check fails if one never does. */
#define WITNESS(name, condition) \
  if \
  :: (condition) -> c_code { static int seen; if (!seen) { seen = 1; puts("reached " #name); } } \
  :: else \
  fi

/*
 * No rule depends on a member's index, so states that differ by a permutation of the members are
 * equivalent. A trace leaves the members in place, so that you can follow them.
 */
#define ORDER_PAIR(first) order_pair(now.member + first, now.member + first + 1, sizeof *now.member)
#define SORT_MEMBERS c_code { if (!isTracing) { ORDER_PAIR(0); ORDER_PAIR(1); ORDER_PAIR(0); } }

/* Sets are bit masks, and their elements are single bits. */
#define HAS(set, elements) (((set) & (elements)) != 0)
#define IS_SUBSET(part, whole) (((part) & ~(whole)) == 0)
#define HAS_SEVERAL(set) (((set) & ((set) - 1)) != 0)

/* The elements that a quorum has signed, given the sets that the honest members have signed. */
#define SIGNED_BY_QUORUM(a, b, c) (((a) & (b)) | ((a) & (c)) | ((b) & (c)))

/* Picks an element of a set, or 0 if it is empty. */
#define PICK_ELEMENT(chosen, set) \
  chosen = 0; \
  if \
  :: HAS(set, 1) -> chosen = 1 \
  :: HAS(set, 2) -> chosen = 2 \
  :: HAS(set, 4) -> chosen = 4 \
  :: HAS(set, 8) -> chosen = 8 \
  :: HAS(set, 16) -> chosen = 16 \
  :: HAS(set, 32) -> chosen = 32 \
  :: else \
  fi

/* Picks a number from 1 to 8 for which the macro "allowed" holds. */
#define PICK_NUMBER(chosen, allowed) \
  chosen = 0; \
  if \
  :: allowed(1) -> chosen = 1 \
  :: allowed(2) -> chosen = 2 \
  :: allowed(3) -> chosen = 3 \
  :: allowed(4) -> chosen = 4 \
  :: allowed(5) -> chosen = 5 \
  :: allowed(6) -> chosen = 6 \
  :: allowed(7) -> chosen = 7 \
  :: allowed(8) -> chosen = 8 \
  :: else \
  fi

byte m;       /* the honest member that takes the current step */
bool crashes; /* whether it crashes in this step, before its change is durable */
bool replies; /* whether its signature leaves the process */

inline pickMember() {
  if
  :: m = 0
  :: m = 1
  :: m = 2
  fi
}

/*
 * A crash after the fsync needs no case of its own. It only loses a reply, and nobody is obliged
 * to use a reply.
 */
inline pickCrash() {
  if
  :: crashes = false
  :: crashes = true
  fi
}

/* Member m handles a request that passes its checks, or refuses it and changes nothing. */
#define HANDLE(checks, action) \
  if \
  :: (checks) -> pickCrash(); d_step { action; endStep() } \
  :: else -> d_step { clearRequest() } \
  fi

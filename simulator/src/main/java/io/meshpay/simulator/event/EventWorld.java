package io.meshpay.simulator.event;

import io.meshpay.gateway.bank.DebtorDetails;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.EventScheduler;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SignatureMode;
import io.meshpay.simulator.replica.SimulatedGenesis;
import io.meshpay.simulator.world.EventTrace;
import io.meshpay.simulator.world.Fault;
import io.meshpay.simulator.world.Scenario;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.CardLimits;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.contract.TillRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Everything in one run of an event, and the faults that strike it until {@link #stopFaults}. */
final class EventWorld {
  static final Token EURO = new Token(1, "EUR", 2);
  static final CustodialKeys KEYS = CustodialKeys.parse("meshpay-site-secret:1:" + "5e".repeat(32));

  /** Most runs have one authority, because a site cannot tell it from a quorum in sync. */
  private static final int WHOLE_COMMITTEE_ONE_IN = 8;

  private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);
  private static final Map<List<Integer>, SimulatedGenesis> GENESES = new ConcurrentHashMap<>();

  /** Deriving a key takes longer than a simulated payment. */
  private static final Map<ByteBuffer, SigningKey> DERIVED = new ConcurrentHashMap<>();

  final EventScheduler scheduler = new EventScheduler();
  final Coroutines threads = new Coroutines(scheduler);
  final SeededRandom seededRandom;
  final SignatureMode signatures;
  final SimulatedGenesis genesis;
  final CustodialKeys keys;
  final EventMesh mesh;
  final MeshClient phones;
  final SiteClient site;
  final SiteGateway gateway;
  final ModelBank bank;
  final LimitChecker limits;
  final Leftovers leftovers;
  final MachineLoss machineLoss;
  final MoneyCount count = new MoneyCount();
  final List<Cashier> cashiers = new ArrayList<>();
  final List<Stall> stalls = new ArrayList<>();
  final List<Visitor> visitors = new ArrayList<>();

  /**
   * The pickup secrets that visitors would show the treasurer, by their withdrawals' recipients.
   */
  final Map<String, String> pickups = new HashMap<>();

  boolean haveReturnsEnded;

  /** Whether a {@link MachineLoss} has happened. */
  boolean isGapOpen;

  private final Map<String, Claim> claims = new HashMap<>();
  private final EventTrace trace;
  private final SplittableRandom faultRandom;
  private final EventScheduler.Clock clock = scheduler.new Clock();
  private final Set<Fault> plannedFaults;
  private Set<Fault> faults;
  private boolean isPartitioned;
  private long forwardMillis;
  private long backwardMillis;
  private int serials;

  EventWorld(Scenario scenario, long seed, EventTrace trace) throws IOException {
    this.trace = trace;
    trace.attach(scheduler);
    seededRandom = new SeededRandom(seed);
    plannedFaults = scenario.faults(seededRandom).keySet();
    faults = plannedFaults;
    faultRandom = random("faults");
    SignatureMode mode =
        scenario.signatures() == SignatureMode.REAL ? SignatureMode.REAL : SignatureMode.UNCHECKED;
    signatures = mode;
    keys =
        KEYS.signingWith(bytes ->
            mode.signer(
                DERIVED.computeIfAbsent(ByteBuffer.wrap(bytes), _ -> SigningKey.fromSeed(bytes))));
    SplittableRandom random = random("plan");
    int authorities =
        SeededRandom.oneIn(WHOLE_COMMITTEE_ONE_IN, random) ? scenario.authorities() : 1;
    genesis =
        GENESES.computeIfAbsent(
            List.of(authorities, scenario.wallets() * (1 + scenario.payments())),
            EventWorld::genesis);
    mesh = new EventMesh(this, genesis);
    phones = new MeshClient(this, random("phones"));
    site = new SiteClient(this);
    bank = new ModelBank(this);
    leftovers = new Leftovers(this);
    for (int i = random.nextInt(2); i >= 0; i--) {
      cashiers.add(new Cashier(this, "cashier-" + (cashiers.size() + 1)));
    }
    for (int i = SeededRandom.oneIn(3, random) ? 1 : 0; i >= 0; i--) {
      stalls.add(new Stall(this, "stall-" + (stalls.size() + 1)));
    }
    SitePlan plan =
        new SitePlan(
            "Festival",
            EURO.symbol(),
            ZoneOffset.UTC,
            LocalTime.of(5, 0),
            "Organiser",
            bank.main.iban,
            keys.fingerprint(),
            stalls.stream().map(Stall::planned).toList(),
            new CardLimits(20_00, random.nextBoolean() ? 20_00 : 150_00),
            SeededRandom.oneIn(4, random) ? 80_00 : 0,
            DebtorDetails.NONE,
            /* cardTerminal= */ true,
            /* feeOnTips= */ random.nextBoolean(),
            new TillRequest.RefundTerms("", leftovers.deadline.toString(), ""));
    limits = new LimitChecker(this, plan);
    for (int i = random.nextInt(scenario.wallets()); i >= 0; i--) {
      visitors.add(new Visitor(this, visitors.size() + 1));
    }
    gateway = new SiteGateway(this, plan);
    machineLoss = new MachineLoss(this);
  }

  /** Nobody has money at the start. The keys also size the account map. */
  private static SimulatedGenesis genesis(List<Integer> authoritiesAndKeys) {
    SimulatedGenesis keys =
        SimulatedGenesis.of(authoritiesAndKeys.getFirst(), 1 + authoritiesAndKeys.getLast());
    Genesis empty = new Genesis(List.of());
    Committee committee =
        new Committee(
            1,
            empty.digest(),
            keys.committee().members(),
            keys.committee().gateways().subList(0, 1),
            List.of(EURO));
    return new SimulatedGenesis(
        keys.members(), keys.wallets(), keys.doubleSpender(), committee.withEpochs(), empty);
  }

  SplittableRandom random(String part) {
    return seededRandom.streamFor(part);
  }

  static <T> T any(List<T> list, SplittableRandom random) {
    return list.get(random.nextInt(list.size()));
  }

  /** Returns a card that nobody has used. Every run has the same ones, whose keys are cached. */
  CardCode blankCard() {
    serials++;
    return CardCode.of(keys, (serials % 2 == 0 ? "1" : "0") + (10_000_000_000L + serials))
        .withNonce("12345678");
  }

  List<Party> parties() {
    return Stream.concat(
            stalls.stream().map(each -> each.party), visitors.stream().map(each -> each.party))
        .toList();
  }

  Party ownerOf(PublicKey account) {
    return parties().stream()
        .filter(each -> each.accounts.contains(account))
        .findAny()
        .orElseThrow();
  }

  Claim claim(String address, long sequenceNumber) {
    return claims.computeIfAbsent(address + " #" + sequenceNumber, Claim::new);
  }

  Claim claim(Order withdrawal) {
    return claim(Address.format(withdrawal.payer()), withdrawal.sequenceNumber());
  }

  /** Returns true one in so many times, if the run has this fault and has not stopped it. */
  boolean strikes(Fault fault, int oneIn, SplittableRandom random) {
    return faults.contains(fault) && SeededRandom.oneIn(oneIn, random);
  }

  /** Lets faults meet a request that is about to be sent. */
  void onRequest() {
    machineLoss.backUpIfDue();
    if (strikes(Fault.PARTITION, 25, faultRandom)) {
      soon(this::partition);
    }
    if (strikes(Fault.CLOCK, 12, faultRandom)) {
      soon(this::jumpClock);
    }
    if (strikes(Fault.GATEWAY_KILL, 60, faultRandom)) {
      soon(gateway::kill);
    }
    if (strikes(Fault.DESK_LOSS, 25, faultRandom)) {
      soon(gateway::strikeDesk);
    }
  }

  private void soon(Runnable fault) {
    scheduler.after(
        faultRandom.nextLong(30_000),
        () -> {
          if (!faults.isEmpty()) {
            fault.run();
          }
        });
  }

  private void partition() {
    if (!isPartitioned) {
      isPartitioned = true;
      mesh.partition();
      scheduler.after(SeededRandom.logUniform(100_000, 30_000_000, faultRandom), this::heal);
    }
  }

  private void heal() {
    if (isPartitioned) {
      isPartitioned = false;
      mesh.heal();
    }
  }

  private void jumpClock() {
    long millis = SeededRandom.logUniform(DAY_MILLIS / 24, 20 * DAY_MILLIS, faultRandom);
    boolean isForward = SeededRandom.oneIn(3, faultRandom);
    log(
        "gateway",
        "has its clock set %s by %s",
        isForward ? "forward" : "back",
        Duration.ofMillis(millis));
    forwardMillis += isForward ? millis : 0;
    backwardMillis += isForward ? 0 : millis;
    clock.jump(TimeUnit.MILLISECONDS.toMicros(isForward ? millis : -millis));
  }

  void stopFaults() {
    log("world", "has no more faults");
    faults = Set.of();
    heal();
  }

  void resumeFaults() {
    faults = plannedFaults;
  }

  /** Returns the gateway's wall clock. */
  long wallMillis() {
    return TimeUnit.MICROSECONDS.toMillis(clock.epochMicros());
  }

  /** Returns the sum of the backward jumps of the gateway's clock. */
  long backwardMillis() {
    return backwardMillis;
  }

  long trueMillis() {
    return wallMillis() + backwardMillis - forwardMillis;
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation's library is not on the class path.
  void log(String who, String format, Object... arguments) {
    if (trace.isEnabled()) {
      trace.log(who, format.formatted(arguments));
    }
  }
}

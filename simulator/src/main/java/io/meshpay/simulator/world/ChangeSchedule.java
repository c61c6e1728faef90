package io.meshpay.simulator.world;

import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.change.plan.PlanId;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.order.Order;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.invariant.OpeningChecker;
import io.meshpay.simulator.replica.EpochStart;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.TokenSet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tracks the committee changes of a run, and lets faults and wallets time themselves by them. */
final class ChangeSchedule {
  static final int CHANGES_MAX = 3;

  /** Actions that race with a change are spread over about the time that it takes. */
  private static final long RACE_MICROS_MIN = 500;

  private static final long RACE_MICROS_MAX = TimeUnit.MILLISECONDS.toMicros(150);
  private static final int ACTIONS_PER_RACE = 2;

  private final SimulatedWorld world;
  private final int count;
  private final boolean allowsThawsFromGenesis;
  private final List<OperatorNode> operators = new ArrayList<>();
  private final List<Consumer<SimulatedEpoch>> epochListeners = new ArrayList<>();
  private final List<Runnable> changeListeners = new ArrayList<>();

  /** The plans for the newest epoch, any of which may still succeed. */
  private final List<ChangePlan> plans = new ArrayList<>();

  private int begun;

  /** The plans whose new machines are safe from {@link Fault#NEW_MEMBER_LOSS}. */
  private final Set<PlanId> proposed = new HashSet<>();

  private long newMemberLossEpoch;

  ChangeSchedule(SimulatedWorld world) {
    this.world = world;
    SplittableRandom random = world.seededRandom().streamFor("schedule");
    // Fewer changes are likelier, because a run's cost grows with each.
    int first = random.nextInt(CHANGES_MAX);
    int drawn = 1 + Math.min(first, random.nextInt(CHANGES_MAX));
    int wanted = world.scenario().kind() == Scenario.Kind.BATCHES ? 1 : drawn;
    count = world.has(Fault.COMMITTEE_CHANGE) ? wanted : 0;
    allowsThawsFromGenesis = count == 0 ? world.has(Fault.TWO_DEVICES) : random.nextBoolean();
  }

  /** Returns how many changes this run makes. */
  int count() {
    return count;
  }

  int completed() {
    return world.epochs().size() - 1;
  }

  boolean areComplete() {
    return completed() >= count;
  }

  /** Returns how many changes an operator has started to apply. */
  int begun() {
    return begun;
  }

  boolean allowsThawsFromGenesis() {
    return allowsThawsFromGenesis;
  }

  void addOperator(SplittableRandom random) {
    if (count > 0) {
      OperatorNode operator = new OperatorNode(world, operators.size(), random);
      operators.add(operator);
      operator.start();
    }
  }

  /** Runs an action for the current epoch, and for each later one before any member starts it. */
  void inEveryEpoch(Consumer<SimulatedEpoch> action) {
    epochListeners.add(action);
    action.accept(world.epoch());
  }

  /** Runs an action when an operator is about to apply a change. */
  void beforeEveryChange(Runnable action) {
    changeListeners.add(action);
  }

  /** Runs an action a few times while each change is under way, even after the fault phase. */
  void aroundEveryChange(SplittableRandom random, Runnable action) {
    beforeEveryChange(() -> {
      for (int i = 0; i < ACTIONS_PER_RACE; i++) {
        world.scheduler().after(raceMicros(random), action);
      }
    });
  }

  static long raceMicros(SplittableRandom random) {
    return SeededRandom.logUniform(RACE_MICROS_MIN, RACE_MICROS_MAX, random);
  }

  void planned(ChangePlan plan) {
    plans.add(plan);
  }

  /** Returns the highest serial of the plans for the newest epoch, or 0. */
  long highestSerial() {
    return plans.stream().mapToLong(ChangePlan::serial).max().orElse(0);
  }

  /** Announces that an operator is about to apply a change to the newest epoch. */
  void begin() {
    if (begun == completed() && begun < count) {
      begun++;
      changeListeners.forEach(Runnable::run);
    }
  }

  /** Checks a committee that some node has accepted as the successor of its own. */
  void checkLink(Committee next) {
    world.epoch(next.epoch() - 1).checker().requireSuccessor(next.id());
  }

  /** Returns the epoch that a machine is about to start. The first to do so has it checked. */
  SimulatedEpoch open(Committee next, Opening opening, EpochState state) {
    checkLink(next);
    SimulatedEpoch previous = world.epoch();
    if (next.epoch() <= previous.committee().epoch()) {
      return world.epoch(next.epoch());
    }
    if (!keepsQuorum(next.members(), null)) {
      throw Invariant.LIVE_SUCCESSOR.violation(
          "epoch " + next.epoch() + " was sealed although too many of its members are destroyed");
    }
    EpochStart start = previous.start().next(next, state, opening.carried());
    previous
        .checker()
        .close(
            new OpeningChecker(
                world.checker(),
                next,
                world.genesis().genesis(),
                start.firstLedger(),
                new AccountView(TokenSet.of(next)),
                opening.carried()));
    List<AuthorityHost> members =
        next.members().stream().map(member -> world.topology().at(member.endpoint())).toList();
    SimulatedEpoch epoch =
        new SimulatedEpoch(start, world.checker().begin(next, opening.carried()), members);
    world.epochs().add(epoch);
    if (world.trace().isEnabled()) {
      world
          .trace()
          .log(
              "committee",
              "opens epoch "
                  + next.epoch()
                  + ", carrying "
                  + opening.carried().stream().map(SimulatorMessages::describe).toList());
    }
    retireUnusedMachines(epoch);
    for (int i = previous.committee().gateways().size(); i < next.gateways().size(); i++) {
      world.gateways().get(i).join(next);
    }
    world.gateways().forEach(GatewayNode::onNewEpoch);
    epochListeners.forEach(listener -> listener.accept(epoch));
    return epoch;
  }

  private void retireUnusedMachines(SimulatedEpoch epoch) {
    plans.clear();
    for (AuthorityHost host : world.topology().hosts()) {
      int index = epoch.indexOf(host);
      if (index >= 0 && host.isDestroyed()) {
        epoch.checker().markFaulty(index);
      } else if (world.epochs().stream().allMatch(each -> each.indexOf(host) < 0)) {
        host.destroy(); // It was set up for a plan that has lost.
      }
    }
  }

  /** Destroys a member, unless this or a planned epoch would have more than f faulty power. */
  void destroyIfTolerated(AuthorityHost host) {
    SimulatedEpoch epoch = world.epoch();
    if (count > 0
        && world.isInFaultPhase()
        && epoch.indexOf(host) >= 0
        && epoch.tolerates(host)
        && epoch.members().stream()
            .allMatch(each -> each.isDestroyed() || each.authorityIn(epoch) != null)
        && !epoch.checker().hasSuccessor()
        && plans.stream().allMatch(plan -> tolerates(plan, host))) {
      host.trace("is destroyed with its disk");
      epoch.checker().markFaulty(epoch.indexOf(host));
      host.destroy();
    }
  }

  /** Records that a plan's successor may get sealed from now on. */
  void proposed(PlanId plan) {
    proposed.add(plan);
  }

  /**
   * Destroys the new machines of a plan that has not been proposed yet, at most once in an epoch. A
   * Byzantine coordinator would seal their committee regardless, so runs with one are exempt.
   *
   * @return whether it has destroyed them
   */
  boolean destroyNewMembers(ChangePlan plan) {
    if (!mayLoseNewMembers()
        || plan.epoch() != world.epoch().committee().epoch()
        || proposed.contains(plan.id())
        || plan.newMembers().isEmpty()) {
      return false;
    }
    newMemberLossEpoch = plan.epoch();
    for (AuthorityMember member : plan.newMembers()) {
      AuthorityHost host = world.topology().at(member.endpoint());
      host.trace("is destroyed in standby");
      host.destroy();
    }
    return true;
  }

  boolean mayLoseNewMembers() {
    return world.has(Fault.NEW_MEMBER_LOSS)
        && !world.has(Fault.TWO_OPENINGS)
        && newMemberLossEpoch < world.epoch().committee().epoch();
  }

  /** Returns whether a plan's committee has a quorum without the destroyed machines and another. */
  private boolean tolerates(ChangePlan plan, AuthorityHost lost) {
    return keepsQuorum(
        plan.members().stream().map(each -> each.withKey(plan.coordinator())).toList(), lost);
  }

  private boolean keepsQuorum(List<AuthorityMember> members, @Nullable AuthorityHost lost) {
    long total = 0;
    long dead = 0;
    for (AuthorityMember member : members) {
      AuthorityHost host = world.topology().at(member.endpoint());
      total += member.votingPower();
      dead += host == lost || host.isDestroyed() ? member.votingPower() : 0;
    }
    return 3 * dead < total;
  }

  /**
   * Returns whether too few honest members have the history to confirm a receipt of an earlier
   * epoch. A client can then not learn which order was executed, a known limit.
   */
  boolean lacksHistoryOf(Certificate receipt) {
    Order order = receipt.order();
    List<SimulatedEpoch> epochs = world.epochs();
    for (int i = 1; i < epochs.size(); i++) {
      if (epochs.get(i).start().nextSequenceNumber(order.payer()) > order.sequenceNumber()) {
        return historyPower(epochs.get(i - 1), order) <= world.epoch().committee().faultyMax();
      }
    }
    // A carried order has been certified again. One copy of that certificate is proof enough.
    return receipt.epoch() < world.epoch().committee().epoch()
        && world.epoch().honestMembers().stream().allMatch(member -> hasDeleted(member, order));
  }

  private boolean hasDeleted(AuthorityHost member, Order order) {
    AuthorityNode node = member.authorityOf(world.epoch());
    return node != null
        && node.storage().firstKeptSequenceNumber(order.payer()) > order.sequenceNumber();
  }

  private long historyPower(SimulatedEpoch ended, Order order) {
    long power = 0;
    for (AuthorityHost member : world.epoch().honestMembers()) {
      AuthorityNode archive = member.authorityOf(ended);
      if (archive != null
          && archive.hasCompleteHistory()
          && archive.storage().firstKeptSequenceNumber(order.payer()) <= order.sequenceNumber()) {
        power += world.epoch().powerOf(member);
      }
    }
    return power;
  }

  String describe() {
    return "%d of %d changes are complete %s"
        .formatted(completed(), count, operators.stream().map(OperatorNode::describe).toList());
  }

  /** Terminates the operators' processes. */
  void stop() {
    operators.forEach(OperatorNode::end);
  }
}

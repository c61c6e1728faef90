package io.meshpay.simulator.world;

import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.simulator.engine.SeededRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The faults that the simulator can inject. Each run uses a random subset, with random frequency
 * and severity.
 */
public enum Fault {
  LOSS {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.network().lose(2 + random.nextInt(30));
    }
  },
  REPETITION {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.network().duplicate(2 + random.nextInt(20));
    }
  },
  DELAY {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.network().delay(2 + random.nextInt(20));
    }
  },

  /** Splits the nodes into groups that cannot communicate, in one or both directions. */
  PARTITION {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.repeatDuringFaultPhase(random, () -> partition(world, random));
    }

    private void partition(SimulatedWorld world, SplittableRandom random) {
      world.network().healPartitions();
      int nodes = world.topology().nodes();
      int[] side = random.ints(nodes, 0, 2 + random.nextInt(2)).toArray();
      boolean isOneWay = random.nextInt(3) == 0;
      for (int from = 0; from < nodes; from++) {
        for (int to = 0; to < nodes; to++) {
          if (side[from] != side[to] && (!isOneWay || side[from] < side[to])) {
            world.network().cut(from, to);
          }
        }
      }
      world.trace().log("network", "is partitioned" + (isOneWay ? " in one direction" : ""));
      world
          .scheduler()
          .after(
              random.nextLong(world.pauseMicrosMax()),
              () -> {
                world.network().healPartitions();
                world.reachableAgain();
              });
    }
  },
  POWER_CUT {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      hitHosts(world, random, host -> host.stop(true));
    }
  },
  KILL {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      hitHosts(world, random, host -> host.stop(false));
    }
  },
  /** An authority stops cleanly, and a copy of its data is started with one damaged file. */
  RESTART(Fault.OCCASIONAL) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      hitHosts(world, random, AuthorityHost::restart);
    }
  },
  /** An authority crashes at any disk operation of its start, clean stop or epoch switch. */
  LIFECYCLE_CRASH(Fault.OCCASIONAL) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      hitHosts(world, random, host -> host.machine().allowCrashes(2));
    }
  },
  /** An honest authority is started on data that it must refuse, and then on its newest data. */
  OLD_COPY(Fault.OCCASIONAL) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      hitHosts(world, random, host -> host.machine().takeCopy());
    }
  },
  /** An fsync or write fails and loses the data that it should have stored. */
  DISK_FAILURE {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.repeatDuringFaultPhase(
          random,
          () ->
              world.anyAuthority(
                  random, node -> node.storage().journalDisk().failAfter(random.nextInt(20))));
    }
  },
  /** A replica, or a copy of an authority, loses power, and a bit of its last commit flips. */
  CORRUPT_COMMIT(Fault.COSTLY),
  SLOW_DISK {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.anyHost(random, host -> host.slowDisk(10 + random.nextInt(1000)));
    }
  },
  FULL_DISK {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.repeatDuringFaultPhase(
          random, () -> world.anyAuthority(random, node -> fill(world, node, random)));
    }

    private void fill(SimulatedWorld world, AuthorityNode node, SplittableRandom random) {
      node.storage().journalDisk().fill();
      world.scheduler().after(random.nextLong(world.pauseMicrosMax()), node::freeDiskSpace);
    }
  },

  /** Clocks jump by up to a day at a time. */
  CLOCK {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      long dayMicros = TimeUnit.DAYS.toMicros(1);
      world.repeatDuringFaultPhase(
          random,
          () ->
              world.anyClock(random, clock -> clock.jump(random.nextLong(-dayMicros, dayMicros))));
    }
  },

  /** A wallet process is killed at an arbitrary point. */
  WALLET_KILL {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.repeatDuringFaultPhase(random, () -> world.anyWallet(random, WalletNode::kill));
      List<ClientNode> devices = world.clients();
      if (!devices.isEmpty()) {
        world.repeatDuringFaultPhase(
            random, () -> devices.get(random.nextInt(devices.size())).kill());
      }
      world.duringBatches(random, () -> world.withSender(ClientNode::kill));
    }
  },

  /** A gateway process is killed, possibly while recording a withdrawal. */
  GATEWAY_KILL {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.repeatDuringFaultPhase(random, () -> world.anyGateway(random, GatewayNode::kill));
    }
  },

  /**
   * In each epoch, the maximum tolerated voting power is Byzantine or restored from an old backup.
   */
  FAULTY_AUTHORITIES {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.changes().inEveryEpoch(epoch -> corrupt(world, epoch, random));
    }

    private void corrupt(SimulatedWorld world, SimulatedEpoch epoch, SplittableRandom random) {
      List<AuthorityHost> candidates = new ArrayList<>(epoch.honestMembers());
      Collections.shuffle(candidates, random);
      for (AuthorityHost host : candidates) {
        if (!epoch.tolerates(host)) {
          continue;
        }
        if (random.nextBoolean() || (world.changes().count() > 0 && random.nextBoolean())) {
          epoch.corrupt(new ByzantineAuthority(world, epoch, host, random.split()));
          if (world.changes().count() == 0) {
            host.destroy(); // Only its part in a change needs production code.
          }
        } else {
          epoch.checker().markFaulty(epoch.indexOf(host));
          long backupMicros = random.nextLong(world.pauseMicrosMax());
          long restoreMicros = random.nextLong(2 * world.pauseMicrosMax());
          world.scheduler().after(backupMicros, () -> host.restoreLater(epoch, restoreMicros));
        }
      }
    }
  },
  /** A payer tries to double-spend. */
  THIEF {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      DoubleSpender doubleSpender = new DoubleSpender(world, random.split());
      world.repeatDuringFaultPhase(random, doubleSpender::attack);
      world.changes().aroundEveryChange(random, doubleSpender::attack);
    }
  },

  /** A wallet's disk fills up or fails. */
  WALLET_DISK {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.repeatDuringFaultPhase(
          random, () -> world.anyWallet(random, WalletNode::injectDiskFault));
    }
  },

  /** Any request may be answered with OVERLOADED or NOT_VOTING instead of being served. */
  TRANSIENT_ERRORS {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.network().refuse(3 + random.nextInt(20));
      // Independent errors would hardly ever hit one step of catch-up at every peer.
      switch (random.nextInt(6)) {
        case 0 -> world.network().refuseAll(SyncRequest.class);
        case 1, 2 -> world.network().refuseAll(SettlementRequest.class);
        default -> {}
      }
    }
  },

  /** The second gateway has a ledger of its own instead of sharing the first gateway's. */
  SEPARATE_LEDGERS {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      replayWithdrawals(world, random);
      if (world.gateways().size() > 1 && random.nextBoolean()) {
        // The operator wrongly declares it shared, so both gateways end withdrawals.
        world.checker().withdrawals().distrustGateways();
        world.gateways().get(1).ledger().claim();
      }
    }
  },

  /**
   * Cashiers request credits, and repeat their requests. Only the gateways sign with their keys.
   */
  REPEATED_CREDITS(Fault.OCCASIONAL) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      // The spammer signs a credit of its own.
      if (!world.has(FULL_ACCOUNT_MAP)) {
        Consumer<Boolean> request =
            isNew ->
                world.anyGateway(random, gateway -> gateway.ledger().requestCredit(isNew, random));
        world.repeatDuringFaultPhase(random, () -> request.accept(SeededRandom.oneIn(5, random)));
        world.changes().aroundEveryChange(random, () -> request.accept(true));
      }
    }
  },

  /** A gateway's ledger is restored from an older copy. */
  LEDGER_RESTORE {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.checker().withdrawals().distrustGateways();
      replayWithdrawals(world, random);
      world.repeatDuringFaultPhase(
          random,
          () ->
              world.anyGateway(
                  random,
                  gateway ->
                      gateway.ledger().restoreLater(random.nextLong(world.pauseMicrosMax()))));
    }
  },

  /** A gateway signs both outcomes of withdrawals. */
  EQUIVOCATING_GATEWAY(Fault.COSTLY) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      if (!world.gateways().isEmpty()) {
        world.checker().withdrawals().distrustGateways();
        world.checker().onWithdrawal(new EquivocatingGateway(world, random)::onCertified);
      }
    }
  },

  /** Authorities delete the journal segments that their snapshots cover. */
  PRUNED_SEGMENTS(Fault.COSTLY) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.repeatDuringFaultPhase(
          random, () -> world.forEachAuthority(AuthorityNode::pruneJournal));
    }
  },

  /** The authorities cannot reach each other, while clients can still reach all of them. */
  ISOLATED_AUTHORITIES(Fault.COSTLY) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.scheduler().after(random.nextLong(world.pauseMicrosMax()), () -> isolate(world));
    }

    private void isolate(SimulatedWorld world) {
      world.trace().log("network", "isolates the authorities from each other");
      for (AuthorityHost from : world.topology().hosts()) {
        world.topology().hosts().forEach(to -> world.network().cut(from.id(), to.id()));
      }
    }
  },

  /** A member streams unrequested errors and repeated heartbeats to the others. */
  MEMBER_FLOOD(Fault.COSTLY) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      AuthorityHost member =
          world.epoch().members().get(random.nextInt(world.epoch().members().size()));
      floodOnce(world, random, victim -> victim.floodInbox(member, FLOOD_BEATS));
    }
  },

  /** A client sends requests faster than the authorities can answer them. */
  CLIENT_FLOOD(Fault.COSTLY) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      floodOnce(world, random, victim -> victim.floodAsClient(FLOOD_BEATS));
    }
  },

  /** A client fills the account map. */
  FULL_ACCOUNT_MAP(Fault.COSTLY) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.repeatDuringFaultPhase(random, new AccountSpammer(world, random.split())::requestVotes);
    }
  },
  /** The authorities enforce tight quotas, and a client passes one unit along fresh keys. */
  RECYCLED_CENT(Fault.COSTLY) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      // Both attackers would sign for the same account.
      if (!world.has(FULL_ACCOUNT_MAP)) {
        world.repeatDuringFaultPhase(random, new CentRecycler(world, random.split())::requestVotes);
      }
    }
  },
  /** An operator changes the committee one to three times. */
  COMMITTEE_CHANGE(Fault.COSTLY) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.changes().addOperator(random);
    }
  },
  /** A second operator starts other changes at the same time. */
  TWO_OPERATORS(Fault.OCCASIONAL) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.changes().addOperator(random);
    }
  },
  /** A coordinator is killed after any message, and may lose its key. */
  COORDINATOR_KILL,
  /** A coordinator proposes different openings to different members. */
  TWO_OPENINGS(Fault.OCCASIONAL),
  /** A member's disk fails while it records a step of a change, and the machine loses power. */
  CHANGE_CRASH {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world
          .changes()
          .aroundEveryChange(
              random, () -> world.anyHost(random, host -> host.failChangeDisk(random.nextInt(30))));
    }
  },
  /** A member is destroyed with its disk, and a later change replaces it. */
  DISK_LOSS(Fault.OCCASIONAL) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      Runnable loss = () -> world.anyHost(random, world.changes()::destroyIfTolerated);
      world
          .changes()
          .inEveryEpoch(_ ->
              world
                  .scheduler()
                  .after(SeededRandom.logUniform(1000, world.pauseMicrosMax(), random), loss));
    }
  },
  /** The new machines of a plan are destroyed after the stop, and its coordinator may be killed. */
  NEW_MEMBER_LOSS(Fault.OCCASIONAL),
  /** Payees accept certificates offline, and show them one or more epochs later. */
  HIDDEN_CERTIFICATES {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      if (!world.has(THIEF) && world.changes().count() > 0) {
        THIEF.inject(world, random);
      }
    }
  },
  /** A wallet is switched off, possibly during a payment, until all changes are complete. */
  SLEEPING_WALLET {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      if (world.changes().count() > 0) {
        world.anyWallet(random, wallet -> wallet.sleepThroughChanges(random.nextInt(20)));
      }
    }
  },
  /** The keys of every earlier epoch are used to forge certificates and links. */
  LEAKED_KEYS(Fault.OCCASIONAL) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      RetiredKeyForger forger = new RetiredKeyForger(world, random);
      world.changes().inEveryEpoch(_ -> forger.scheduleAttacks());
    }
  },
  /** Link requests are answered with forged, replayed or truncated links. */
  FORGED_LINKS,
  /** The two devices pay one request or order id, and the double spender signs duplicates. */
  DUPLICATE_ORDERS,

  /** Withdrawals conflict with other orders, at the shared account and at the double spender's. */
  WITHDRAWAL_CONFLICT,

  /** Two devices pay from one account at the same time, and unfreeze it if the votes split. */
  TWO_DEVICES(Fault.OCCASIONAL) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      // A thaw needs an entry of the account map, and is refused while the map is full.
      if (!world.has(FULL_ACCOUNT_MAP)) {
        new SharedAccount(world, random).start();
      }
    }
  },

  /** An honest client sends its payments as batches. */
  BATCH_SENDER(Fault.COSTLY) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.withSender(BatchSender::followChanges);
    }
  },
  /** A second sender's batches conflict, and its confirmations are false. */
  LYING_SENDER {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      world.withSender(sender -> {
        LyingBatchSender liar = new LyingBatchSender(world, random.split());
        sender.alsoSubmit(liar::anyOrder);
        world.repeatDuringFaultPhase(random, liar::attack);
        world.duringBatches(random, liar::attack);
        world.changes().aroundEveryChange(random, liar::attack);
      });
    }
  },
  /** One member does not know batches. */
  OLDER_MEMBER(Fault.OCCASIONAL) {
    @Override
    void inject(SimulatedWorld world, SplittableRandom random) {
      // If it begins late, the sender still relies on the answer of the member's earlier process.
      world.withSender(_ ->
          world
              .scheduler()
              .after(
                  SeededRandom.logUniform(1, world.pauseMicrosMax(), random),
                  () -> world.anyHost(random, AuthorityHost::runOlderRelease)));
    }
  },

  // The following faults exist only in a cluster.

  /** A shard holds an election, which its leader may win again. */
  FAILOVER,
  /** A leader is replaced without noticing, and keeps serving. */
  DEPOSED_LEADER,
  /** A proposal is reported as failed, and may still be committed. */
  FAILED_PROPOSAL,
  /** A lost proposal is committed during a later leadership. */
  LATE_COMMIT,
  /** A leader drains its pipeline and hands over. */
  HANDOVER,
  /** Many payers get a vote for a payment to a new account, and most never confirm it. */
  ABANDONED_VOTES(Fault.COSTLY),
  /** A shard loses its leader between the votes for a batch and its confirmation. */
  BATCH_FAILOVER,
  /** The machines finalize an upgrade one by one, and decline batches until then. */
  LATE_UPGRADE(Fault.OCCASIONAL),
  /** A replica's data is replaced with a copy of another's. */
  REPLICA_COPY,

  // The remaining faults exist only at an event.

  /** People mistype top-ups and PINs, cancel sales, pay twice, forget a float and miscount. */
  MISTAKES,
  /** The bank rejects and returns transfers. */
  BANK_FAILURE,
  /** Bank statements arrive late, twice and in any order. */
  LATE_STATEMENTS,
  /** The bank and the terminal's provider deduct charges from entries, or book them separately. */
  BANK_CHARGES,

  /** Entries lack their EndToEndId, their return reason or the address to top up. */
  LOST_REFERENCES,

  /** The bank reports the failure of a transfer that the treasurer has marked as executed. */
  LATE_REJECTIONS(Fault.OCCASIONAL),

  /** A payee's account is closed, and returns every transfer. */
  CLOSED_ACCOUNTS(Fault.OCCASIONAL),

  /** The treasurer also imports the organiser's other account, to which a stall may be paid. */
  SECOND_ACCOUNT(Fault.OCCASIONAL),

  /** Statements have other payments, and payees send money with a payout's reference. */
  UNRELATED_ENTRIES(Fault.OCCASIONAL),

  /** The desk machine is destroyed, replaced while it runs, rolled back, or copied. */
  DESK_LOSS,
  /** The ledger's log is unreachable, and loses, delays and repeats commands and replies. */
  LOG_OUTAGE(Fault.OCCASIONAL);

  /** The rarity of faults that make a run somewhat longer, or hide the effect of other faults. */
  private static final int OCCASIONAL = 3;

  /** The rarity of faults that make a run much longer. */
  private static final int COSTLY = 6;

  /** How many heartbeat intervals a flood lasts. */
  private static final int FLOOD_BEATS = 3;

  private final int rarity;

  Fault() {
    this(2);
  }

  Fault(int rarity) {
    this.rarity = rarity;
  }

  /** The fault occurs in one of so many runs of a scenario that has several faults. */
  int rarity() {
    return rarity;
  }

  /** Hits a random machine throughout the fault phase, during batches and once in every change. */
  private static void hitHosts(
      SimulatedWorld world, SplittableRandom random, Consumer<AuthorityHost> fault) {
    Runnable hit = () -> world.anyHost(random, fault);
    world.repeatDuringFaultPhase(random, hit);
    world.duringBatches(random, hit);
    world
        .changes()
        .beforeEveryChange(() -> world.scheduler().after(ChangeSchedule.raceMicros(random), hit));
  }

  /** Floods all authorities at once, at a random time while wallets are paying. */
  private static void floodOnce(
      SimulatedWorld world, SplittableRandom random, Consumer<AuthorityNode> flood) {
    world
        .scheduler()
        .after(random.nextLong(2 * world.pauseMicrosMax()), () -> world.forEachAuthority(flood));
  }

  /** Payers try to profit from a ledger that does not know every withdrawal. */
  private static void replayWithdrawals(SimulatedWorld world, SplittableRandom random) {
    world.checker().onWithdrawal(new CertificateReplayer(world, random.split())::onCertified);
  }

  /** Returns the name used on the command line and in scenario files. */
  public String option() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the fault with the given name. */
  static Fault named(String option) {
    return Arrays.stream(values())
        .filter(fault -> fault.option().equals(option.replace('_', '-')))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unknown fault "
                    + option
                    + "; expected one of "
                    + Arrays.stream(values())
                        .map(Fault::option)
                        .collect(Collectors.joining(", "))));
  }

  /**
   * Starts injecting this fault, until the run's fault phase ends. The default is for faults that a
   * node applies by itself if the run {@linkplain SimulatedWorld#has has} them.
   */
  void inject(SimulatedWorld world, SplittableRandom random) {}
}

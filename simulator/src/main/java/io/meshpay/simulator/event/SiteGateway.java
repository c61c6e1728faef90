package io.meshpay.simulator.event;

import static io.meshpay.simulator.event.SiteClient.units;
import static java.util.Objects.requireNonNull;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.credit.LedgerRestore;
import io.meshpay.gateway.credit.MeshAccountReader;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.CommitBarrier;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditIds;
import io.meshpay.gateway.ledger.InMemoryLedger.KilledError;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.replication.LogWriter;
import io.meshpay.gateway.replication.ReplicatedLedger;
import io.meshpay.gateway.replication.WriterRefusal;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.event.SiteClient.Call;
import io.meshpay.simulator.event.SiteClient.Reply;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.Fault;
import io.meshpay.site.accounts.plan.SitePlan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The site's desk machines, of which there is usually one, and the operator who looks after them.
 * The ledger has a log in the runs whose faults concern one.
 */
final class SiteGateway {
  private static final int KILLS_MAX = 5;
  private static final int LOSSES_MAX = 3;

  /** What a command does with the ledger. */
  @FunctionalInterface
  interface Command<T> {
    T run(PrimaryLedger ledger) throws LedgerException;
  }

  final SitePlan plan;
  final DeskPaths paths;

  private final EventWorld world;
  private final SplittableRandom random;
  private final @Nullable SimulatedLog log;

  /** Those that are switched on. Requests reach any of them. */
  private final List<Machine> machines = new ArrayList<>();

  private final List<DeskDisk> disks = new ArrayList<>();

  /** One in so many commits is struck, before or after it is durable. */
  private final int commitsPerFault;

  private @Nullable DeskDisk image;

  /** The machine of each running command. It is spared, because a command is never repeated. */
  private final List<Machine> commands = new ArrayList<>();

  private final CreditIds creditIds;
  private boolean hasSetCreditIds;
  private int kills;
  private int losses;
  private int serials;
  private long startedMillis;
  private String lastFailure = "none";

  SiteGateway(EventWorld world, SitePlan plan) throws IOException {
    this.world = world;
    this.plan = plan;
    random = world.random("gateway");
    creditIds = EventWorld.any(List.of(CreditIds.values()), world.random("credit ids"));
    commitsPerFault = (int) SeededRandom.logUniform(10, 100, random);
    paths = new DeskPaths(world);
    log =
        world.strikes(Fault.DESK_LOSS, 1, random) || world.strikes(Fault.LOG_OUTAGE, 1, random)
            ? new SimulatedLog(world, paths)
            : null;
    machines.add(new Machine(keep(DeskDisk.installed(world, random))));
  }

  private DeskDisk keep(DeskDisk disk) {
    disks.add(disk);
    return disk;
  }

  /** Lets other threads in between two transactions. */
  private void interleave(MeshClient client) {
    client.requireAlive();
    if (SeededRandom.oneIn(12, random)) {
      client.pause(random.nextLong(10));
    }
  }

  void start() {
    machines.forEach(Machine::start);
  }

  /** Cuts the power of a machine, which starts again soon. */
  void kill() {
    EventWorld.any(machines, random).kill();
  }

  /** Takes an image of a machine's disk, or lets the machine meet one of the ways to be lost. */
  void strikeDesk() {
    strike(EventWorld.any(machines, random));
  }

  private void strike(Machine machine) {
    if (log == null || !log.isComplete() || !commands.isEmpty() || losses == LOSSES_MAX) {
      return;
    }
    try {
      DeskDisk earlier = image;
      int way = random.nextInt(earlier == null ? 6 : 7);
      if (earlier == null && way >= 3) {
        world.log(machine.name, "has an image taken of its disk");
        image = keep(machine.disk.image());
        return;
      }
      losses++;
      lose(machine, way, earlier);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void lose(Machine machine, int way, @Nullable DeskDisk earlier) throws IOException {
    switch (way) {
      case 0, 1 -> {
        world.log(machine.name, way == 0 ? "is destroyed" : "is believed to be lost, but runs on");
        add(new Machine(keep(DeskDisk.installed(world, random))));
        if (SeededRandom.oneIn(3, random)) {
          requireNonNull(log).beginOutage();
        }
        if (way == 0) {
          machine.switchOff();
        }
      }
      case 2 -> {
        world.log(machine.name, "has a corrupt ledger");
        machine.restart();
        machine.disk.corruptLedger();
        machine.hasStarted = false;
      }
      default -> {
        boolean isRollback = way >= 5;
        world.log(machine.name, isRollback ? "is rolled back" : "gets a copy beside it");
        add(new Machine(way == 3 ? keep(machine.disk.image()) : requireNonNull(earlier)));
        image = way == 3 ? earlier : null;
        if (isRollback) {
          machine.switchOff();
        }
      }
    }
  }

  private void add(Machine machine) {
    // The gateway's unit does not start on a spare, or on its image, before a restore.
    machine.isToTakeOver = machine.disk.writer() == 0;
    machines.add(machine);
    machine.restart();
  }

  boolean hasLog() {
    return log != null;
  }

  DeskDisk backUp() {
    try {
      return keep(machines.getFirst().disk.image());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Restores the only machine of a site without a log, and waits until it serves again. */
  void restore(DeskDisk backup, boolean isMachineLost) {
    Machine old = machines.getFirst();
    world.log(old.name, isMachineLost ? "is replaced from a backup" : "is restored from a backup");
    old.switchOff();
    try {
      Machine restored =
          new Machine(keep((isMachineLost ? backup : old.disk).withLedgerOf(backup)));
      new DeskProcess(world, random, restored.disk, e -> onFailure(restored.name, e))
          .restore(restored.disk.ledger().open(), plan);
      machines.add(restored);
      restored.start();
    } catch (IOException
        | LedgerException
        | NotPaidException
        | OperatorException
        | WalletException e) {
      throw Invariant.NO_EXCEPTION.violation("restore: " + e, e);
    }
    finishWork();
  }

  /** Ends the run with all its threads. */
  void stop() {
    machines.forEach(Machine::end);
    world.threads.stopAll();
    disks.forEach(DeskDisk::close);
  }

  /** Returns the true time at which the last process read the steady time from the ledger. */
  long startedMillis() {
    return startedMillis;
  }

  String lastFailure() {
    return lastFailure;
  }

  private void onFailure(String who, Exception failure) {
    lastFailure = String.valueOf(failure.getMessage());
    world.log(who, "gets no result: %s", lastFailure);
  }

  private List<DeskProcess> serving() {
    return machines.stream()
        .flatMap(each -> Stream.ofNullable(each.process))
        .filter(DeskProcess::isServing)
        .toList();
  }

  private @Nullable DeskProcess anyServing() {
    List<DeskProcess> serving = serving();
    return serving.isEmpty() ? null : EventWorld.any(serving, random);
  }

  /** Returns null if the outcome is unknown. */
  @Nullable Reply call(Call call) {
    DeskProcess process = anyServing();
    if (process == null) {
      return null;
    }
    try {
      return new Reply(
          "",
          requireNonNull(process.operations().at(call.path()), call.path())
              .call(call.caller(), call.body().toString()));
    } catch (SiteRefusal refusal) {
      return Reply.refused(refusal.code());
    } catch (IOException | LedgerException e) {
      onFailure(call.who(), e);
      return null;
    } catch (KilledError _) {
      return null;
    }
  }

  /** Takes a request of a wallet. */
  void receive(Message.Request request, Consumer<Message.Response> wallet) {
    DeskProcess process = anyServing();
    if (process != null) {
      process.receive(request, wallet);
    }
  }

  /** Runs a command in a process of its own, which is never killed. */
  <T> T command(Command<T> command) {
    while (true) {
      Machine machine = commands.isEmpty() ? EventWorld.any(machines, random) : commands.getFirst();
      if (log == null
          || (machine.hasStarted && machines.stream().noneMatch(each -> each.isStarting))) {
        commands.add(machine);
        try {
          return command.run(machine.openForCommand());
        } catch (IOException e) {
          onFailure("command", e);
        } catch (LedgerException e) {
          throw new IllegalStateException(e);
        } finally {
          commands.remove(machine);
        }
      }
      world.site.backOff();
    }
  }

  /**
   * Books credits as {@code gateway credit} does. It fails with the gateway, and is then repeated.
   */
  void bookCredits(Command<List<Credit>> credits, Channel channel) {
    while (true) {
      DeskProcess process = anyServing();
      try {
        if (process != null) {
          if (!process.ledger().book(credits.run(process.ledger()), channel).isEmpty()) {
            process.onCreditBooked();
          }
          return;
        }
      } catch (LedgerException | KilledError _) {
        world.log("treasurer", "repeats an interrupted command");
      }
      world.site.backOff();
    }
  }

  /** Books money that has come in beside the desk and the bank. */
  void credit(Party party, PublicKey account, long units, Channel channel) {
    book(world.site.key(), account, units, channel);
    count(party, units, channel);
  }

  /**
   * Like {@link #credit}, and then uses the same id on the other route, for a repeat or for more
   * money.
   */
  void creditByBothRoutes(Party party, PublicKey account, long units, Channel channel) {
    String id = world.site.key();
    String key = random.nextBoolean() ? id : CreditIds.otherRouteKey(id);
    book(key, account, units, channel);
    count(party, units, channel);
    long otherUnits = random.nextBoolean() ? units : 5_00;
    world.log(party.name, "sends %d by the other route, with %s ids", otherUnits, creditIds.text());
    book(CreditIds.otherRouteKey(key), account, otherUnits, channel);
    if (otherUnits != units || creditIds == CreditIds.SEPARATE) {
      count(party, otherUnits, channel);
    }
  }

  private void book(String key, PublicKey account, long units, Channel channel) {
    Credit credit = new Credit(key, Address.format(account), EventWorld.EURO.symbol(), units, "");
    bookCredits(
        ledger -> {
          // Only once, so that the setting must survive the loss of a machine.
          if (!hasSetCreditIds) {
            creditIds.storeIn(ledger);
            hasSetCreditIds = true;
          }
          return List.of(credit);
        },
        channel);
  }

  private void count(Party party, long units, Channel channel) {
    world.log(party.name, "pays in %d by %s", units, channel);
    party.creditUnits += units;
    world.count.add(channel.account(), units);
    world.count.report(
        switch (channel) {
          case VOUCHER -> "in/vouchers";
          case TERMINAL -> "in/terminal";
          default -> "in/other";
        },
        units);
  }

  /** Has the background work run once more. */
  void wake() {
    serving().forEach(DeskProcess::wake);
  }

  /** Waits until the messages in flight have arrived, and the background work pays nothing more. */
  void finishWork() {
    int orders;
    do {
      world.threads.sleep(TimeUnit.MINUTES.toMicros(1));
      orders = world.mesh.orders().size();
      wake();
      world.threads.sleep(TimeUnit.MINUTES.toMicros(1));
    } while (world.mesh.orders().size() != orders || machines.size() > 1 || serving().isEmpty());
  }

  /** The barrier of a command whose operator waits for the log however long it takes. */
  private record PatientBarrier(EventWorld world, CommitBarrier barrier) implements CommitBarrier {
    @Override
    public long newestChange(Connection connection) throws SQLException {
      return barrier.newestChange(connection);
    }

    @Override
    public void beforeCommit(Connection connection) throws SQLException {
      barrier.beforeCommit(connection);
    }

    @Override
    public void await(long change) {
      while (true) {
        try {
          barrier.await(change);
          return;
        } catch (LedgerException _) {
          world.site.backOff();
        }
      }
    }
  }

  private final class Machine {
    final int number = ++serials;
    final String name = "desk " + number;
    final DeskDisk disk;
    @Nullable DeskProcess process;

    /** Whether the operator runs the restore command before the next start. */
    boolean isToTakeOver;

    /** Whether it is deciding about its ledger. */
    boolean isStarting;

    boolean hasStarted;
    private int starts;

    Machine(DeskDisk disk) {
      this.disk = disk;
    }

    PrimaryLedger openForCommand() throws IOException, LedgerException {
      PrimaryLedger plain = disk.ledger().open(() -> interleave(world.phones), () -> {});
      return log == null
          ? plain
          : plain.behind(
              new PatientBarrier(
                  world, new LogWriter(disk, log.access(number, world.phones)).join(plain)));
    }

    void start() {
      DeskProcess started = new DeskProcess(world, random, disk, e -> onFailure(name, e));
      process = started;
      started.spawn(() -> {
        try {
          open(started);
        } catch (WriterRefusal.RefusedException e) {
          onFailure(name, e);
          isToTakeOver |=
              e.reason() == WriterRefusal.REPLACED
                  && (machines.size() == 1 || commands.contains(this));
          onRefusal();
        } catch (IOException | LedgerException | NotPaidException e) {
          onFailure(name, e);
          restart();
        }
      });
    }

    private void open(DeskProcess started)
        throws IOException, LedgerException, WalletException, OperatorException, NotPaidException {
      LogWriter writer =
          log == null ? null : new LogWriter(disk, log.access(number, started.client));
      if (writer != null) {
        while (!commands.isEmpty() && !commands.contains(this)) {
          started.client.pause(100);
        }
        isStarting = true;
        if (isToTakeOver) {
          world.log(name, "takes over");
          if (writer.takeOver()) {
            requireNothingLost(started, writer);
          }
          isToTakeOver = false;
        }
        boolean hasLog = requireNonNull(log).isComplete();
        if (!writer.start() && hasLog) {
          throw Invariant.ONE_WRITER.violation(name + " serves without the site's log");
        }
      }
      PrimaryLedger ledger = disk.ledger().open(() -> interleave(started.client), this::atCommit);
      if (writer != null) {
        ReplicatedLedger replicated = new ReplicatedLedger(writer, ledger);
        started.replicate(replicated, this::onRefusal);
        ledger = replicated.ledger();
      }
      isStarting = false;
      hasStarted = true;
      started.serve(ledger, plan);
      startedMillis = world.trueMillis();
      world.log(name, "has started");
    }

    /** Compares the ledger with the mesh, as a restore does. A difference would cause holds. */
    private void requireNothingLost(DeskProcess started, LogWriter writer)
        throws IOException, LedgerException, NotPaidException {
      PrimaryLedger ledger = disk.ledger().open();
      MeshAccountReader mesh = new MeshAccountReader(started.client.calls(FlowSettings.DEFAULT));
      if (LedgerRestore.isNeeded(ledger, mesh, world.genesis.gatewayKey(0).publicKey())) {
        var _ = writer.join(ledger); // This fails if another machine has taken over meanwhile.
        throw Invariant.REPLY_STAYS_TRUE.violation(name + " finds payments that the log lacks");
      }
    }

    /** The gateway has exited. It may be started again before the operator notices. */
    private void onRefusal() {
      if (machines.size() > 1 && !commands.contains(this) && random.nextBoolean()) {
        world.log(name, "is switched off");
        switchOff();
      } else {
        restart();
      }
    }

    private void atCommit() throws SQLException {
      if (world.strikes(Fault.DESK_LOSS, 2 * commitsPerFault, random)) {
        world.scheduler.after(
            0, () -> strike(machines.contains(this) ? this : machines.getFirst()));
        if (kills < KILLS_MAX && random.nextBoolean()) {
          kill();
          throw new KilledError();
        }
      }
      if (kills < KILLS_MAX && world.strikes(Fault.GATEWAY_KILL, commitsPerFault, random)) {
        if (SeededRandom.oneIn(4, random)) {
          kills++;
          throw new SQLException("simulated: the connection was lost");
        }
        kill();
        throw new KilledError();
      }
    }

    void kill() {
      if (process != null && kills++ < KILLS_MAX) {
        world.log(name, "is killed");
        restart();
      }
    }

    void restart() {
      end();
      int start = starts;
      world.scheduler.after(
          SeededRandom.logUniform(1_000, 3_000_000, random),
          () -> {
            if (starts == start) {
              start();
            }
          });
    }

    void switchOff() {
      end();
      machines.remove(this);
    }

    void end() {
      starts++;
      isStarting = false;
      if (process != null) {
        process.client.kill();
        process = null;
        disk.wallet.crash();
      }
    }
  }
}

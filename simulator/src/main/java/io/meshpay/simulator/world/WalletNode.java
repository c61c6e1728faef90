package io.meshpay.simulator.world;

import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.WalletSession;
import io.meshpay.client.wallet.SimulatedWalletStorage;
import io.meshpay.client.wallet.SimulatedWalletStorage.KilledError;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.simulator.engine.EventScheduler;
import io.meshpay.simulator.engine.SimulatedThread;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.replica.SimulatedGenesis;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The device on which a {@link WalletOwner} runs a wallet: the production session, wallet file and
 * payment flows on a simulated disk, in a process that faults can kill.
 */
final class WalletNode implements Node {
  private static final long RESTART_MICROS = TimeUnit.MILLISECONDS.toMicros(1);

  private final SimulatedWorld world;
  private final String name;
  private final int id;
  private final SplittableRandom random;
  private final EventScheduler.Clock clock;
  private final SimulatedWalletStorage storage;
  private final WalletOwner owner;

  /** The contents of its committee file. */
  private Committee committee;

  /**
   * The device is switched off when it has received this many more messages; negative for never.
   */
  private int messagesUntilSleep = -1;

  private boolean isAsleep;
  private @Nullable ClientProcess process;

  private WalletNode(SimulatedWorld world, String name, int id, SigningKey key)
      throws IOException, WalletException {
    this.world = world;
    this.name = name;
    this.id = id;
    random = world.seededRandom().streamFor(name);
    clock = world.scheduler().new Clock();
    committee = world.genesis().committee();
    storage = new SimulatedWalletStorage(random.split());
    owner = new WalletOwner(world, name, key, random.split());
    Wallet.create(storage, key, null);
  }

  /** Creates a wallet that makes its planned payments and withdrawals. */
  static WalletNode ordinary(SimulatedWorld world, int index) throws IOException, WalletException {
    WalletNode node =
        new WalletNode(
            world,
            "wallet-" + (index + 1),
            world.topology().walletId(index),
            world.genesis().wallets().get(index));
    if (!node.owner.isPassive()) {
      node.owner.plan(
          PlannedPayment.of(world.scenario(), world.genesis(), world.seededRandom(), index),
          PlannedWithdrawal.of(world, index));
    }
    return node;
  }

  /** Creates one of the devices of the {@link SharedAccount}. */
  static WalletNode device(SimulatedWorld world, int index) throws IOException, WalletException {
    return new WalletNode(
        world,
        "device-" + (index + 1),
        world.topology().deviceId(index),
        SimulatedGenesis.SHARED_ACCOUNT);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public int id() {
    return id;
  }

  EventScheduler.Clock clock() {
    return clock;
  }

  WalletOwner owner() {
    return owner;
  }

  Committee committee() {
    return committee;
  }

  /** Opens the wallet. Any previous process must have {@linkplain #end ended}. */
  Wallet open() throws IOException, WalletException {
    storage.startAgain();
    return Wallet.open(storage);
  }

  void start() {
    if (process == null && !isAsleep) {
      process = new ClientProcess(world, this, committee, random, this::run, this::onExit, null);
      process.onCommitteeChange(next -> committee = next);
      process.start();
    }
  }

  private void run(SimulatedThread thread, ClientCalls calls)
      throws IOException, WalletException, InterruptedException {
    SignatureVerifier verifier = world.scenario().signatures().verifier();
    try (Wallet wallet = open()) {
      owner.use(
          thread,
          wallet,
          new WalletSession(wallet, calls, verifier, clock::epochMicros, this::orderId, "resume"));
    }
  }

  private UUID orderId() {
    UUID required = owner.orderId();
    return required != null ? required : new UUID(random.nextLong(), random.nextLong());
  }

  /** Terminates the wallet process. */
  void end() {
    ClientProcess ending = process;
    if (ending != null) {
      process = null;
      storage.kill();
      ending.end();
    }
  }

  /** Kills the process, immediately or in the middle of its next operation. */
  void kill() {
    switch (random.nextInt(3)) {
      case 0 -> crashAndRestart("is killed");
      case 1 -> {
        storage.crash();
        crashAndRestart("loses power");
      }
      default -> storage.killAfter(1 + random.nextInt(10));
    }
  }

  /**
   * Switches the device off after the given number of messages, until the last change is complete.
   */
  void sleepThroughChanges(int messages) {
    messagesUntilSleep = messages;
    world
        .changes()
        .inEveryEpoch(_ -> {
          if (world.changes().areComplete()) {
            messagesUntilSleep = -1;
            isAsleep = false;
            world.scheduler().after(world.pauseMicros(RESTART_MICROS, random), this::start);
          }
        });
  }

  /** Makes the disk fail once, or fills it temporarily. */
  void injectDiskFault() {
    if (random.nextBoolean()) {
      storage.failAfter(random.nextInt(10));
    } else {
      storage.fill();
      world.scheduler().after(world.pauseMicros(RESTART_MICROS, random), this::freeDiskSpace);
    }
  }

  /** Removes the disk space limit. */
  void freeDiskSpace() {
    storage.limit(Long.MAX_VALUE);
  }

  /** Terminates the process and reopens the wallet after a random delay. */
  private void crashAndRestart(String why) {
    if (process != null) {
      world.trace().log(name, why);
      owner.onWalletStopped();
      end();
      world.scheduler().after(world.pauseMicros(RESTART_MICROS, random), this::start);
    }
  }

  @Override
  public void receive(Node from, byte[] message) {
    if (messagesUntilSleep >= 0 && messagesUntilSleep-- == 0) {
      isAsleep = true;
      crashAndRestart("is switched off");
    }
    if (process != null) {
      process.receive(from, message);
    }
  }

  /** Signals that an authority is reachable again. */
  void onReachable(AuthorityHost authority) {
    if (process != null) {
      process.reaches(authority);
    }
  }

  /** Restarts after a failure, as an owner would repeat a failed command. */
  private void onExit(@Nullable Throwable why) {
    switch (why) {
      case KilledError _ -> crashAndRestart("is killed during a write");
      case IOException failed -> crashAndRestart("fails: " + failed.getMessage());
      case WalletException failed -> crashAndRestart("refuses: " + failed.getMessage());
      case Invariant.ViolationException broken -> throw broken;
      case null -> throw new IllegalStateException("a simulated wallet never exits by itself");
      default -> throw Invariant.NO_EXCEPTION.violation(name + ": " + why, why);
    }
  }
}

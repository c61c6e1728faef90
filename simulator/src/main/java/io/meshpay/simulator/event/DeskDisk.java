package io.meshpay.simulator.event;

import static java.util.Objects.requireNonNull;

import io.meshpay.client.wallet.SimulatedWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.ledger.InMemoryLedger;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.replication.LedgerDisk;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.action.LogCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The files of a desk machine: a ledger, the issuer's wallet, and the copies beside them. */
final class DeskDisk implements LedgerDisk, AutoCloseable {
  /** Creating a wallet serializes its key, which takes as long as several payments. */
  private static final Map<PublicKey, byte[]> NEW_WALLETS = new ConcurrentHashMap<>();

  private record MemoryLogCopy(Map<Kind, List<String>> lines) implements LogCopy {
    @Override
    public void read(Kind kind, Consumer<String> reader) {
      List.copyOf(lines.getOrDefault(kind, List.of())).forEach(reader);
    }

    @Override
    public void append(Kind kind, List<String> added) {
      lines.computeIfAbsent(kind, _ -> new ArrayList<>()).addAll(added);
    }
  }

  final SimulatedWalletStorage wallet;
  final RollbackMarker marker;
  final LogCopy logCopy = new MemoryLogCopy(new EnumMap<>(LogCopy.Kind.class));

  private final EventWorld world;
  private final SplittableRandom random;

  /** A command that has opened a ledger keeps reading it after the file has been renamed. */
  private final List<InMemoryLedger> replaced = new ArrayList<>();

  private InMemoryLedger ledger;
  private @Nullable InMemoryLedger draft;
  private boolean isCorrupt;
  private long writer;

  private DeskDisk(
      EventWorld world,
      SplittableRandom random,
      SimulatedWalletStorage wallet,
      InMemoryLedger ledger) {
    this.world = world;
    this.random = random;
    this.wallet = wallet;
    this.ledger = ledger;
    marker = InMemoryLedger.marker(() -> new UUID(random.nextLong(), random.nextLong()));
  }

  /** Returns the disk of a machine on which the bundle has just been installed. */
  static DeskDisk installed(EventWorld world, SplittableRandom random) throws IOException {
    SigningKey key = world.genesis.gatewayKey(0);
    SimulatedWalletStorage wallet = new SimulatedWalletStorage(random.split());
    wallet.writeNext(NEW_WALLETS.computeIfAbsent(key.publicKey(), _ -> newWallet(key)));
    wallet.syncNext();
    wallet.replaceWithNext();
    wallet.syncDirectory();
    return new DeskDisk(world, random, wallet, new InMemoryLedger(world::wallMillis));
  }

  private static byte[] newWallet(SigningKey key) {
    SimulatedWalletStorage storage = new SimulatedWalletStorage(new SplittableRandom(0));
    try {
      Wallet.create(storage, key, null);
      return storage.read();
    } catch (IOException | WalletException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns an image, which shows nothing of having been taken. */
  DeskDisk image() throws IOException {
    return withLedgerOf(this);
  }

  /** Returns a copy whose ledger comes from another disk. */
  DeskDisk withLedgerOf(DeskDisk backup) throws IOException {
    DeskDisk image = new DeskDisk(world, random, wallet.copy(), backup.ledger.copy());
    for (LogCopy.Kind kind : LogCopy.Kind.values()) {
      List<String> lines = new ArrayList<>();
      logCopy.read(kind, lines::add);
      image.logCopy.append(kind, lines);
    }
    image.isCorrupt = isCorrupt;
    image.writer = writer;
    return image;
  }

  InMemoryLedger ledger() {
    return ledger;
  }

  void corruptLedger() {
    isCorrupt = true;
  }

  @Override
  public @Nullable PrimaryLedger openIfIntact() {
    return isCorrupt ? null : ledger.open();
  }

  @Override
  public PrimaryLedger openDraft(int schemaVersion) {
    closeDraft();
    draft = new InMemoryLedger(world::wallMillis);
    return draft.open();
  }

  @Override
  public void publishDraft() {
    world.log("gateway", "has fetched its ledger from the log");
    replaced.add(ledger);
    ledger = requireNonNull(draft);
    draft = null;
    isCorrupt = false;
  }

  @Override
  public <T> T readConsistently(TransactionRunner.Work<T> work) throws LedgerException {
    return ledger.open().transactions().read(work);
  }

  /** A simulated ledger is too small to need it. */
  @Override
  public Path spoolDirectory() {
    return Path.of(System.getProperty("java.io.tmpdir"));
  }

  @Override
  public long writer() {
    return writer;
  }

  @Override
  public void storeWriter(long id) {
    writer = id;
  }

  private void closeDraft() {
    if (draft != null) {
      draft.close();
    }
  }

  @Override
  public void close() {
    closeDraft();
    ledger.close();
    replaced.forEach(InMemoryLedger::close);
  }
}

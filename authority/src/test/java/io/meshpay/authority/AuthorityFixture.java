package io.meshpay.authority;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityConfig.Http;
import io.meshpay.authority.config.AuthorityConfig.Limits;
import io.meshpay.authority.config.AuthorityConfig.Mesh;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.config.JournalConfig;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.DataIdentity;
import io.meshpay.authority.data.LocalLedgerHost;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.mesh.FreePorts;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.GenesisJson;
import io.meshpay.protocol.committee.OpeningBalance;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.state.shard.Shard;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * Creates the files of a single-authority test committee with two accounts, and starts the
 * authority. The payer has 1000 units.
 */
public final class AuthorityFixture {
  public static final long OPENING = 1000;

  /** The fixed clock of in-process authorities. Order timestamps are close to it. */
  public static final long NOW_MICROS = 1_795_262_400_000_000L;

  /** Small segments, so that tests do not fill the disk. */
  static final JournalConfig JOURNAL = new JournalConfig("commit", false, 1 << 20, 3_600, 1 << 22);

  public final SigningKey payer = TestCommittee.key(2);
  final Path path;
  public final Genesis genesis;
  public final TestCommittee members;
  public final Committee committee;
  public final SigningKey authorityKey;
  public final AuthorityConfig config;

  public AuthorityFixture(Path path) throws IOException {
    this.path = path;
    genesis =
        new Genesis(
            List.of(
                new OpeningBalance(payer.publicKey(), TestCommittee.USD, OPENING),
                new OpeningBalance(TestCommittee.key(4).publicKey(), TestCommittee.USD, 5)));
    int port = FreePorts.onLoopback(1).getFirst();
    members = TestCommittee.atPorts(port).openedWith(genesis);
    committee = members.committee();
    authorityKey = members.memberKey(0);
    config =
        new AuthorityConfig(
            "authority-1",
            path.resolve("committee.json"),
            path.resolve("genesis.json"),
            path.resolve("authority.key"),
            path.resolve("data"),
            Mesh.on("127.0.0.1", port),
            new Http("127.0.0.1", 0),
            JOURNAL,
            limits(1000, 1, 5_000),
            // A verifier benchmark would add a second to each start.
            new AuthorityConfig.Verifier(SignatureVerifiers.best().name(), 1 << 16));
    Files.writeString(config.committee(), CommitteeJson.write(committee));
    StringBuilder text = new StringBuilder();
    GenesisJson.write(genesis, committee.tokens(), text);
    Files.writeString(config.genesis(), text);
    writeKey(KeyDocument.write(authorityKey));
  }

  /** Returns the same committee in another epoch, and so with another id. */
  public Committee committee(long epoch) {
    return members.inEpoch(epoch).committee();
  }

  public void writeKey(String document) throws IOException {
    Files.writeString(config.key(), document);
    permit(config.key(), "rw-------");
  }

  public static void permit(Path file, String permissions) throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
  }

  public AuthorityConfig with(Mesh mesh) {
    return with(mesh, config.http(), config.journal(), config.limits());
  }

  public AuthorityConfig with(Http http) {
    return with(config.mesh(), http, config.journal(), config.limits());
  }

  public AuthorityConfig with(Limits limits) {
    return with(config.mesh(), config.http(), config.journal(), limits);
  }

  public AuthorityConfig with(JournalConfig journal) {
    return with(config.mesh(), config.http(), journal, config.limits());
  }

  public AuthorityConfig withKey(Path key) {
    return with(key, config.mesh(), config.http(), config.journal(), config.limits());
  }

  private AuthorityConfig with(Mesh mesh, Http http, JournalConfig journal, Limits limits) {
    return with(config.key(), mesh, http, journal, limits);
  }

  private AuthorityConfig with(
      Path key, Mesh mesh, Http http, JournalConfig journal, Limits limits) {
    return new AuthorityConfig(
        config.name(),
        config.committee(),
        config.genesis(),
        key,
        config.data(),
        mesh,
        http,
        journal,
        limits,
        config.verifier());
  }

  /** Returns the identity of the data directory. */
  public DataIdentity owner() {
    return new DataIdentity(committee.id(), config.name(), authorityKey.publicKey());
  }

  public DataDirectory openData() throws OperatorException {
    return DataDirectory.open(config.data(), owner());
  }

  /** Opens the state as startup does. The caller closes the journal and the store. */
  public OpenedStorage openState(DataDirectory directory, AuthorityConfig config)
      throws OperatorException, IOException {
    AuthorityFiles files = AuthorityFiles.read(config, null);
    LocalLedgerHost ledger =
        new LocalLedgerHost(directory, files, config, Shard.WHOLE, config.data());
    Lifecycle lifecycle = lifecycle();
    try {
      var _ = lifecycle.open(() -> directory);
      lifecycle.checkForRollback(ledger);
      return lifecycle.recover(ledger);
    } finally {
      lifecycle.close();
    }
  }

  /** Returns the lifecycle of a run that need not wait for its peers. */
  public Lifecycle lifecycle() {
    return new Lifecycle(
        Lifecycle.Mode.SINGLE,
        Lifecycle.Start.WITNESSED,
        config.name(),
        new EpochDirectories(DataDirectory.DISK, config.data(), committee.genesisEpoch()),
        committee,
        DataDirectory.guard(config.key(), authorityKey.publicKey()));
  }

  public Authority start() throws OperatorException, InterruptedException {
    return start(config);
  }

  /** Starts the authority with the smallest allowed datagram size. */
  Authority startWithShortDatagrams() throws OperatorException, InterruptedException {
    Mesh byDefault = config.mesh();
    return start(
        with(
            new Mesh(
                byDefault.host(),
                byDefault.networkInterface(),
                byDefault.port(),
                byDefault.transport(),
                Mesh.DATAGRAM_BYTES_LOW,
                byDefault.connectionsMax(),
                byDefault.idleSeconds(),
                byDefault.heartbeatMillis(),
                byDefault.isLedgerPublic())));
  }

  /** Returns small limits without account quotas, because tests pay from few accounts. */
  public static Limits limits(long accountsMax, int leavesMax, long shutdownMillis) {
    return new Limits(
        accountsMax,
        64,
        300_000,
        256,
        leavesMax,
        shutdownMillis,
        /* accountsOnDisk= */ true,
        /* accountQuotas= */ false,
        Limits.DEFAULT.sharedOrdersPerSecond(),
        /* batches= */ true);
  }

  public static Authority start(AuthorityConfig config)
      throws OperatorException, InterruptedException {
    return Authority.start(config, null, false, () -> NOW_MICROS);
  }
}

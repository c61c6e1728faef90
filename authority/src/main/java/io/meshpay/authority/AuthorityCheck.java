package io.meshpay.authority;

import io.meshpay.authority.check.Findings;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.config.KeyFile;
import io.meshpay.authority.config.KeyRing;
import io.meshpay.authority.data.AccountMap;
import io.meshpay.authority.data.ContainerKeyCheck;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.FormatGate;
import io.meshpay.authority.data.StoragePreflight;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.authority.status.ClockSkewMonitor;
import io.meshpay.authority.status.VerifierSelector;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.security.NullKey;
import io.meshpay.node.run.MemoryLimitCheck;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.pipeline.lanes.WorkSharingPool;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The preflight check behind {@code meshpay authority check}. Runs the same code as startup to test
 * whether the authority could start, but writes no file and keeps no port. Safe to use while the
 * authority is running.
 */
public final class AuthorityCheck {
  /**
   * The name of the passphrase check, which the caller performs. If it fails, an encrypted key is
   * not checked.
   */
  public static final String PASSPHRASE = "passphrase";

  /** The memory used by one account entry. */
  private static final long ACCOUNT_BYTES = 256;

  private final AuthorityConfig config;
  private final LongSupplier clockMicros;
  private final Findings findings;

  private AuthorityCheck(AuthorityConfig config, LongSupplier clockMicros, Findings findings) {
    this.config = config;
    this.clockMicros = clockMicros;
    this.findings = findings;
  }

  /**
   * Runs all checks.
   *
   * @param passphrase the key file's passphrase, or null; the caller must wipe it afterwards
   * @param clockMicros the wall clock, in microseconds since the Unix epoch
   * @param findings collects the results
   */
  public static void run(
      AuthorityConfig config,
      char @Nullable [] passphrase,
      LongSupplier clockMicros,
      Findings findings)
      throws InterruptedException {
    try (KeyRing keys = new KeyRing(config.key(), passphrase)) {
      new AuthorityCheck(config, clockMicros, findings).run(keys);
    }
  }

  private void run(KeyRing keys) throws InterruptedException {
    Membership membership =
        findings.require("committee", () -> Membership.read(config, keys), this::describe);
    if (membership == null) {
      findings.skipped("key", "committee");
      findings.skipped("data", "committee");
      findings.skipped("network", "committee");
      return;
    }
    AuthorityFiles files = checkKey(membership, keys);
    checkOwner();
    String user = checkData(membership, files);
    checkMachine();
    if (user != null) {
      checkSecretsForRestart();
    }
    checkNetwork(membership, files == null ? null : files.key(), user);
  }

  /** The checks of the data and the ports read these files only if the authority is stopped. */
  private void checkSecretsForRestart() {
    try {
      config.http().access().checkFiles();
      if (config.cluster() != null) {
        var _ = PinnedTls.read(config.cluster().tls());
      }
    } catch (OperatorException | IOException e) {
      findings.error("secrets", FailureText.describe(e));
    }
  }

  private String describe(Membership membership) {
    Committee newest = membership.newest();
    String text =
        "%d authorities, quorum %d, id %s"
            .formatted(newest.members().size(), newest.quorum(), newest.id().toHex());
    if (newest.epoch() != newest.genesisEpoch()) {
      text += ", epoch " + newest.epoch();
    }
    return switch (membership.role()) {
      case MEMBER ->
          membership.isSuperseded()
              ? "%s; %s is still in epoch %d, and follows when it runs"
                  .formatted(text, config.name(), membership.committee().epoch())
              : text;
      case STANDBY ->
          "%s; %s waits for epoch %d"
              .formatted(text, config.name(), membership.committee().epoch() + 1);
      case RETIRED -> "%s; %s has retired".formatted(text, config.name());
    };
  }

  private void checkNetwork(Membership membership, @Nullable Signer key, @Nullable String user)
      throws InterruptedException {
    Committee committee = membership.committee();
    MeshSecurity security;
    try {
      security = MeshSecurity.of(committee, NetworkComponent.readMeshKeys(config));
    } catch (OperatorException e) {
      findings.error("mesh key", String.valueOf(e.getMessage()));
      findings.skipped("network", "mesh key");
      return;
    }
    try {
      var _ = NetworkComponent.checkBaseline(config);
    } catch (OperatorException e) {
      findings.error("secrets", String.valueOf(e.getMessage()));
      findings.skipped("network", "secrets");
      return;
    }
    MeshKeys keys = security.mesh();
    if (keys != null && !NullKey.isAcceptedBy(keys)) {
      findings.ok("mesh key", "required for all mesh traffic; key id " + keys.primaryId());
    } else if (config.mesh().isLedgerPublic()) {
      findings.warning("mesh key", "not required, so anyone can read every account");
    }
    boolean isMember = membership.role() == Membership.Role.MEMBER;
    new NetworkCheck(config, committee, isMember, security, key, findings).run(user);
  }

  /** Returns the files of a member, or null. */
  private @Nullable AuthorityFiles checkKey(Membership membership, KeyRing keys)
      throws InterruptedException {
    if (membership.role() == Membership.Role.RETIRED) {
      findings.ok("key", "a retired authority needs no key");
      return null;
    }
    if (findings.hasFailed(PASSPHRASE) && KeyFile.isEncrypted(config.key())) {
      findings.skipped("key", PASSPHRASE);
      return null;
    }
    String text = "%s belongs to %s".formatted(config.key(), config.name());
    if (membership.role() == Membership.Role.STANDBY) {
      findings.require("key", () -> keys.load(membership.key()), _ -> text);
      return null;
    }
    return findings.require(
        "key",
        () -> AuthorityFiles.of(config, membership.committee(), keys.load(membership.key())),
        _ -> text);
  }

  /**
   * Warns if the current user does not own the key: root and the service user can read different
   * files.
   */
  private void checkOwner() {
    try {
      String owner = Files.getOwner(config.key()).getName();
      String self = System.getProperty("user.name", "");
      if (!owner.equals(self)) {
        findings.warning(
            "user",
            ("the key file is owned by %s, but you are %s: check and run the authority"
                    + " as the owner of its files")
                .formatted(owner, self));
      }
    } catch (IOException | UnsupportedOperationException unknown) {
      // Problems with the key were already reported, and some file systems have no owners.
    }
  }

  /**
   * Checks the data directory and returns the process that has locked it, for {@link NetworkCheck}
   * to report.
   */
  private @Nullable String checkData(Membership membership, @Nullable AuthorityFiles files)
      throws InterruptedException {
    String user;
    try {
      if (config.cluster() == null) {
        DataDirectory.requireStandalone(config.data());
      }
      ContainerKeyCheck.require(config);
      try (FormatGate formats = new FormatGate(config.data())) {
        if (!formats.level().isFinalized()) {
          findings.warning("upgrade", formats.describe());
        }
      }
      user = DataDirectory.lockHolder(config.data());
    } catch (OperatorException e) {
      findings.error("data", String.valueOf(e.getMessage()));
      return null;
    }
    if (membership.role() == Membership.Role.STANDBY && user == null) {
      findings.require("data", this::checkRoom, text -> text);
    } else if (membership.role() == Membership.Role.MEMBER && files == null) {
      findings.skipped("data", "key");
    } else if (files != null) {
      files.outdatedExclusions(config).forEach(text -> findings.warning("settings", text));
      if (user == null) {
        findings.require("data", () -> checkMemberData(membership, files), text -> text);
      }
    }
    return user;
  }

  private String checkMemberData(Membership membership, AuthorityFiles files)
      throws OperatorException {
    Consumer<String> warnings = doubt -> findings.warning("data", doubt);
    if (config.cluster() != null) {
      return AssemblyProvider.load().preflight(config, membership, files, warnings);
    }
    String text = StorageComponent.preflight(config, membership, files, warnings);
    return membership.isStopped(config)
        ? text + "; a committee change has stopped its epoch"
        : text;
  }

  private String checkRoom() throws OperatorException {
    StoragePreflight.checkRoom(config);
    return "%s has room for the next epoch".formatted(config.data());
  }

  private void checkMachine() throws InterruptedException {
    findings.require("verifier", this::verifier, name -> "signatures are verified by " + name);
    checkMemory();
    Path journal = config.data().resolve(DataDirectory.JOURNAL);
    String doubt =
        MaintenanceComponent.clockWatch(
                config, clockMicros, ClockSkewMonitor.writtenMicros(journal), () -> null)
            .check();
    if (doubt == null) {
      findings.ok(
          "clock",
          "the system time is %s: compare it with the other machines"
              .formatted(
                  Instant.EPOCH
                      .plus(clockMicros.getAsLong(), ChronoUnit.MICROS)
                      .truncatedTo(ChronoUnit.SECONDS)));
    } else {
      findings.warning(
          "clock", doubt + ". Payments do not depend on the clock, but you should correct it");
    }
  }

  private void checkMemory() {
    AuthorityConfig.Limits limits = config.limits();
    long mapBytes =
        AccountMap.isHeldInMemory(limits, /* maps= */ 1) ? limits.accountsMax() * ACCOUNT_BYTES : 0;
    long bytesOutsideHeap =
        limits.accountsCached() * ACCOUNT_BYTES + config.verifier().tableBytesMax() + mapBytes;
    String obstacle = MemoryLimitCheck.warning(bytesOutsideHeap);
    if (obstacle == null) {
      findings.ok("memory", "sufficient for the configured limits");
    } else {
      findings.warning("memory", obstacle);
    }
  }

  private String verifier() throws OperatorException {
    int cores = Runtime.getRuntime().availableProcessors();
    try (WorkSharingPool pool = VerifierSelector.workers(config.name(), cores)) {
      return new VerifierSelector(config.name(), config.verifier(), pool).name();
    }
  }
}

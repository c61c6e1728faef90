package io.meshpay.site.setup.build;

import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.command.file.PrivateFiles;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.committee.setup.CommitteeCreator;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.committee.setup.CommitteePlan;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.protocol.committee.OpeningBalance;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.health.SiteServices;
import io.meshpay.site.setup.build.SiteLayout.Port;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.VersionedJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The directory {@code keys}, with everything that is generated. It appears atomically, and its
 * keys never change. They are not encrypted, because a site must start by itself after a power cut.
 */
final class KeyDirectory {
  static final String NAME = "keys";
  static final String COMMITTEE = "committee.json";
  static final String GENESIS = "genesis.json";
  static final String MESH_KEY = "mesh.key";
  static final String SITE_ID = "site.id";
  static final String SITE_SECRET = "site.secret";
  static final String API_TOKEN = "token";
  static final String TILL_TOKEN = "till.token";
  static final String CONSOLE_TOKEN = "console.token";
  static final String GATEWAY_IDENTITY = "tls.pem";
  static final String GATEWAY_CERTIFICATE = "gateway.pem";
  static final String TEST_SEED = "test.seed";

  private static final String CHECKSUMS = "checksums.json";
  private static final String RECORD = "build.json";
  private static final String AUTHORITIES = "authorities.json";
  private static final String LOGINS = "logins.json";
  private static final int SECRET_BYTES = 32;
  private static final int ID_BYTES = 16;

  /** The SHA-256 of every key, so that a damaged one never reaches a bundle. */
  record Checksums(Map<String, String> sha256) {}

  private static final VersionedJson<Checksums> CHECKSUMS_JSON =
      new VersionedJson<>(Checksums.class, 1);
  private static final VersionedJson<BuildRecord> RECORD_JSON =
      new VersionedJson<>(BuildRecord.class, 1);
  private static final VersionedJson<AuthorityHistory> AUTHORITIES_JSON =
      new VersionedJson<>(AuthorityHistory.class, 1);
  private static final VersionedJson<Logins> LOGINS_JSON = new VersionedJson<>(Logins.class, 1);

  private final Path path;

  /**
   * @param directory the organiser's directory
   */
  KeyDirectory(Path directory) {
    path = directory.resolve(NAME);
  }

  boolean exists() {
    return Files.exists(path);
  }

  /** Generates all keys. The caller holds the lock of the organiser's directory. */
  void create(SiteLayout layout) throws IOException {
    Path draft = DurableFiles.draftOf(path);
    StagedDirectory.deleteTree(draft);
    OwnerOnlyFiles.createDirectory(draft);
    String testSeed = randomLine(SECRET_BYTES);
    Map<String, String> files =
        createCommittee(
            layout, SiteServices.testAccount(testSeed.strip()), draft.resolve("committee"));
    files.put(TEST_SEED, testSeed);
    PinnedTls tls = PinnedTls.create();
    files.put(GATEWAY_IDENTITY, tls.pem());
    files.put(GATEWAY_CERTIFICATE, tls.certificatePem());
    files.put(MESH_KEY, MeshKeys.generate().toText());
    files.put(SITE_SECRET, CustodialKeys.generateSecret());
    files.put(SITE_ID, randomLine(ID_BYTES));
    files.put(MachineManifest.MESH_PASSWORD_FILE, randomLine(ID_BYTES));
    for (String name :
        List.of(API_TOKEN, TILL_TOKEN, CONSOLE_TOKEN, MachineManifest.WITNESS_KEY_FILE)) {
      files.put(name, randomLine(SECRET_BYTES));
    }
    Map<String, String> checksums = new TreeMap<>();
    for (Map.Entry<String, String> file : files.entrySet()) {
      OwnerOnlyFiles.writeDurably(draft.resolve(file.getKey()), file.getValue());
      checksums.put(file.getKey(), Bundle.sha256(file.getValue().getBytes(StandardCharsets.UTF_8)));
    }
    PrivateFiles.update(draft.resolve(CHECKSUMS), CHECKSUMS_JSON.write(new Checksums(checksums)));
    PrivateFiles.update(draft.resolve(RECORD), RECORD_JSON.write(layout.record()));
    PrivateFiles.update(draft.resolve(LOGINS), LOGINS_JSON.write(new Logins(List.of())));
    DurableFiles.move(draft, path);
    DurableFiles.forceFolderOf(path);
  }

  /**
   * Creates the committee. Its only opening balance is the smallest unit that {@code site check}
   * pays to itself. Only keys and public files are kept, so no runnable second authority stays
   * here.
   */
  private static Map<String, String> createCommittee(
      SiteLayout layout, PublicKey testAccount, Path scratch) throws IOException {
    CommitteePlan plan =
        new CommitteePlan(
            layout.authorities().stream()
                .map(each -> layout.authorityAddresses(each, null))
                .toList(),
            /* isForMachines= */ false,
            List.of(layout.site().event().token()),
            /* accounts= */ 0,
            List.of(0L),
            AuthorityTuning.DEFAULT,
            /* gateways= */ 1,
            List.of(layout.endpoint(layout.gateway(), Port.WITHDRAWALS)));
    new CommitteeCreator(plan, Progress.on(new PrintWriter(Writer.nullWriter())))
        .withUnfreezing(true)
        .withOpeningBalance(new OpeningBalance(testAccount, plan.tokens().getFirst().id(), 1))
        .create(scratch, null, null);
    CommitteeLayout created = new CommitteeLayout(scratch);
    Map<String, String> files = new TreeMap<>();
    files.put(COMMITTEE, Files.readString(created.committee()));
    files.put(GENESIS, Files.readString(created.genesis()));
    files.put(CommitteeLayout.GATEWAY_WALLET, Files.readString(created.gatewayWallet(1)));
    for (int number = 1; number <= plan.places().size(); number++) {
      files.put(
          CommitteeLayout.authorityName(number) + ".key",
          Files.readString(created.authorityKey(number)));
    }
    StagedDirectory.deleteTree(scratch);
    return files;
  }

  /** Returns the text of every key by its file's name, after verifying the checksums. */
  Map<String, String> readKeys() throws IOException {
    Map<String, String> keys = new TreeMap<>();
    for (Map.Entry<String, String> each : read(CHECKSUMS, CHECKSUMS_JSON).sha256().entrySet()) {
      byte[] content = read(each.getKey());
      if (!Bundle.sha256(content).equals(each.getValue())) {
        throw unusable(each.getKey(), "damaged");
      }
      keys.put(each.getKey(), new String(content, StandardCharsets.UTF_8));
    }
    return keys;
  }

  BuildRecord record() throws IOException {
    return read(RECORD, RECORD_JSON);
  }

  AuthorityHistory authorities(BuildRecord record) throws IOException {
    return Files.exists(path.resolve(AUTHORITIES))
        ? read(AUTHORITIES, AUTHORITIES_JSON)
        : AuthorityHistory.first(record);
  }

  Logins logins() throws IOException {
    return read(LOGINS, LOGINS_JSON);
  }

  void store(BuildRecord record) throws IOException {
    PrivateFiles.update(path.resolve(RECORD), RECORD_JSON.write(record));
  }

  void store(AuthorityHistory history) throws IOException {
    PrivateFiles.update(path.resolve(AUTHORITIES), AUTHORITIES_JSON.write(history));
  }

  void store(Logins logins) throws IOException {
    PrivateFiles.update(path.resolve(LOGINS), LOGINS_JSON.write(logins));
  }

  private <T extends Record> T read(String name, VersionedJson<T> format) throws IOException {
    return format.parse(read(name), path.resolve(name).toString());
  }

  private byte[] read(String name) throws IOException {
    if (!Files.exists(path.resolve(name))) {
      throw unusable(name, "missing");
    }
    return Files.readAllBytes(path.resolve(name));
  }

  private IOException unusable(String name, String problem) {
    return new IOException(
        "%s is %s, and a key is never generated again; restore %s from your copy"
            .formatted(path.resolve(name), problem, path));
  }

  private static String randomLine(int bytes) {
    byte[] random = new byte[bytes];
    new SecureRandom().nextBytes(random);
    return HexFormat.of().formatHex(random) + "\n";
  }
}

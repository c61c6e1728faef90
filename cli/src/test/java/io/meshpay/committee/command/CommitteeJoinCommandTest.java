package io.meshpay.committee.command;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.config.KeyRing;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.cli.CommandRun;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.client.wallet.WalletView;
import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.committee.setup.MemberFile;
import io.meshpay.mesh.FreePorts;
import io.meshpay.node.file.DirectoryLock;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.file.CommitteeReader;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how independent operators create and change a committee, without running it. */
@Tag("system")
final class CommitteeJoinCommandTest {
  private static final List<String> NAMES = List.of("alice", "bob", "carol", "dave", "desk");
  private static final String ACCOUNT = Address.format(SigningKey.generate().publicKey());
  private static final String MEMBERS =
      NAMES.stream()
          .map(name -> "~/%s/%1$s.member.json".formatted(name))
          .collect(Collectors.joining(" "));

  @TempDir private static Path root;
  @TempDir private static Path saved;
  private static String fingerprint;

  @BeforeAll
  static void assemble() throws IOException {
    List<Integer> ports = FreePorts.onLoopback(NAMES.size());
    for (String name : NAMES) {
      run(
          0,
          "committee init --dir ~/%s --name %1$s --address 127.0.0.1:%d%s"
              .formatted(
                  name, ports.get(NAMES.indexOf(name)), name.equals("desk") ? " --gateway" : ""));
    }
    fingerprint = assemble("public", "--balance " + ACCOUNT + "=10 " + MEMBERS);
    replace(saved, root);
  }

  @BeforeEach
  void undoTheChangesOfEarlierTests() throws IOException {
    replace(root, saved);
  }

  private static void replace(Path directory, Path original) throws IOException {
    StagedDirectory.deleteTree(directory);
    try (Stream<Path> paths = Files.walk(original)) {
      for (Path path : paths.toList()) {
        Files.copy(
            path, directory.resolve(original.relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  @Test
  void everyMemberVerifiesTheSameFingerprintAndJoins() throws Exception {
    byte[] file = Files.readAllBytes(root.resolve("public/committee.json"));
    assertEquals(Digest.sha256(ByteBuffer.wrap(file)).toHex(), fingerprint);
    String reversed = String.join(" ", List.of(MEMBERS.split(" ", -1)).reversed());
    assertEquals(fingerprint, assemble("again", "--balance " + ACCOUNT + "=10:USD " + reversed));

    for (String name : NAMES) {
      Map<Path, String> before = files();
      String text = run(0, "committee join --from ~/public --dry-run --dir ~/" + name).out();
      assertTrue(text.contains("Fingerprint: " + fingerprint), text);
      assertTrue(text.contains("gateway desk, which may issue money"), text);
      assertTrue(text.contains(ACCOUNT + ": 10.00 USD"), text);
      assertEquals(before, files());
      String joined = join(name);
      boolean isFirst = name.equals("alice");
      assertEquals(isFirst, Files.exists(root.resolve(name + "/mesh.key")));
      assertTrue(joined.contains(isFirst ? "is the secret mesh key" : "key from alice"), joined);
      assertArrayEquals(file, Files.readAllBytes(root.resolve(name + "/committee.json")));
    }
    AuthorityFiles carol =
        AuthorityFiles.read(AuthorityConfig.read(root.resolve("carol/authority.toml")), null);
    assertEquals(2, carol.index());
    assertEquals(
        1_000,
        CommitteeReader.readGenesis(root.resolve("carol/genesis.json"), carol.committee())
            .supply(1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          alice | committee.json | '"decimals": 2'                         | '"decimals": 3'           | 1 | do not have the fingerprint
          alice | committee.json | '"votingPower": "1"'                    | '"votingPower": "2"'      | 1 | do not have the fingerprint
          alice | committee.json | '"name": "desk"'                        | '"name": "bank"'          | 1 | do not have the fingerprint
          alice | committee.json | '("bob".*?)127.0.0.1'                   | $1elsewhere               | 1 | do not have the fingerprint
          bob   | committee.json | '("bob".*?)127.0.0.1'                   | $1elsewhere               | 1 | do not list authority bob
          bob   | committee.json | '"name": "bob"'                         | '"name": "eve"'           | 1 | do not list authority bob
          desk  | committee.json | '("desk".*?)127.0.0.1'                  | $1elsewhere               | 1 | do not list gateway desk
          alice | committee.json | '"tokens"'                              | tokens                    | 2 | is invalid
          alice | genesis.json   | '"1000"'                                | '"1001"'                  | 2 | does not match
          """)
  void refusesAlteredFilesAndChangesNothing(
      String name, String file, String from, String to, int exitCode, String message)
      throws IOException {
    Path altered = root.resolve("public/" + file);
    Files.writeString(altered, Files.readString(altered).replaceFirst(from, to));
    assertRefused(
        exitCode,
        message,
        "committee join --from ~/public --dir ~/%s --fingerprint %s".formatted(name, fingerprint));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          '"epoch": "1"'            | '"epoch": "9223372036854775807"'
          '"requires": .*'          | ''
          '"votingPower": "1"'      | '"votingPower": "2"'
          '"name": "bob"'           | '$0, "machines": ["x:1"]'
          '("bob".*)127.0.0.1'      | $1elsewhere
          '"name": "desk"'          | '"name": "bob"'
          '("desk".*?), "endp.*'    | $1}
          """)
  void refusesWhatOnlyADishonestAssemblerWritesAlsoWithItsFingerprint(String from, String to)
      throws IOException {
    Path altered = root.resolve("public/committee.json");
    Files.writeString(altered, Files.readString(altered).replaceFirst(from, to));
    String join = "committee join --from ~/public --dir ~/alice ";

    assertRefused(2, "is refused", join + "--dry-run");
    assertRefused(
        2,
        "is refused",
        join
            + "--fingerprint "
            + Digest.sha256(ByteBuffer.wrap(Files.readAllBytes(altered))).toHex());
  }

  @Test
  void joinsOnlyWithOwnKeyAndFingerprintAndOnlyOneCommittee() throws IOException {
    assertRefused(2, "--dry-run", "committee join --from ~/public --dir ~/alice");
    run(0, "committee init --dir ~/other --name alice --address 127.0.0.1:1");
    assertRefused(
        1, "do not list authority alice", "committee join --from ~/public --dir ~/other --dry-run");

    join("alice");
    Map<Path, String> joined = files();
    join("alice");
    assertEquals(joined, files(), "the mesh key stays");
    String second = assemble("second", MEMBERS);
    assertRefused(
        2,
        "another committee",
        "committee join --from ~/second --dir ~/alice --fingerprint " + second);
  }

  @Test
  void refusesInvalidMembersAndBalancesAndWritesNothing() throws Exception {
    String assemble = "committee assemble --dir ~/new " + MEMBERS;
    MemberFile desk = MemberFile.read(root.resolve("desk/desk.member.json"));
    assertRefused(2, "appears twice", assemble + " ~/bob/bob.member.json");
    assertRefused(2, "member file", assemble + " ~/bob/authority.key");
    assertRefused(2, "no --token is named EUR", assemble + " --balance " + ACCOUNT + "=1:EUR");
    assertRefused(2, "address", assemble + " --balance mp1=1");
    assertRefused(
        2, "a gateway cannot", assemble + " --balance " + Address.format(desk.key()) + "=1");
    run(0, "committee init --dir ~/eve --name eve --address " + desk.endpoint());
    assertRefused(2, "cannot both listen", assemble + " ~/eve/eve.member.json");
    run(0, "committee init --dir ~/far --name far --address far.example");
    assertRefused(2, "is a loopback address", assemble + " ~/far/far.member.json");
    assertRefused(2, "invalid name", "committee init --dir ~/new --name ../up --address host");
    assertRefused(2, "not empty", "committee init --dir ~/eve --name eve --address host");
  }

  @Test
  void newMembersJoinByPlanThatHoldsNoneOfTheirKeys() throws Exception {
    run(0, "committee init --dir ~/dave-2 --name dave --address 127.0.0.1:1");
    run(0, "committee init --dir ~/bank --name bank --address 127.0.0.1:2 --gateway");
    String plan =
        "committee change plan --committee ~/public/committee.json --dir ~/change --member ~/dave-2/dave.member.json";
    assertRefused(2, "use --replace", plan);
    assertRefused(2, "no --member file is for", plan + " --replace dave --replace bob");
    String digest = field("plan", plan + " --replace dave --member ~/bank/bank.member.json");
    assertEquals(
        Set.of("committee.json", "coordinator.key", "plan.json"),
        files().keySet().stream()
            .filter(each -> root.resolve("change").equals(each.getParent()))
            .map(each -> String.valueOf(each.getFileName()))
            .collect(Collectors.toSet()));

    assertRefused(
        1, "do not list authority dave", "committee join --from ~/change --dir ~/dave --dry-run");
    assertRefused(
        1,
        "do not have the fingerprint",
        "committee join --from ~/change --dir ~/bank --fingerprint " + fingerprint);
    // The digest does not cover this file's addresses, so they are not adopted.
    Path base = root.resolve("change/committee.json");
    String published = Files.readString(base);
    Files.writeString(
        base,
        published
            .replaceFirst("127.0.0.1", "elsewhere")
            .replace("\"name\": \"bob\"", "\"name\": \"bob\", \"machines\": [\"x:1\"]"));
    for (String name : List.of("dave-2", "bank")) {
      run(0, "committee join --from ~/change --dir ~/%s --fingerprint %s".formatted(name, digest));
      assertEquals(published, Files.readString(root.resolve(name + "/committee.json")));
    }
    AuthorityConfig config = AuthorityConfig.read(root.resolve("dave-2/authority.toml"));
    try (KeyRing keys = new KeyRing(config.key(), null)) {
      assertEquals(Membership.Role.STANDBY, Membership.read(config, keys).role());
    }

    Files.writeString(config.key(), KeyDocument.write(SigningKey.generate()));
    assertRefused(
        2,
        "plan.json gives this member another key",
        "authority run --config ~/dave-2/authority.toml");
  }

  @Test
  void changesPassphraseOfKeyAndNextKeysUnlessRunningAndResumes() throws Exception {
    join("alice");
    AuthorityConfig config = AuthorityConfig.read(root.resolve("alice/authority.toml"));
    for (String name : List.of("old", "new", "wrong")) {
      OwnerOnlyFiles.writeDurably(root.resolve(name), name + "\n");
    }
    String change = "authority passphrase --config ~/alice/authority.toml --new-passphrase-file ~/";
    try (var _ = DirectoryLock.exclusive(config.data().toRealPath(), "data directory")) {
      byte[] key = Files.readAllBytes(config.key());
      assertTrue(run(1, change + "old").err().contains("stop it first"));
      assertArrayEquals(key, Files.readAllBytes(config.key()));
    }
    run(0, change + "old");
    String withOld = Files.readString(config.key());
    PublicKey next;
    try (KeyRing keys = new KeyRing(config.key(), "old".toCharArray())) {
      next = keys.nextKey(1, Digest.fromHex(fingerprint)).publicKey();
    }
    assertRefused(2, "wrong passphrase", change + "new --passphrase-file ~/wrong");

    assertEquals("2", field("keys", change + "new --passphrase-file ~/old"));
    // This is what an interruption before the last rename leaves.
    Files.writeString(config.key(), withOld);
    run(0, change + "new --passphrase-file ~/old");
    try (KeyRing keys = new KeyRing(config.key(), "new".toCharArray())) {
      assertEquals(KeyDocument.publicKey(withOld), keys.load(null).publicKey());
      assertEquals(next, keys.load(next).publicKey());
    }
    assertThrows(OperatorException.class, () -> AuthorityFiles.read(config, "old".toCharArray()));
  }

  @Test
  void changesPassphraseOfWallet() throws Exception {
    for (String name : List.of("old", "new")) {
      OwnerOnlyFiles.writeDurably(root.resolve(name), name + "\n");
    }
    String change = "wallet passphrase --wallet ~/desk/gateway.wallet --new-passphrase-file ~/";
    run(0, change + "old");
    assertRefused(2, "wrong passphrase", change + "new --passphrase-file ~/new");
    run(0, change + "new --passphrase-file ~/old");
    run(0, change + "new --passphrase-file ~/old");

    try (DiskWalletStorage storage = new DiskWalletStorage(root.resolve("desk/gateway.wallet"))) {
      WalletView wallet = Wallet.view(storage);
      assertEquals(
          MemberFile.read(root.resolve("desk/desk.member.json")).key(),
          wallet.unlock("new".toCharArray()).publicKey());
      assertThrows(WalletException.class, () -> wallet.unlock("old".toCharArray()));
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "user.name", matches = "root")
  void rootLeavesTheWalletToTheServiceUser() throws IOException {
    OwnerOnlyFiles.writeDurably(root.resolve("new"), "new\n");
    Files.setAttribute(root.resolve("desk"), "unix:uid", 10_000);

    run(0, "wallet passphrase --wallet ~/desk/gateway.wallet --new-passphrase-file ~/new");

    for (String name : List.of("gateway.wallet", "gateway.wallet.history")) {
      assertEquals(10_000, Files.getAttribute(root.resolve("desk/" + name), "unix:uid"));
    }
  }

  private static String assemble(String directory, String options) {
    return field("fingerprint", "committee assemble --dir ~/" + directory + " " + options);
  }

  private String join(String name) {
    return run(
            0,
            "committee join --from ~/public --dir ~/%s --fingerprint %s"
                .formatted(name, fingerprint))
        .out();
  }

  private void assertRefused(int exitCode, String message, String command) throws IOException {
    Map<Path, String> before = files();
    String error = run(exitCode, command).err();
    assertTrue(error.contains(message), error);
    assertEquals(before, files());
  }

  private static String field(String name, String command) {
    return CommandRun.runJson(0, words(command)).path(name).asString();
  }

  private static CommandRun run(int exitCode, String command) {
    CommandRun run = CommandRun.of(words(command));
    assertEquals(exitCode, run.exitCode(), command + ": " + run.err());
    return run;
  }

  private static String[] words(String command) {
    return Stream.of(command.split(" ", -1))
        .map(word -> word.replace("~", root.toString()))
        .toArray(String[]::new);
  }

  private Map<Path, String> files() throws IOException {
    Map<Path, String> contents = new HashMap<>();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.toList()) {
        contents.put(
            path,
            Files.isDirectory(path) ? "" : Files.readString(path, StandardCharsets.ISO_8859_1));
      }
    }
    return contents;
  }
}

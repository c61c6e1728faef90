package io.meshpay.authority;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityConfig.Http;
import io.meshpay.authority.config.AuthorityConfig.Mesh;
import io.meshpay.authority.config.JournalConfig;
import io.meshpay.authority.config.SegmentPolicy;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.GenesisJson;
import io.meshpay.protocol.committee.OpeningBalance;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Creates the files for crash tests: a single-authority committee and payers that never run out of
 * funds. The journal has the smallest segments and a snapshot is taken every second, so that a kill
 * can hit any phase.
 */
final class CrashFixture {
  static final int PAYERS = 20;
  private static final long OPENING = 1_000_000_000_000L;
  private static final int PAYEES_ONLY = 10;
  private static final JournalConfig JOURNAL =
      new JournalConfig("commit", false, 1 << 20, 1, 1 << 20);

  /** Returns whether a payer holds the second token. All payers hold the first. */
  static boolean hasBothTokens(int payer) {
    return payer % 2 == 0;
  }

  /** Returns whether old segments are archived or deleted. */
  boolean removesSegments() {
    return !segments.equals("keep");
  }

  final List<SigningKey> payers =
      IntStream.range(0, PAYERS).mapToObj(payer -> TestCommittee.key(10 + payer)).toList();

  /** The payers, followed by accounts that start empty and only receive. */
  final List<PublicKey> accounts =
      IntStream.range(0, PAYERS + PAYEES_ONLY)
          .mapToObj(account -> TestCommittee.key(10 + account).publicKey())
          .toList();

  final Genesis genesis;
  final Committee committee;

  /** The configuration file. */
  final Path config;

  final Path data;

  /** The archive directory, used if segments are archived. */
  final Path archive;

  /** The segment retention policy. */
  final String segments;

  /** Creates a fixture that keeps all segments. */
  CrashFixture(Path folder) throws IOException {
    this(folder, "keep");
  }

  /**
   * @param segments the retention policy; see {@link SegmentPolicy}
   */
  CrashFixture(Path folder, String segments) throws IOException {
    this.segments = segments;
    archive = Files.createDirectory(folder.resolve("archive"));
    boolean isArchiving = segments.equals("archive");
    SegmentPolicy policy = new SegmentPolicy(segments, isArchiving ? archive : null, 0);
    List<OpeningBalance> balances = new ArrayList<>();
    for (int payer = 0; payer < PAYERS; payer++) {
      balances.add(new OpeningBalance(accounts.get(payer), 1, OPENING));
      if (hasBothTokens(payer)) {
        balances.add(new OpeningBalance(accounts.get(payer), 2, OPENING));
      }
    }
    genesis = new Genesis(balances);
    TestCommittee members = TestCommittee.of(1).openedWith(genesis);
    committee = members.committee();
    AuthorityConfig settings =
        new AuthorityConfig(
            "authority-1",
            folder.resolve("committee.json"),
            folder.resolve("genesis.json"),
            folder.resolve("authority.key"),
            folder.resolve("data"),
            Mesh.on("127.0.0.1", 0),
            new Http("127.0.0.1", 0),
            JOURNAL.with(policy),
            AuthorityFixture.limits(1000, 16, 5_000),
            new AuthorityConfig.Verifier(SignatureVerifiers.best().name(), 1 << 16));
    data = settings.data();
    Files.writeString(settings.committee(), CommitteeJson.write(committee));
    StringBuilder text = new StringBuilder();
    GenesisJson.write(genesis, committee.tokens(), text);
    Files.writeString(settings.genesis(), text);
    Files.writeString(settings.key(), KeyDocument.write(members.memberKey(0)));
    AuthorityFixture.permit(settings.key(), "rw-------");
    config = folder.resolve("authority.toml");
    Files.writeString(config, settings.toToml(folder));
  }
}

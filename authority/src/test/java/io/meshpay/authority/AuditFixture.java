package io.meshpay.authority;

import io.meshpay.authority.audit.AuditCommand;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine;

/**
 * Creates data directories of honest and dishonest authorities, and runs the audit commands on
 * them.
 */
public final class AuditFixture {
  public static final PublicKey PAYEE = TestCommittee.key(3).publicKey();

  /** A command's exit code and output. */
  record Outcome(int exitCode, String out, String err) {}

  final AuthorityFixture folder;

  public AuditFixture(AuthorityFixture folder) {
    this.folder = folder;
  }

  Path data() {
    return folder.config.data();
  }

  Path journal() {
    return data().resolve("journal");
  }

  /** Returns the first segment. */
  Path segment() {
    return journal().resolve("00000000000000000001.journal");
  }

  /** Runs a real authority that executes one payment and votes for a second, then stops it. */
  void executeOneAndCertifyAnother() throws Exception {
    Authority authority = folder.start();
    try (TestClient client = TestClient.tcp(authority)) {
      TestPayments payments = new TestPayments(folder, client);
      payments.confirm(payments.certify(payments.request(PAYEE, 300, 0)));
      payments.certify(payments.request(PAYEE, 50, 1));
    }
    authority.stop();
  }

  public TransferOrder order(SigningKey payer, long amount, long sequenceNumber) {
    return TransferOrder.sign(
        payer,
        folder.committee.signingContext(),
        new UUID(7, sequenceNumber),
        PAYEE,
        TestCommittee.USD,
        amount,
        sequenceNumber,
        AuthorityFixture.NOW_MICROS + sequenceNumber);
  }

  /** Returns a certificate for an order, with one vote signed by the given key. */
  public TransferCertificate certificate(TransferOrder order, SigningKey voter) {
    List<SignedLeaf> votes =
        SignedLeaf.sign(
            voter, folder.committee.signingContext(), Domain.VOTE_ROOT, 0, List.of(order.digest()));
    return new TransferCertificate(folder.committee.epoch(), order, votes);
  }

  public JournalIdentity identity() {
    return new JournalIdentity(
        folder.committee.epoch(), folder.committee.id(), folder.authorityKey.publicKey());
  }

  /** The byte offset of each written change, indexed from 0. */
  final List<Long> offsets = new ArrayList<>();

  /** The segment file of each written change. */
  final List<String> files = new ArrayList<>();

  /** Returns a withdrawal certificate with one vote signed by the given key. */
  WithdrawalCertificate withdrawal(
      SigningKey payer, long amount, long sequenceNumber, SigningKey voter) {
    WithdrawalOrder order =
        WithdrawalOrder.sign(
            payer,
            folder.committee.signingContext(),
            new UUID(7, sequenceNumber),
            TestCommittee.USD,
            amount,
            sequenceNumber,
            AuthorityFixture.NOW_MICROS,
            AuthorityFixture.NOW_MICROS,
            "DE00");
    List<SignedLeaf> votes =
        SignedLeaf.sign(
            voter, folder.committee.signingContext(), Domain.VOTE_ROOT, 0, List.of(order.digest()));
    return (WithdrawalCertificate) Certificate.of(folder.committee, order, votes, 0);
  }

  /** Appends an order, a certificate or a receipt to the journal. */
  public void append(Journal journal, Object change) {
    switch (change) {
      case Order order -> journal.appendVote(order.kind(), new UnsafeBuffer(order.toBytes()), 0);
      case Settlement receipt ->
          journal.appendSettlement(
              new UnsafeBuffer(receipt.block()), 0, new UnsafeBuffer(receipt.digest().toBytes()));
      default -> {
        byte[] bytes = ((Certificate) change).toBytes();
        journal.appendExecution(new UnsafeBuffer(bytes), 0, bytes.length);
      }
    }
    offsets.add(journal.offset());
    files.add("%020d.journal".formatted(journal.segment()));
  }

  /**
   * Writes a journal without checking the payment rules, with one commit per change.
   *
   * @param changes orders voted for, certificates executed, and receipts
   */
  void write(Object... changes) throws Exception {
    JournalEnvironment environment;
    try (DataDirectory directory = DataDirectory.open(data(), folder.owner())) {
      FileDisk disk = directory.journal();
      environment = new JournalEnvironment(disk, () -> 0, () -> 42, Runnable::run);
      JournalSettings settings = new JournalSettings(1 << 17, 1 << 17, JournalSync.COMMIT);
      try (Journal journal = Journal.open(environment, identity(), settings, 0)) {
        for (Object change : changes) {
          append(journal, change);
          journal.commit();
        }
      }
      directory.markers().markVoting();
    }
  }

  Outcome run(String command, String... more) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                command,
                "--data",
                data().toString(),
                "--committee",
                folder.config.committee().toString()));
    arguments.addAll(List.of(more));
    return runPlain(arguments.toArray(String[]::new));
  }

  static Outcome runPlain(String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode =
        new CommandLine(new AuditCommand())
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(arguments);
    return new Outcome(exitCode, out.toString(), err.toString());
  }

  /** Returns a hash of each file, to verify that nothing was modified. */
  Map<String, Integer> contents() throws IOException {
    Map<String, Integer> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(data())) {
      files
          .filter(Files::isRegularFile)
          .filter(file -> !file.endsWith("accounts.map"))
          .forEach(file -> contents.put(file.toString(), hash(file)));
    }
    return contents;
  }

  private static int hash(Path file) {
    try {
      return Arrays.hashCode(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package io.meshpay.gateway.command;

import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Connection;
import io.meshpay.client.command.Output;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.credit.LedgerRestore;
import io.meshpay.gateway.credit.MeshAccountReader;
import io.meshpay.gateway.ledger.CreditIds;
import io.meshpay.gateway.ledger.LedgerBackup;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.LedgerOwner;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.replication.LedgerFile;
import io.meshpay.gateway.replication.LogUnavailableException;
import io.meshpay.gateway.replication.LogWriter;
import io.meshpay.gateway.site.GatewaySite;
import io.meshpay.gateway.withdrawal.PayoutDetailsLog;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code meshpay gateway restore} command, which rebuilds a lost or outdated ledger from a
 * backup and the payments recorded on the mesh.
 */
@Command(
    name = "restore",
    description = {
      "Rebuild a restored or lost ledger from the mesh. Stop \"gateway run\" first.",
      "Payments missing from the ledger are added, so that repeating a bank statement"
          + " import, list import or POST request credits nothing twice. Unpaid withdrawals"
          + " are put on hold, because the mesh does not show whether the bank has paid them."
          + " You can run the command again at any time.",
      "At a site with four authority machines, the whole ledger comes from their log instead, and no other desk machine can pay afterwards."
    },
    footer = {"", "docs/operate/gateway-recovery.md describes the whole procedure."})
final class GatewayRestore extends GatewaySubcommand {
  @Mixin LedgerOptions ledgerOptions;
  @Mixin GatewayMeshOptions mesh;

  @Option(
      names = "--from",
      paramLabel = "FILE",
      description =
          "First replace the ledger file with this backup; the replaced file is kept."
              + " Without this option, the existing ledger is rebuilt, or a new one is"
              + " created if it is lost.")
  @Nullable Path backup;

  @Option(
      names = "--shared-with",
      paramLabel = "GATEWAY",
      description =
          "The name of a gateway that used this ledger. Needed only if the .ledger-marker"
              + " file next to the wallet is lost, or if the backup names no gateway.")
  List<String> sharedWith = new ArrayList<>();

  @Option(
      names = "--take-over",
      paramLabel = "GATEWAY",
      description =
          "Add the credits and withdrawals of this revoked gateway to the ledger, so that"
              + " repeating its requests credits nothing twice. Give a backup of its ledger"
              + " with --from, if you trust it and this ledger is still empty.")
  List<String> takenOver = new ArrayList<>();

  @Option(
      names = "--keep-separate",
      paramLabel = "GATEWAY",
      description =
          "Rebuild nothing, and pay credits although the ledger lacks those of this revoked"
              + " gateway. If you repeat any of its requests here, it is credited twice.")
  List<String> keptSeparate = new ArrayList<>();

  @Option(
      names = "--payer",
      paramLabel = "ADDRESS",
      description = "Also search this account for withdrawals that the ledger has lost.")
  List<String> payers = new ArrayList<>();

  @Option(
      names = "--accept-gaps",
      description =
          "Continue even if the authorities have deleted some of the payments missing"
              + " from the ledger. If you repeat the requests for those payments, they are"
              + " credited twice.")
  boolean isGapAccepted;

  @Option(
      names = "--finish",
      description =
          "Complete the restore, after you have repeated all credit requests made since"
              + " the backup. New credits are then no longer matched to recovered payments of"
              + " the same address and amount. At a site that has lost its authorities, it closes"
              + " the gap: new withdrawals are no longer put on hold.")
  boolean isFinishing;

  @Override
  void requireLedger(Output output) {
    // This is the one command that may replace a lost ledger.
  }

  @Override
  protected int run(Output output)
      throws CommandFailure, IOException, WalletException, LedgerException, NotPaidException {
    if (isFinishing) {
      return finish(output);
    }
    Committee committee = mesh.newestCommittee();
    if (!keptSeparate.isEmpty()) {
      return keepSeparate(output, committee);
    }
    List<String> gateways = named(committee, sharedWith, false);
    gateways.addAll(named(committee, takenOver, true));
    PublicKey self = GatewayMeshOptions.gatewayAccount(committee, ledgerOptions.wallet);
    List<PublicKey> payerAccounts = payerAccounts();
    RollbackMarker marker = RollbackMarker.beside(ledgerOptions.wallet);
    Set<String> expected = new HashSet<>(gateways);
    expected.addAll(marker.gateways());
    expected.add(Address.format(self));
    if (backup != null) {
      requireOwn(LedgerBackup.ownerOf(backup), backup.toString(), committee, expected);
    }
    // A successor continues with the ledger of a revoked gateway simply by configuring it.
    for (int revoked : committee.retiredGateways()) {
      expected.add(Address.format(committee.issuers().get(revoked)));
    }
    LogWriter writer = ledgerOptions.logWriter();
    boolean isFromLog = writer != null && takeOver(writer);
    GatewaySite site = ledgerOptions.site(); // The log may have supplied its files.
    RestoreReport report = new RestoreReport(committee, site != null);
    try (MeshPay wallet = mesh.open(ledgerOptions.wallet, committee);
        Connection connection = mesh.network.connect(committee)) {
      MeshAccountReader accounts = new MeshAccountReader(connection.calls());
      var _ = accounts.query(self); // Without a quorum, change nothing.
      if (!isFromLog) {
        replaceLedger(marker, report);
        // The backup may show that there is a log, and a spare may only now have its network.
        isFromLog = writer != null && writer.takeOver();
      }
      try (PrimaryLedger plain = ledgerOptions.openToRestore()) {
        requireOwn(LedgerOwner.of(plain), "the ledger", committee, expected);
        if (isFromLog && !hasSearchOptions()) {
          // An interrupted rebuild may already have adopted all that the mesh shows.
          RecoveryRepository recovery = new RecoveryRepository(plain);
          if (!recovery.isRebuilding() && !LedgerRestore.isNeeded(plain, accounts, self)) {
            RestoreReport.showFromLog(output);
            return ExitCode.DONE;
          }
          recovery.setRebuilding(true);
          report.logIsBehind();
        }
        PrimaryLedger ledger = plain;
        if (writer != null && isFromLog) {
          ledger = plain.behind(writer.join(plain));
        } else {
          LogWriter.detach(plain);
        }
        if (!isFromLog && CreditIds.of(ledger) == CreditIds.SEPARATE) {
          // The setting may have changed since the backup, and only this value cannot pay twice.
          CreditIds.SHARED.storeIn(ledger);
          report.sharedCreditIds();
        }
        if (site != null) {
          marker.invalidate();
          payerAccounts.addAll(restoreSite(site, ledger, connection.calls(), self, report));
        }
        LedgerRestore.Result result =
            new LedgerRestore(
                    wallet, accounts, marker, PayoutDetailsLog.beside(ledgerOptions.wallet))
                .run(ledger, self, gateways, payerAccounts, isGapAccepted);
        new RecoveryRepository(ledger).setRebuilding(false);
        report.held(result.held());
        report.payments(result.payments());
        report.withdrawals(result.withdrawals());
        if (!takenOver.isEmpty()) {
          report.tookOver(takenOver);
        }
        report.unmatched(result.unmatched());
      }
    }
    report.show(output);
    return ExitCode.DONE;
  }

  /**
   * Refuses a ledger unless one of the expected gateways has used it.
   *
   * @param expected their addresses
   */
  private void requireOwn(LedgerOwner owner, String name, Committee committee, Set<String> expected)
      throws CommandFailure {
    LedgerDatabaseOptions.requireCommittee(owner, name, committee);
    List<GatewayMember> users = owner.gatewaysIn(committee);
    if (users.isEmpty() && owner.hasCredits() && sharedWith.isEmpty() && takenOver.isEmpty()) {
      throw CommandFailure.refused(
          LedgerDatabaseOptions.LEDGER_FOREIGN,
          name
              + " has unpaid credits, and does not show whose they are, so it was not used. If you"
              + " are sure that it is this committee's, name its gateway with --shared-with");
    }
    if (!users.isEmpty()
        && users.stream().noneMatch(each -> expected.contains(Address.format(each.key())))) {
      throw CommandFailure.refused(
          LedgerDatabaseOptions.LEDGER_FOREIGN,
          ("%1$s belongs to %2$s, so it was not used: both gateways would pay its credits and withdrawals."
                  + " Choose this gateway's own backup. If the two share one ledger, add \"--shared-with"
                  + " %2$s\"; if that gateway is revoked, add \"--take-over %2$s\"")
              .formatted(name, users.getFirst().name()));
    }
  }

  /** Returns whether the site's log has supplied the whole ledger. */
  private boolean takeOver(LogWriter writer) throws IOException, LedgerException, WalletException {
    try (DiskWalletStorage wallet = new DiskWalletStorage(ledgerOptions.wallet)) {
      wallet.lock(); // A running gateway has this lock.
      Files.deleteIfExists(LedgerFile.replacedMarkerBeside(ledgerOptions.wallet));
      return writer.takeOver();
    } catch (LogUnavailableException e) {
      throw new LogUnavailableException(
          "the restore needs the ledger's log: "
              + e.getMessage()
              + ". See \"If the log is lost\" in docs/event/restore.md");
    }
  }

  /** Returns the custodial accounts, whose withdrawals the ledger may have lost. */
  private static List<PublicKey> restoreSite(
      GatewaySite site,
      PrimaryLedger ledger,
      ClientCalls calls,
      PublicKey self,
      RestoreReport report)
      throws CommandFailure, IOException, LedgerException {
    try {
      GatewaySite.Restored restored = site.restore(ledger, calls, self);
      report.recoveredStalls(restored.recoveredStalls());
      return restored.accounts();
    } catch (OperatorException e) {
      throw CommandFailure.usage(String.valueOf(e.getMessage()));
    }
  }

  private static List<String> named(Committee committee, List<String> names, boolean mustBeRevoked)
      throws CommandFailure {
    List<String> addresses = new ArrayList<>();
    for (String name : names) {
      GatewayMember gateway =
          committee.gateways().stream()
              .filter(each -> each.name().equals(name))
              .findFirst()
              .orElseThrow(() -> CommandFailure.usage("the committee has no gateway " + name));
      if (mustBeRevoked && !committee.isRetired(committee.issuers().indexOf(gateway.key()))) {
        throw CommandFailure.usage(
            name + " is not revoked; apply the committee change that revokes it first");
      }
      addresses.add(Address.format(gateway.key()));
    }
    return addresses;
  }

  private List<PublicKey> payerAccounts() throws CommandFailure {
    List<PublicKey> accounts = new ArrayList<>();
    for (String payer : payers) {
      try {
        accounts.add(Address.parse(payer));
      } catch (InvalidAddressException e) {
        throw CommandFailure.usage("invalid --payer: " + e.getMessage());
      }
    }
    return accounts;
  }

  private void replaceLedger(RollbackMarker marker, RestoreReport report)
      throws CommandFailure, IOException, LedgerException {
    Path source = backup;
    if (source == null) {
      return;
    }
    Path file = ledgerOptions.file();
    if (file == null) {
      throw CommandFailure.usage(
          "--from replaces only a ledger file. Load a PostgreSQL backup into an empty database"
              + " with pg_restore, then run this command without --from");
    }
    if (!takenOver.isEmpty() && Files.exists(file)) {
      requireNothingToLose(file);
    }
    report.replaced(LedgerBackup.restoreFile(source, file, marker));
  }

  /** The mesh has neither unpaid credits nor payouts, so a replaced ledger would lose them. */
  private void requireNothingToLose(Path file) throws CommandFailure, IOException, LedgerException {
    try (PrimaryLedger ledger = ledgerOptions.openToRestore()) {
      if (!ledger.after(0, 1).isEmpty()
          || ledger.withdrawals().after(0, Integer.MAX_VALUE).stream()
              .anyMatch(each -> each.paidMillis() != null)) {
        throw CommandFailure.refused(
            "LEDGER_IN_USE",
            "--from would replace "
                + file
                + ", which has credits or payouts of its own. Nothing was changed; run the"
                + " command without --from");
      }
    }
  }

  private boolean hasRebuildOptions() {
    return backup != null || isGapAccepted || hasSearchOptions();
  }

  /** Returns whether the mesh is to be searched for something that even a log may lack. */
  private boolean hasSearchOptions() {
    return !sharedWith.isEmpty() || !takenOver.isEmpty() || !payers.isEmpty();
  }

  private int keepSeparate(Output output, Committee committee)
      throws CommandFailure, IOException, LedgerException {
    if (hasRebuildOptions()) {
      throw CommandFailure.usage(
          "--keep-separate rebuilds nothing; do not combine it with other restore options");
    }
    List<String> addresses = named(committee, keptSeparate, true);
    super.requireLedger(output);
    try (PrimaryLedger ledger = ledgerOptions.open()) {
      for (String address : addresses) {
        new RecoveryRepository(ledger).keepSeparate(address);
      }
    }
    output.result(
        Output.object().put("status", "separate"),
        "This ledger stays separate from that of %s. Never repeat their lists, ids or bank statements here."
            .formatted(String.join(", ", keptSeparate)));
    return ExitCode.DONE;
  }

  private int finish(Output output) throws CommandFailure, IOException, LedgerException {
    if (hasRebuildOptions() || !keptSeparate.isEmpty()) {
      throw CommandFailure.usage(
          "--finish is a separate, final step; do not combine it with other restore options");
    }
    try (PrimaryLedger ledger = ledgerOptions.openExisting()) {
      int closed = new RecoveryRepository(ledger).stopMatchingByAmount();
      if (new RecoveryRepository(ledger).closeGap()) {
        output.note("The gap is closed, so new withdrawals are payable without your decision.");
      }
      output.result(
          Output.object().put("status", "finished").put("closed", closed),
          "The restore is finished. Recovered payments left without a request: " + closed + ".");
    }
    return ExitCode.DONE;
  }
}

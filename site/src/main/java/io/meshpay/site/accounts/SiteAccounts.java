package io.meshpay.site.accounts;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.replication.SiteLog;
import io.meshpay.gateway.site.GatewaySite;
import io.meshpay.gateway.site.GatewaySiteProvider;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.ShutdownSteps;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.action.LogCopyFile;
import io.meshpay.site.accounts.admin.StallOperations;
import io.meshpay.site.accounts.aid.AidOperations;
import io.meshpay.site.accounts.card.CardOperations;
import io.meshpay.site.accounts.card.CrewCards;
import io.meshpay.site.accounts.custody.CustodialAccounts.SigningGuard;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.custody.SiteFiles;
import io.meshpay.site.accounts.desk.DeskOperations;
import io.meshpay.site.accounts.payout.PayoutOperations;
import io.meshpay.site.accounts.payout.UnclaimedMoney;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.refund.AutomaticRefunds;
import io.meshpay.site.accounts.sales.SalesSubsystem;
import io.meshpay.site.accounts.till.CupDeposits;
import io.meshpay.site.accounts.till.TillOperations;
import io.meshpay.site.accounts.withdrawal.VisitorWithdrawals;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.setup.install.RollbackClearance;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Assembles a site's stalls, cards, sales, payouts and aid in a gateway. */
public final class SiteAccounts implements GatewaySite {
  /** A web node waits 8 seconds, and must still learn that a card has signed nothing. */
  private static final FlowSettings CUSTODIAL_FLOWS =
      FlowSettings.DEFAULT.withDeadlineMicros(6_000_000);

  /** Bounds the delay that an authority that is down adds to a card's history. */
  private static final FlowSettings BRIEF_FLOWS =
      FlowSettings.DEFAULT.withDeadlineMicros(2_000_000);

  /** {@link java.util.ServiceLoader} creates it. */
  public static final class Provider implements GatewaySiteProvider {
    @Override
    public GatewaySite read(GatewayConfig.Site settings, Path gatewayWallet)
        throws OperatorException {
      return new SiteAccounts(SiteFiles.read(settings, gatewayWallet));
    }

    @Override
    public @Nullable SiteLog log(GatewayConfig.Site settings) throws OperatorException {
      return SiteFiles.log(settings);
    }

    @Override
    public SiteOperations startDesk(Host host, Path gatewayWallet)
        throws IOException, LedgerException {
      SiteOperations operations = new SiteOperations();
      DeskOperations.register(
          operations,
          new DeskOperations.Host(
              SiteLedger.of(host.ledger()),
              LogCopyFile.beside(gatewayWallet),
              calls(host, CUSTODIAL_FLOWS),
              host.ledgerCheck(),
              host.onCreditBooked(),
              null,
              /* hasTerminal= */ false));
      return operations;
    }
  }

  /**
   * What a site runs on, in a gateway or in the simulator.
   *
   * @param readers runs the reads of the mesh that are made in parallel
   * @param gatewayKey decrypts payout details, which a simulated signer cannot
   */
  public record Environment(
      SiteLedger ledger,
      Function<FlowSettings, ClientCalls> calls,
      Executor readers,
      Signer gateway,
      SigningKey gatewayKey,
      RollbackMarker marker,
      LedgerCheck ledgerCheck,
      Runnable onCreditBooked) {}

  /** A site's operations, and the parts whose rounds must be run in the background. */
  public record Assembly(
      SiteOperations operations, Custody custody, SalesSubsystem sales, AutomaticRefunds refunds) {}

  /** Adds the check for an old disk image to the gateway's own. */
  private record MachineCheck(LedgerCheck ledger, GatewaySite site) implements LedgerCheck {
    @Override
    public void requireVerified() throws IOException {
      ledger.requireVerified();
    }

    @Override
    public void requireNotBehind() throws IOException {
      ledger.requireNotBehind();
    }

    @Override
    public void requireCurrentMachine() throws SiteRefusal, IOException {
      site.requireCurrentMachine();
    }
  }

  private final SiteFiles files;

  private SiteAccounts(SiteFiles files) {
    this.files = files;
  }

  @Override
  public void requireCurrentMachine() throws SiteRefusal, IOException {
    new RollbackClearance(files.secretFile().toAbsolutePath().resolveSibling("").normalize())
        .require();
  }

  @Override
  public byte[] walletSeed(String salt) {
    return files.keys().walletSeed(salt);
  }

  @Override
  public SiteOperations start(Host host, ShutdownSteps shutdown)
      throws OperatorException, IOException, LedgerException {
    ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor();
    shutdown.add("readers", _ -> readers.shutdownNow());
    Assembly site =
        assemble(
            files,
            new Environment(
                SiteLedger.of(host.ledger()),
                settings -> calls(host, settings),
                readers,
                host.key(),
                host.key(),
                host.marker(),
                new MachineCheck(host.ledgerCheck(), this),
                host.onCreditBooked()));
    shutdown.add("held accounts", _ -> site.custody().close());
    shutdown.add("sales", _ -> site.sales().close());
    site.custody().start();
    site.sales().start(host.client());
    site.sales()
        .repeat(
            "pay the automatic refunds", AutomaticRefunds.ROUND_MILLIS, site.refunds()::runRound);
    return site.operations();
  }

  /** Opens a site and registers its operations, without starting a thread. */
  public static Assembly assemble(SiteFiles files, Environment host)
      throws OperatorException, IOException, LedgerException {
    PrimaryLedger ledger = host.ledger().ledger();
    LedgerCheck check = host.ledgerCheck();
    SiteOperations operations = new SiteOperations(ledger.transactions());
    Custody custody =
        Custody.open(
            files,
            host.ledger(),
            host.calls().apply(CUSTODIAL_FLOWS),
            host.gateway().publicKey(),
            check::requireVerified);
    VisitorWithdrawals withdrawals = new VisitorWithdrawals(custody, host.gatewayKey(), check);
    withdrawals.register(operations);
    CardOperations.register(
        operations,
        custody,
        host.calls().apply(FlowSettings.DEFAULT),
        host.calls().apply(BRIEF_FLOWS),
        withdrawals);
    SalesSubsystem sales =
        new SalesSubsystem(
            custody.forSales(),
            custody.ledger(),
            host.calls().apply(SalesSubsystem.SETTINGS),
            host.readers(),
            host.ledger().waiting());
    CupDeposits deposits = new CupDeposits(custody, sales, host.onCreditBooked());
    sales.countDeposits(deposits::dueFromAllUnits);
    TillOperations.register(operations, custody, host.gateway(), deposits);
    new StallOperations(custody).register(operations);
    operations.serve(DeskNodeRequest.Vouchers.class, (_, request) -> custody.vouchers(request));
    sales.register(
        operations,
        () -> DeskOperations.shifts(custody.ledger(), files.logCopy(), custody.token().symbol()));
    AutomaticRefunds refunds = new AutomaticRefunds(deposits);
    refunds.register(operations);
    SigningGuard payoutGuard =
        () -> {
          check.requireVerified();
          check.requireCurrentMachine();
        };
    new PayoutOperations(custody, sales, ledger, host.marker(), payoutGuard, host.onCreditBooked())
        .register(operations);
    CrewCards crew = new CrewCards(custody, check::requireVerified, host.onCreditBooked());
    crew.register(operations);
    new UnclaimedMoney(custody, sales, crew).register(operations);
    new AidOperations(
            custody,
            ledger,
            host.calls().apply(FlowSettings.DEFAULT),
            check::requireVerified,
            host.onCreditBooked())
        .register(operations);
    DeskOperations.register(
        operations,
        new DeskOperations.Host(
            custody.ledger(),
            files.logCopy(),
            host.calls().apply(CUSTODIAL_FLOWS),
            check,
            host.onCreditBooked(),
            custody,
            custody.plan().cardTerminal()));
    return new Assembly(operations, custody, sales, refunds);
  }

  private static ClientCalls calls(Host host, FlowSettings settings) {
    return new ClientCalls(
        host.client(), settings, host.options().microClock(), ClientCalls.ProgressDisplay.NONE);
  }

  @Override
  public Restored restore(PrimaryLedger ledger, ClientCalls calls, PublicKey gateway)
      throws OperatorException, IOException, LedgerException {
    try (Custody site = Custody.open(files, SiteLedger.of(ledger), calls, gateway, () -> {})) {
      site.restore();
      return new Restored(
          Stream.concat(
                  site.stalls().stream().map(CustodialStall::account), Stream.of(site.feeAccount()))
              .toList(),
          site.stalls().stream()
              .filter(each -> each.status() == CustodialStall.Status.RECOVERED)
              .map(CustodialStall::id)
              .toList());
    }
  }
}

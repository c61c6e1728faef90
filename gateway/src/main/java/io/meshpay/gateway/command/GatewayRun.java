package io.meshpay.gateway.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.NetworkOptions;
import io.meshpay.client.command.Output;
import io.meshpay.client.command.PassphraseOption;
import io.meshpay.client.committee.CommitteeStore;
import io.meshpay.client.net.ClientMetrics;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.command.GatewayMeshOptions.OpenGateway;
import io.meshpay.gateway.config.ApiScope;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.gateway.config.GatewayConfig.Http;
import io.meshpay.gateway.http.ApiTokens;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.replication.SiteLog;
import io.meshpay.gateway.replication.WriterRefusal;
import io.meshpay.gateway.service.RunningGateway;
import io.meshpay.gateway.service.RunningGateway.Dependencies;
import io.meshpay.gateway.service.RunningGateway.Listeners;
import io.meshpay.gateway.site.GatewaySite;
import io.meshpay.gateway.site.GatewaySiteProvider;
import io.meshpay.gateway.withdrawal.PayoutDetailsLog;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.StopSignal;
import io.meshpay.node.security.SecurityBaseline;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.value.PublicKey;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.node.ObjectNode;

/**
 * The {@code meshpay gateway run} command, which runs the gateway as a server: it accepts credits
 * over HTTP and withdrawals from the mesh.
 */
@Command(
    name = "run",
    description = {
      "Run the gateway until SIGTERM or Ctrl-C: accept credits from your own systems"
          + " over HTTP and pay them, and accept withdrawals from the mesh.",
      "Also pays credits that other processes book in the same ledger.",
      "The gateway follows committee changes by itself. A new gateway waits for"
          + " the change that adds it, and a revoked one stops with exit code 2."
    },
    footer = {
      "",
      "\"committee create --gateways 1\" writes a gateway.toml. Without --config,"
          + " --wallet and --committee are required.",
      "docs/reference/gateway-api.yaml is the OpenAPI description of the HTTP API."
    })
final class GatewayRun extends GatewaySubcommand {
  @Mixin LedgerDatabaseOptions databaseOptions;
  @Mixin NetworkOptions network;
  @Mixin PassphraseOption passphrase;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Gateway configuration file, gateway.toml. Other options override it.")
  @Nullable Path configFile;

  @Option(names = "--wallet", paramLabel = "FILE", description = "The gateway's wallet.")
  @Nullable Path wallet;

  @Option(
      names = "--committee",
      paramLabel = "FILE",
      description = "The committee file, committee.json.")
  @Nullable Path committeeFile;

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      description = "HTTP listen address (default: " + Http.HOST_DEFAULT + ").")
  @Nullable String host;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "HTTP port; 0 picks a free port (default: " + Http.PORT_DEFAULT + ").")
  @Nullable Integer port;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description =
          "File containing the API token on its first line. Keep it secret: the token"
              + " allows issuing money. Without this file, no credits are accepted over HTTP.")
  @Nullable Path tokenFile;

  @Option(
      names = "--withdrawals",
      paramLabel = "HOST:PORT",
      converter = EndpointConverter.class,
      description =
          "Listen address for withdrawals (default: this gateway's address in the"
              + " committee file).")
  @Nullable Endpoint withdrawalEndpoint;

  /** Parses a HOST:PORT option value. */
  static final class EndpointConverter implements ITypeConverter<Endpoint> {
    @Override
    public Endpoint convert(String text) {
      try {
        return Endpoint.parse(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }

  /** Returns the settings of the configuration file, overridden by the command-line options. */
  GatewayConfig settings() throws OperatorException {
    GatewayConfig file;
    if (configFile != null) {
      file = GatewayConfig.read(configFile, System.getenv());
    } else if (wallet != null && committeeFile != null) {
      file = GatewayConfig.of(wallet, committeeFile);
    } else {
      throw usageError("missing option: specify --config FILE, or both --wallet and --committee");
    }
    ParseResult parsed = spec.commandLine().getParseResult();
    GatewayConfig.Books inFile = file.books();
    GatewayConfig.Mesh ofMesh = file.mesh();
    return new GatewayConfig(
        wallet == null ? file.wallet() : wallet,
        committeeFile == null ? file.committee() : committeeFile,
        parsed.matchedOptionValue("--passphrase-file", file.passphraseFile()),
        new GatewayConfig.Books(
            parsed.matchedOptionValue("--database", inFile.place()),
            parsed.matchedOptionValue("--database-user", inFile.user()),
            parsed.matchedOptionValue("--database-password-file", inFile.passwordFile())),
        new Http(
            host == null ? file.http().host() : host,
            port == null ? file.http().port() : port,
            tokenFile == null ? file.http().tokenFile() : tokenFile,
            file.http().scopedTokenFiles(),
            file.http().tls(),
            file.http().status()),
        new GatewayConfig.Mesh(
            withdrawalEndpoint == null ? ofMesh.withdrawals() : withdrawalEndpoint,
            parsed.matchedOptionValue("--transport", ofMesh.transport()),
            parsed.matchedOptionValue("--interface", ofMesh.networkInterface()),
            ofMesh.isLedgerPublic()),
        file.site());
  }

  @Override
  void requireLedger(Output output) {
    // This is checked later, because a site's log may supply a lost ledger.
  }

  @Override
  protected int run(Output output)
      throws CommandFailure, IOException, WalletException, LedgerException {
    try {
      return run(settings(), output);
    } catch (OperatorException e) {
      String message = String.valueOf(e.getMessage());
      throw e.isConfiguration()
          ? CommandFailure.usage(message)
          : CommandFailure.refused("PORT", message);
    }
  }

  private int run(GatewayConfig config, Output output)
      throws CommandFailure, IOException, WalletException, LedgerException, OperatorException {
    if (Files.isSymbolicLink(config.wallet()) && Files.notExists(config.wallet())) {
      throw new NoSuchFileException(config.wallet().toString());
    }
    CommitteeStore store = new CommitteeStore(config.committee(), config.wallet());
    Committee stored = merge(store, CommitteeFiles.readCommittee(config.committee()));
    ApiTokens tokens = ApiTokens.read(config.http(), output::note);
    SecurityBaseline baseline = checkBaseline(config);
    SiteLog log = GatewaySiteProvider.findLog(config.site());
    Path ledgerFile = LedgerDatabaseOptions.file(config.wallet(), config.books().place());
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    ClientOptions options =
        network
            .clientOptions()
            .withTransport(config.mesh().transport())
            .withInterface(config.mesh().networkInterface())
            .withMeshKeys(baseline.meshKeys())
            .withMetrics(new ClientMetrics(registry));
    Http http = isHttpWanted(config) ? config.http() : null;
    try (StopSignal signal = new StopSignal()) {
      if (log != null
          && ledgerFile != null
          && !ServedLedger.prepare(
              log.writer(ledgerFile, config.wallet()), config.wallet(), output, signal)) {
        return ExitCode.DONE;
      }
      super.requireLedger(output);
      GatewaySite site = GatewaySiteProvider.load(config.site(), config.wallet());
      CompletableFuture<WriterRefusal.RefusedException> refusal = new CompletableFuture<>();
      Committee committee =
          GatewayAdmission.await(stored, config.wallet(), store, options, output, signal);
      if (committee == null) {
        return ExitCode.DONE;
      }
      PublicKey account = GatewayMeshOptions.gatewayAccount(committee, config.wallet());
      GatewayMeshOptions.requireActive(committee, account);
      try (OpenGateway opened =
              GatewayMeshOptions.open(
                  config.wallet(), passphrase(config), committee, config.committee(), options);
          ServedLedger served = ServedLedger.open(config, log, registry, refusal::complete);
          RunningGateway gateway =
              RunningGateway.start(
                  new Dependencies(
                      committee,
                      store,
                      opened.meshpay(),
                      config.wallet(),
                      opened.key(),
                      served.ledger(),
                      served::copies,
                      RollbackMarker.beside(config.wallet()),
                      PayoutDetailsLog.beside(config.wallet()),
                      options,
                      registry,
                      site),
                  new Listeners(
                      http,
                      tokens,
                      current -> listenAddress(config, baseline, current, account)))) {
        baseline.record();
        printStartup(
            output,
            gateway,
            http,
            tokens.allow(ApiScope.DESK),
            WithdrawalEndpoint.of(config, committee, account).disabledReason());
        CompletableFuture<String> revoked = gateway.revoked().toCompletableFuture();
        var _ = revoked.thenRun(signal::request);
        var _ = refusal.thenRun(signal::request);
        signal.await();
        if (refusal.isDone()) {
          throw refusal.join();
        }
        if (revoked.isDone()) {
          throw GatewayMeshOptions.revoked(revoked.join());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return ExitCode.DONE;
  }

  /**
   * Returns false if there is neither a configuration file nor an HTTP option, so that a second
   * gateway on the same machine does not compete for the default port.
   */
  private boolean isHttpWanted(GatewayConfig config) {
    return configFile != null || host != null || port != null || config.http().tokenFile() != null;
  }

  private static SecurityBaseline checkBaseline(GatewayConfig config)
      throws CommandFailure, OperatorException {
    SecurityBaseline baseline =
        new SecurityBaseline(
            Path.of(DurableFiles.target(config.wallet()) + "." + SecurityBaseline.FILE),
            "gateway.toml",
            MeshKeyFile.beside(config.committee()),
            NetworkOptions.meshKeys(config.committee()));
    GatewayConfig.Status status = config.http().status();
    if (status != null) {
      status.access().checkFiles();
      baseline.addStatusPort("status", status.access());
    }
    baseline.check();
    return baseline;
  }

  private static Committee merge(CommitteeStore store, Committee given)
      throws CommandFailure, IOException {
    try {
      return store.merge(given);
    } catch (InvalidCommitteeException e) {
      throw CommandFailure.input("BAD_FILE", FailureText.describe(e));
    }
  }

  private static @Nullable Endpoint listenAddress(
      GatewayConfig config, SecurityBaseline baseline, Committee committee, PublicKey account)
      throws OperatorException {
    Endpoint address = WithdrawalEndpoint.of(config, committee, account).endpoint();
    if (address != null) {
      baseline.checkListener(address.host(), config.mesh().isLedgerPublic());
    }
    return address;
  }

  /**
   * Prints the endpoints that the gateway listens on.
   *
   * @param whyNoWithdrawals empty if withdrawals are accepted
   */
  private static void printStartup(
      Output output,
      RunningGateway gateway,
      @Nullable Http http,
      boolean hasToken,
      String whyNoWithdrawals) {
    ObjectNode json = Output.object().put("status", "listening");
    List<String> lines = new ArrayList<>();
    if (http != null) {
      json.put("host", http.host()).put("port", gateway.httpPort());
      String root = "http://%s:%d".formatted(bracketed(http.host()), gateway.httpPort());
      lines.add("Status: %s/status. Prometheus metrics: %s/metrics.".formatted(root, root));
      lines.add(
          hasToken
              ? "Credits are taken at " + root + "/credits."
              : "Credits are not accepted over HTTP, because no API token file is"
                  + " configured.");
    }
    Endpoint place = gateway.withdrawals();
    if (place == null) {
      lines.add("Withdrawals are not accepted: " + whyNoWithdrawals + ".");
    } else {
      json.put("withdrawals", place.toString());
      lines.add("Withdrawals are taken at " + place + ".");
    }
    output.result(json, lines);
  }

  private static String bracketed(String host) {
    return host.contains(":") ? "[" + host + "]" : host;
  }

  /** Returns the wallet's passphrase, or null if the wallet is not encrypted. */
  private char @Nullable [] passphrase(GatewayConfig config)
      throws IOException, CommandFailure, WalletException {
    Path file = config.passphraseFile();
    if (file == null) {
      return passphrase.of(config.wallet());
    }
    try (DiskWalletStorage storage = new DiskWalletStorage(config.wallet())) {
      return Wallet.view(storage).isEncrypted() ? PassphraseOption.read(file) : null;
    }
  }
}

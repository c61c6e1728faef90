package io.meshpay.committee.setup;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.transport.TransportChoice;
import io.meshpay.node.http.TrustedProxies;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.GenesisJson;
import io.meshpay.protocol.committee.OpeningBalance;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.URI;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Generates the keys, configuration and wallets of a new committee. The directory is created
 * atomically.
 */
public final class CommitteeCreator {
  private static final long FIRST_EPOCH = 1;
  private static final long VOTING_POWER = 1;
  private static final int API_TOKEN_BYTES = 32;

  private final CommitteePlan plan;
  private final Progress progress;
  private boolean allowsUnfreezing;
  private int idleAccounts;
  private final List<OpeningBalance> extraBalances = new ArrayList<>();

  public CommitteeCreator(CommitteePlan plan, Progress progress) {
    this.plan = plan;
    this.progress = progress;
    allowsUnfreezing = !plan.webNodes().isEmpty();
  }

  /** Sets whether accounts can be unfrozen from the start. The default is yes with web nodes. */
  public CommitteeCreator withUnfreezing(boolean isAllowed) {
    allowsUnfreezing = isAllowed;
    return this;
  }

  /** Adds funded accounts that have no wallet, so that a benchmark can start with a large state. */
  public CommitteeCreator withIdleAccounts(int count) {
    idleAccounts = count;
    return this;
  }

  /** Funds an account whose key the caller has. */
  public CommitteeCreator withOpeningBalance(OpeningBalance balance) {
    extraBalances.add(balance);
    return this;
  }

  /**
   * Writes the committee into a directory.
   *
   * @param keyPassphrase encrypts the authorities' keys; may be null; not retained
   * @param walletPassphrase encrypts the wallets; may be null; not retained
   * @throws FileAlreadyExistsException if the directory exists and is not empty
   */
  public Committee create(
      Path place, char @Nullable [] keyPassphrase, char @Nullable [] walletPassphrase)
      throws IOException {
    try (StagedDirectory folder = StagedDirectory.at(place)) {
      CommitteeLayout files = new CommitteeLayout(folder.draft());
      PublicKey[] accounts = writeWallets(files, walletPassphrase);
      Genesis genesis =
          genesis(Stream.concat(Arrays.stream(accounts), idleAccounts()).toArray(PublicKey[]::new));
      try (Writer out = Files.newBufferedWriter(files.genesis())) {
        GenesisJson.write(genesis, plan.tokens(), out);
      }
      List<GatewayMember> gateways = writeGateways(files, walletPassphrase);
      Committee committee =
          writeAuthorities(files, genesis, gateways, keyPassphrase).withEndpointsRecorded();
      Files.writeString(files.committee(), CommitteeJson.write(committee));
      String meshKey = MeshKeys.generate().toText();
      OwnerOnlyFiles.writeDurably(files.meshKey(), meshKey);
      if (plan.isForMachines()) {
        copySharedFiles(files, meshKey);
      }
      for (int number = 1; number <= plan.webNodes().size(); number++) {
        writeWebNode(files, number, meshKey);
      }
      folder.publish();
      return committee;
    } finally {
      progress.clear();
    }
  }

  private PublicKey[] writeWallets(CommitteeLayout files, char @Nullable [] passphrase)
      throws IOException {
    OwnerOnlyFiles.createDirectory(files.wallets());
    int count = plan.accounts();
    PublicKey[] accounts = new PublicKey[count];
    AtomicInteger written = new AtomicInteger();
    progress.start();
    try {
      IntStream.range(0, count)
          .parallel()
          .forEach(i -> {
            accounts[i] = writeWallet(files.wallet(i + 1, count), passphrase);
            progress.update("wallets", written.incrementAndGet(), count);
          });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return accounts;
  }

  /** Any point on the curve is sufficient, because nobody needs the private key. */
  private Stream<PublicKey> idleAccounts() {
    return IntStream.range(0, idleAccounts)
        .parallel()
        .mapToObj(_ ->
            Stream.generate(CommitteeCreator::randomKey)
                .filter(AccountKeys::isAcceptable)
                .findFirst()
                .orElseThrow());
  }

  private static PublicKey randomKey() {
    byte[] bytes = new byte[PublicKey.BYTES];
    ThreadLocalRandom.current().nextBytes(bytes);
    return PublicKey.of(bytes);
  }

  public static PublicKey writeWallet(Path file, char @Nullable [] passphrase) {
    SigningKey key = SigningKey.generate();
    try (NewWalletStorage storage = new NewWalletStorage(file)) {
      Wallet.create(storage, key, passphrase);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (WalletException e) {
      throw new IllegalStateException(e);
    }
    return key.publicKey();
  }

  private Genesis genesis(PublicKey[] accounts) {
    List<OpeningBalance> balances = new ArrayList<>(accounts.length * plan.tokens().size());
    for (int token = 0; token < plan.tokens().size(); token++) {
      int id = plan.tokens().get(token).id();
      long amount = plan.balances().get(token);
      if (amount > 0) {
        Arrays.stream(accounts)
            .forEach(account -> balances.add(new OpeningBalance(account, id, amount)));
      }
    }
    balances.addAll(extraBalances);
    return new Genesis(balances);
  }

  private List<GatewayMember> writeGateways(CommitteeLayout files, char @Nullable [] passphrase)
      throws IOException {
    List<GatewayMember> gateways = new ArrayList<>();
    try {
      for (int number = 1; number <= plan.gateways(); number++) {
        OwnerOnlyFiles.createDirectory(files.gateway(number));
        PublicKey account = writeWallet(files.gatewayWallet(number), passphrase);
        Endpoint endpoint =
            number <= plan.gatewayEndpoints().size()
                ? plan.gatewayEndpoints().get(number - 1)
                : null;
        writeGateway(files, number);
        gateways.add(new GatewayMember(CommitteeLayout.gatewayName(number), account, endpoint));
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return gateways;
  }

  private void writeGateway(CommitteeLayout files, int number) throws IOException {
    Path folder = files.gateway(number);
    CommitteeLayout publicFiles = plan.isForMachines() ? new CommitteeLayout(folder) : files;
    int firstPort = plan.gatewayHttpPort();
    // Gateways on separate machines can all use the same port.
    int port = firstPort == 0 || plan.isForMachines() ? firstPort : firstPort + number - 1;
    writeGateway(folder, publicFiles.committee(), port, plan.meshInterface());
  }

  /** Writes the API token and configuration into a gateway's directory. */
  public static void writeGateway(
      Path folder, Path committee, int httpPort, @Nullable String meshInterface)
      throws IOException {
    byte[] token = new byte[API_TOKEN_BYTES];
    new SecureRandom().nextBytes(token);
    Path tokenFile = folder.resolve(CommitteeLayout.GATEWAY_API_TOKEN);
    OwnerOnlyFiles.writeDurably(tokenFile, HexFormat.of().formatHex(token) + "\n");
    GatewayConfig defaults =
        GatewayConfig.of(folder.resolve(CommitteeLayout.GATEWAY_WALLET), committee);
    GatewayConfig config =
        new GatewayConfig(
            defaults.wallet(),
            defaults.committee(),
            null,
            new GatewayConfig.Books(
                folder.resolve(CommitteeLayout.GATEWAY_LEDGER).toString(), null, null),
            // Not the authorities' HTTP host: this API can issue money.
            new GatewayConfig.Http(defaults.http().host(), httpPort, tokenFile),
            new GatewayConfig.Mesh(null, defaults.mesh().transport(), meshInterface),
            /* site= */ null);
    Files.writeString(folder.resolve(CommitteeLayout.GATEWAY_CONFIG), config.toToml(folder));
  }

  /**
   * Writes a web node's directory. It serves plain HTTP on loopback until the operator adds TLS.
   */
  private void writeWebNode(CommitteeLayout files, int number, String meshKey) throws IOException {
    Path folder = files.web(number);
    OwnerOnlyFiles.createDirectory(folder);
    CommitteeLayout publicFiles = plan.isForMachines() ? new CommitteeLayout(folder) : files;
    if (plan.isForMachines()) {
      Files.copy(files.committee(), publicFiles.committee());
      OwnerOnlyFiles.writeDurably(publicFiles.meshKey(), meshKey);
    }
    WebPorts ports = plan.webNodes().get(number - 1);
    WebConfig config =
        new WebConfig(
            folder,
            "MeshPay",
            publicFiles.committee(),
            null,
            false,
            new WebConfig.Listener(WebConfig.HOST_DEFAULT, ports.http()),
            TrustedProxies.NONE,
            /* redirectPort= */ null,
            null,
            new WebConfig.Listener(WebConfig.HOST_DEFAULT, ports.status()),
            new WebConfig.Mesh(TransportChoice.AUTO, plan.meshInterface(), null),
            WebConfig.Limits.DEFAULT,
            WebConfig.Reads.OWNER,
            // The API token can issue money, so only one web node gets it.
            number == 1 ? writeDeskToken(files, folder) : null,
            /* gateway= */ null,
            /* isRefundsOnly= */ false);
    Files.writeString(files.webConfig(number), config.toToml());
  }

  /** Returns the desk settings; null if there is no gateway with a known HTTP port. */
  private WebConfig.@Nullable Desk writeDeskToken(CommitteeLayout files, Path folder)
      throws IOException {
    if (plan.gateways() == 0 || plan.gatewayHttpPort() == 0) {
      return null;
    }
    Path tokenFile = folder.resolve("token");
    OwnerOnlyFiles.writeDurably(tokenFile, Files.readString(files.gatewayApiToken(1)));
    return new WebConfig.Desk(
        URI.create("http://" + GatewayConfig.Http.HOST_DEFAULT + ":" + plan.gatewayHttpPort()),
        tokenFile);
  }

  private Committee writeAuthorities(
      CommitteeLayout files,
      Genesis genesis,
      List<GatewayMember> gateways,
      char @Nullable [] passphrase)
      throws IOException {
    List<AuthorityMember> members = new ArrayList<>();
    for (int number = 1; number <= plan.places().size(); number++) {
      AuthorityAddresses place = plan.places().get(number - 1);
      SigningKey key = SigningKey.generate();
      OwnerOnlyFiles.createDirectory(files.authority(number));
      OwnerOnlyFiles.createDirectory(files.authorityData(number));
      OwnerOnlyFiles.writeKey(files.authorityKey(number), key, passphrase);
      AuthorityConfig config = config(files, number, place);
      Files.writeString(files.authorityConfig(number), config.toToml(files.authority(number)));
      members.add(
          new AuthorityMember(config.name(), key.publicKey(), place.endpoint(), VOTING_POWER));
    }
    Committee committee =
        new Committee(FIRST_EPOCH, genesis.digest(), members, gateways, plan.tokens());
    return allowsUnfreezing ? committee.withEpochs() : committee;
  }

  private AuthorityConfig config(CommitteeLayout files, int number, AuthorityAddresses place) {
    CommitteeLayout publicFiles = publicFilesOf(files, number);
    return new AuthorityConfig(
        CommitteeLayout.authorityName(number),
        publicFiles.committee(),
        publicFiles.genesis(),
        files.authorityKey(number),
        files.authorityData(number),
        plan.tuning().mesh(place),
        plan.tuning().http(place.httpHost(), place.httpPort()),
        plan.tuning().journal(),
        plan.tuning().limits(((long) plan.accounts() + idleAccounts) * plan.tokens().size()),
        plan.tuning().verifier(plan.accounts()));
  }

  /** Returns the directory from which an authority reads the public files. */
  private CommitteeLayout publicFilesOf(CommitteeLayout files, int number) {
    return plan.isForMachines() ? new CommitteeLayout(files.authority(number)) : files;
  }

  /** Copies the files that every machine needs into each authority's and gateway's directory. */
  private void copySharedFiles(CommitteeLayout files, String meshKey) throws IOException {
    for (int number = 1; number <= plan.places().size(); number++) {
      CommitteeLayout copy = publicFilesOf(files, number);
      Files.copy(files.committee(), copy.committee());
      Files.copy(files.genesis(), copy.genesis());
      OwnerOnlyFiles.writeDurably(copy.meshKey(), meshKey);
    }
    for (int number = 1; number <= plan.gateways(); number++) {
      CommitteeLayout copy = new CommitteeLayout(files.gateway(number));
      Files.copy(files.committee(), copy.committee());
      OwnerOnlyFiles.writeDurably(copy.meshKey(), meshKey);
    }
  }
}

package io.meshpay.client.command;

import io.meshpay.client.committee.CommitteeStore;
import io.meshpay.client.session.Wording;
import io.meshpay.client.wallet.PendingOrder;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.dtn.DtnPayment;
import io.meshpay.mesh.dtn.DtnService;
import io.meshpay.mesh.dtn.DtnSettings;
import io.meshpay.mesh.dtn.DtnSignatureCheck;
import io.meshpay.mesh.dtn.DtnSocketConfig;
import io.meshpay.mesh.dtn.ForwardingStrategy;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code meshpay carry}: runs a store-and-forward (DTN) node that relays payments, and optionally
 * sends or receives a payment through it.
 */
@Command(
    name = "carry",
    description = {
      "Relay and make payments by store-and-forward when no authority is reachable.",
      "Nearby devices that run this command store your payment and forward it. Once a"
          + " quorum of authorities has voted for it, the certificate returns the same way to"
          + " you and to the payee. The payment is then as final as any other.",
      "The wallet cannot check in advance whether your balance is sufficient, or"
          + " whether another copy of the wallet has made a payment. Use store-and-forward"
          + " only if this is the only copy of your wallet in use."
    },
    footer = {
      "",
      "Examples: relay payments for others, or make a payment and wait for its" + " certificate:",
      "  meshpay carry --committee committee.json --interface mesh0",
      "  meshpay carry --committee committee.json --interface mesh0 --wallet my.wallet \\",
      "    --to ADDRESS --amount 3.50"
    })
public final class CarryCommand extends WalletSubcommand {
  private static final long POLL_INTERVAL_MILLIS = 500;

  @Mixin private PassphraseOption passphrase;
  @Mixin private TokenOption tokenOption;

  @Option(
      names = "--interface",
      paramLabel = "NAME",
      description = "Mesh network interface on which to discover other DTN nodes, such as mesh0.")
  private @Nullable String interfaceName;

  @Option(
      names = "--neighbour",
      paramLabel = "HOST:PORT",
      split = ",",
      description = "Address of another DTN node, for networks without discovery.")
  private List<String> neighbours = List.of();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "" + DtnService.PORT,
      description =
          "UDP port. Other nodes on the mesh discover this node only on the default"
              + " port, ${DEFAULT-VALUE}.")
  private int port;

  @Option(
      names = "--forwarding",
      paramLabel = "epidemic|spray|prophet",
      defaultValue = "epidemic",
      description =
          "Forwarding strategy: to every node (epidemic), to a limited number (spray),"
              + " or to nodes more likely to meet the destination (prophet) (default:"
              + " ${DEFAULT-VALUE}).")
  private ForwardingStrategy forwarding;

  @Option(
      names = "--wallet",
      paramLabel = "FILE",
      description = "Also complete this wallet's pending payment and record its incoming payments.")
  private @Nullable Path walletFile;

  @Option(names = "--to", paramLabel = "ADDRESS", description = "Make a payment to this address.")
  private @Nullable String address;

  @Option(names = "--amount", paramLabel = "AMOUNT", description = "Amount to pay, such as 12.50.")
  private @Nullable String amountText;

  @Option(
      names = "--for",
      paramLabel = "SECONDS",
      converter = NetworkOptions.Seconds.class,
      description =
          "Stop after this many seconds, with exit code 3 if the wallet's payment has"
              + " not completed. By default, the command runs until the payment given with"
              + " --to completes or until you stop it.")
  private @Nullable Long forMillis;

  @Option(
      names = "--until-paid",
      description = "Stop when the wallet receives a payment. Useful for a till.")
  private boolean isUntilPaid;

  /** Certified payments from or to the wallet, queued by the DTN node's thread. */
  private final BlockingQueue<TransferCertificate> certified = new LinkedBlockingQueue<>();

  @Override
  protected int run(Output output) throws CommandFailure, IOException, WalletException {
    if ((address == null) != (amountText == null) || (address != null && walletFile == null)) {
      throw CommandFailure.usage("--to and --amount must be given together, and require --wallet");
    }
    if (isUntilPaid && (walletFile == null || address != null)) {
      throw CommandFailure.usage("--until-paid requires --wallet and cannot be combined with --to");
    }
    if (interfaceName == null && neighbours.isEmpty()) {
      throw CommandFailure.usage(
          "no way to find other nodes: specify --interface mesh0 or --neighbour HOST:PORT");
    }
    Committee given = committeeOption.read();
    Committee committee = store().merge(given);
    MeshSecurity security =
        MeshSecurity.of(committee, NetworkOptions.meshKeys(committeeOption.file()));
    try (MeshDiscovery discovery = MeshDiscovery.of(security, interfaceName)) {
      return run(output, security, discovery);
    }
  }

  private CommitteeStore store() {
    return new CommitteeStore(committeeOption.file(), walletFile);
  }

  private int run(Output output, MeshSecurity security, MeshDiscovery discovery)
      throws CommandFailure, IOException, WalletException {
    Committee committee = security.committee();
    if (walletFile == null) {
      try (DtnService radio = open(security, discovery)) {
        return carry(output, committee, radio, null, null);
      }
    }
    try (Wallet wallet = Wallet.open(WalletOption.storage(walletFile))) {
      wallet.checkLedger(committee);
      TransferOrder wanted = wanted(committee, wallet);
      try (DtnService radio = open(security, discovery)) {
        radio.execute(dtnNode -> {
          dtnNode.ownAccount(wallet.account());
          if (wanted != null) {
            var _ = dtnNode.add(wanted, DtnService.nowMicros());
          }
        });
        return carry(output, committee, radio, wallet, wanted);
      }
    }
  }

  private DtnService open(MeshSecurity security, MeshDiscovery discovery) throws CommandFailure {
    Committee committee = security.committee();
    DtnService radio =
        DtnService.openFollowing(
            new DtnService.Dependencies(
                committee,
                security.newGroupCipher(),
                DtnSignatureCheck.of(new CertificateCheck(committee, SignatureVerifiers.best())),
                DtnSettings.DEFAULT.with(forwarding)),
            new DtnSocketConfig(interfaceName, port, addresses()),
            this::onChange);
    discovery.advertiseDtnNode(radio::payments);
    discovery.start(null, _ -> {});
    return radio;
  }

  private List<InetSocketAddress> addresses() throws CommandFailure {
    try {
      return neighbours.stream()
          .map(Endpoint::parse)
          .map(each -> new InetSocketAddress(each.host(), each.port()))
          .toList();
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("invalid --neighbour: " + e.getMessage());
    }
  }

  /** Runs on the DTN node's thread. Payments of other accounts are filtered out later. */
  private void onChange(DtnPayment payment) {
    if (payment.isCertified() && walletFile != null) {
      certified.add(payment.known());
    }
  }

  /**
   * Returns the wallet's pending order or signs the requested one. Returns null if there is nothing
   * to pay.
   */
  private @Nullable TransferOrder wanted(Committee committee, Wallet wallet)
      throws CommandFailure, IOException, WalletException {
    PendingOrder pending = wallet.pendingOrder();
    if (pending != null && !(pending.order() instanceof TransferOrder)) {
      throw CommandFailure.refused(
          "PAYMENT_PENDING",
          "a withdrawal is pending and cannot be sent by store-and-forward; complete it"
              + " when the authorities are reachable");
    }
    TransferOrder pendingTransfer = pending == null ? null : (TransferOrder) pending.order();
    if (address == null || amountText == null) {
      return pendingTransfer;
    }
    Token token = tokenOption.of(committee);
    long amount = TokenOption.amount(token, amountText);
    PublicKey payee = payee(address);
    if (pendingTransfer != null) {
      if (pendingTransfer.recipient().equals(payee)
          && pendingTransfer.token() == token.id()
          && pendingTransfer.amount() == amount) {
        return pendingTransfer;
      }
      throw CommandFailure.refused(
          "PAYMENT_PENDING",
          "the payment of "
              + ResultFormatter.amount(committee, pendingTransfer)
              + " to "
              + ResultFormatter.recipient(pendingTransfer)
              + " is still pending; complete it first by running this command without --to"
              + " and --amount");
    }
    String revoked = Wording.revokedPayee(committee, payee);
    if (revoked != null) {
      throw CommandFailure.refused("PAYEE_REVOKED", revoked);
    }
    return wallet.sign(
        WalletUnlocker.unlock(wallet, passphrase),
        committee,
        wallet.nextSequenceNumber(),
        UUID.randomUUID(),
        payee,
        token.id(),
        amount,
        Connection.epochMicros());
  }

  private static PublicKey payee(String text) throws CommandFailure {
    try {
      return Address.parse(text);
    } catch (InvalidAddressException e) {
      throw CommandFailure.usage("--to is not a valid address: " + e.getMessage());
    }
  }

  /**
   * Relays payments and processes the wallet's certificates until an exit condition is met.
   *
   * @param wanted the outgoing order, whose certificate ends the command if it was given with
   *     {@code --to}; null if there is nothing to pay
   */
  private int carry(
      Output output,
      Committee first,
      DtnService radio,
      @Nullable Wallet wallet,
      @Nullable TransferOrder wanted)
      throws CommandFailure, IOException, WalletException {
    long startNanos = System.nanoTime();
    NeighbourStatusPrinter status = new NeighbourStatusPrinter(output);
    boolean isPaid = wanted == null;
    Committee committee = first;
    while (!Thread.currentThread().isInterrupted()
        && (forMillis == null
            || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) < forMillis)) {
      status.tell(radio, !isPaid);
      TransferCertificate certificate = next();
      if (radio.committee().epoch() > committee.epoch()) {
        committee = radio.committee();
        store().save(committee);
      }
      if (certificate == null || wallet == null) {
        continue;
      }
      TransferOrder order = certificate.order();
      if (order.equals(wanted) && !isPaid) {
        isPaid = true;
        wallet.certified(certificate);
        wallet.finish(false);
        tell(
            output,
            committee,
            "paid",
            certificate,
            "Paid %s to " + ResultFormatter.recipient(order));
        if (address != null) {
          return ExitCode.DONE;
        }
      }
      if (order.recipient().equals(wallet.account())
          && !wallet.receive(committee, certificate, "", Connection.epochMicros()).isRepeated()) {
        String from = Address.format(order.sender());
        tell(output, committee, "received", certificate, "Received %s from " + from);
        if (isUntilPaid) {
          return ExitCode.DONE;
        }
      }
    }
    if (isUntilPaid) {
      throw CommandFailure.noQuorum(
          "no payment reached this wallet before the timeout, but one may have been"
              + " made; ask the payer for the receipt");
    }
    if (isPaid) {
      return ExitCode.DONE;
    }
    throw CommandFailure.noQuorum(
        "the payment is still pending, and other nodes continue to relay it. Run this"
            + " command again without --to and --amount, or run meshpay wallet resume when the"
            + " authorities are reachable");
  }

  private @Nullable TransferCertificate next() {
    try {
      return certified.poll(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return null;
    }
  }

  private static void tell(
      Output output,
      Committee committee,
      String status,
      TransferCertificate certificate,
      String text) {
    ObjectNode json = Output.object().put("status", status);
    ResultFormatter.putCertificate(json, committee, certificate);
    output.result(
        json, text.formatted(ResultFormatter.amount(committee, certificate.order())) + ".");
  }

  /** Prints the number of nearby DTN nodes whenever it changes. */
  private static final class NeighbourStatusPrinter {
    private final Output output;
    private String lastPrinted = "";

    NeighbourStatusPrinter(Output output) {
      this.output = output;
    }

    void tell(DtnService radio, boolean isWaiting) {
      String now =
          radio.neighbours() == 0
              ? "no relay nodes nearby"
              : "relay nodes nearby: %d".formatted(radio.neighbours());
      if (!now.equals(lastPrinted)) {
        lastPrinted = now;
        output.note("meshpay: " + now + (isWaiting ? "; your payment is pending" : ""));
      }
    }
  }
}
